import { clearMoves, commandTarget } from '@holdfast/formats';
import { headlineOf, problemsOf } from '@holdfast/health';
import type { AdviceChecker } from '../checkers/l8-advice.ts';
import { HEALTHY_FENCING } from '../world/fence-device.ts';
import { serviceOf } from '../world/service-name.ts';
import { edit, ORIGIN, pickOperatorNode, rejoin, sendRequest, setTicket, startNode } from './commands.ts';
import { primitiveIds, servicesOfPrimitive } from './configured-services.ts';
import { type Script, waitFor } from './script.ts';
import type { Site } from './site.ts';
import { TICKET_SERVICE } from './site-design.ts';

/** Milliseconds that the operator waits for automatic recovery before reading the status. */
const OPERATOR_DELAY_MS = 4000;
/** Upper bound in milliseconds for automatic recovery: the boot grace period, then a watchdog timeout. */
const SELF_RECOVERY_MS = 40_000;
const SETTLING_MS = 120_000;

/** Commands that the status suggests while a change made by an episode is still in effect. */
const PENDING_REMEDY = /cleanup|online|ready|off$|manage|drain/;

function missingServices(site: Site): string[] | undefined {
  const configuration = site.configuration();
  return configuration && site.missingServices(configuration);
}

function statusText(site: Site): string {
  const status = site.statusOf(pickOperatorNode(site));
  if (!status) return '';
  const problems = problemsOf(status).map(({ subjects, text, cause }) =>
    [...subjects, text, cause ?? ''].join(' '),
  );
  return [headlineOf(status), ...problems].join(' | ');
}

function unsettled(site: Site): string | undefined {
  const absent = site.hosts.find((host) => !site.hasAuthority(host));
  if (absent !== undefined) return `${absent} has no authority`;
  const configuration = site.configuration();
  const status = site.statusOf(site.leader());
  if (!configuration || !status) return 'there is no leader';
  const [missing] = site.missingServices(configuration);
  if (missing !== undefined) return `${missing} runs nowhere`;
  const configured = primitiveIds(configuration).flatMap(servicesOfPrimitive);
  const isWanted = (service: string) =>
    configured.includes(service) && (service !== TICKET_SERVICE || site.ticket !== 'revoked');
  const unwanted = site.hosts.flatMap((host) => site.servicesOn(host)).find((service) => !isWanted(service));
  if (unwanted !== undefined) return `${unwanted} still runs`;
  if (status.warningDetails?.some(({ code }) => code === 'NODE_DRAINING')) return 'a drain is in progress';
  const voteless = status.nodes.filter(({ name, voter }) => !voter && site.mayLackVote.has(name));
  if (status.votes.present + voteless.length !== site.hosts.length) return 'a node has no vote';
  if (status.fencing.pending.length > 0 || status.transition?.state !== 'idle')
    return 'a transition is in progress';
  const awaitsTicket = (subject: string) =>
    serviceOf(subject) === TICKET_SERVICE && site.ticket !== 'granted';
  const problem = problemsOf(status).find(
    ({ level, help = '', subjects }) =>
      (level === 'critical' && !subjects.some(awaitsTicket)) || PENDING_REMEDY.test(help),
  );
  return problem && `the status reports a problem: ${problem.subjects.join()} ${problem.text}`;
}

/** Checks that, while machines are down, the status either leads to restored service or names a machine to start. */
function* recoverWithoutRepair(site: Site, advice: AdviceChecker): Script {
  const down = () => site.hosts.filter((host) => !site.isUp(host));
  const allRun = () => missingServices(site)?.length === 0;
  if (down().length === 0 || down().length === site.hosts.length) return;
  for (let round = 0; round < 4; round++) {
    yield* waitFor(allRun, OPERATOR_DELAY_MS, 500);
    if (!(yield* advice.follow())) break;
  }
  const namesMachine = () => down().length === 0 || down().some((host) => statusText(site).includes(host));
  if (yield* waitFor(() => allRun() || statusText(site) === '' || namesMachine(), SELF_RECOVERY_MS, 1000))
    return;
  const text = `${missingServices(site)?.join()} does not run, and the status names no remedy: ${statusText(site)}`;
  site.world.checkers.report('L8-advice', text);
}

function* startMissingNodes(site: Site): Script {
  const members = site.statusOf(site.leader())?.nodes.map(({ name }) => name);
  for (const host of site.hosts) {
    // Rejoin a host that is no longer a member: its removal took effect although the response was lost.
    if (members && !members.includes(host)) rejoin(site, host);
    startNode(site, host);
  }
  yield 500;
}

/**
 * Finishes an episode. The operator follows the advice of the status while machines are still down, then repairs the
 * machines and follows the advice again. The cluster must settle without any other help (L1).
 */
export function* recover(site: Site, advice: AdviceChecker): Script {
  const { world } = site;
  world.note('the operator recovers the cluster');
  yield* recoverWithoutRepair(site, advice);
  world.fencing.faults = HEALTHY_FENCING;
  const deadlineMs = site.nowMs + SETTLING_MS;
  for (let settledChecks = 0; settledChecks < 2;) {
    yield* startMissingNodes(site);
    const problem = unsettled(site);
    settledChecks = problem === undefined ? settledChecks + 1 : 0;
    if (problem === undefined) continue;
    if (site.nowMs > deadlineMs) {
      world.checkers.report('L1-settles', `${problem} two minutes after all repairs: ${statusText(site)}`);
      return;
    }
    yield 1000;
    yield* advice.follow();
  }
}

/** Undoes leftovers of an episode that the status does not report: move constraints and a revoked ticket. */
export function* tidyUp(site: Site): Script {
  yield* edit(site, 'clear all moves', (draft) => {
    for (const id of primitiveIds(draft.configuration())) clearMoves(draft, commandTarget(draft, id));
  });
  if (site.features.has('ticket') && site.ticket !== 'granted') yield* setTicket(site, true);
  if (site.statusOf(site.leader())?.failures.length)
    yield* sendRequest(site, { kind: 'cleanup', origin: ORIGIN });
}
