import { assess, explanationOf, type Problem, sentenceOf } from '@holdfast/health';
import { CHECK_SUBJECTS, findingRow, nextStepOf } from '@holdfast/protocol';
import { checkFencing, checkTotalPowerLoss } from './check-fencing.ts';
import { checkAgents, checkClocks, checkNodes, checkUnits, checkVersions } from './check-hosts.ts';
import {
  checkAddresses,
  checkDatagrams,
  checkLinks,
  checkLossyLinks,
  checkMtu,
  checkSharedNetworks,
} from './check-links.ts';
import { checkReadiness } from './check-readiness.ts';
import { checkRedis } from './check-redis.ts';
import { checkSecrets } from './check-secrets.ts';
import { checkSelinux } from './check-selinux.ts';
import { checkFailoverTime, checkTiming, checkTolerance } from './check-timing.ts';
import { checkWatchdogs } from './check-watchdogs.ts';
import { type CheckCode, type CheckInput, checkLevel, type Finding, finding } from './finding.ts';

/** What the check adds to the problems of the status. */
const TESTS = [
  checkNodes,
  checkAddresses,
  checkLinks,
  checkLossyLinks,
  checkDatagrams,
  checkMtu,
  checkSharedNetworks,
  checkVersions,
  checkClocks,
  checkTiming,
  checkTolerance,
  checkFailoverTime,
  checkSelinux,
  checkAgents,
  checkUnits,
  checkReadiness,
  checkRedis,
  checkSecrets,
  checkFencing,
  checkTotalPowerLoss,
  checkWatchdogs,
  checkAlerts,
];

/**
 * Checks the cluster's infrastructure, as opposed to its resources: the problems of the status that concern it, and
 * the results of the tests. Has no side effects.
 */
export function checkCluster(input: CheckInput): Finding[] {
  const tested = TESTS.flatMap((test) => test(input));
  // The status does not know that a device exists, and would advise adding one.
  const isDisabled = tested.some(({ code }) => code === 'FENCING_DISABLED');
  const problems = assess(input.status).problems.filter(({ code }) => code !== 'NO_FENCING' || !isDisabled);
  const findings = [...problems.flatMap((each) => findingsOf(each, input)), ...tested];
  return CHECK_SUBJECTS.flatMap((subject) => findings.filter((each) => each.subject === subject));
}

function findingsOf(problem: Problem, { status }: CheckInput): Finding[] {
  const { code, level, warning, advice, help, needsQuorum } = problem;
  const row = findingRow(code);
  if (row?.checkSubject === undefined || row.isRetested) return [];
  // Until a warning explains it, the problem only counts the votes, and leaves the rest to the headline.
  const prefix = code === 'NO_QUORUM' && !warning ? 'no quorum: ' : '';
  const text = [`${prefix}${sentenceOf(problem)}`, explanationOf(problem)].filter(Boolean).join(': ');
  const action = needsQuorum ? [advice, help].filter(Boolean).join(' ') : nextStepOf(problem);
  // Beside fencing, the option endangers no data.
  const isHarmless = code === 'UNSAFE_RECOVERY' && status.fencing.configured;
  return [
    {
      ...finding(code as CheckCode, text, action || undefined),
      level: isHarmless ? 'advice' : checkLevel(level),
    },
  ];
}

function checkAlerts({ alerts }: CheckInput): Finding[] {
  if (alerts !== 0) return [];
  const action = `holdfast configure 'alert admins mail attributes server=MAILSERVER to YOU@EXAMPLE.COM', then holdfast alert test`;
  return [finding('NO_ALERTS', 'not configured: failures send no notification', action)];
}
