import {
  type FenceReport,
  type NodeReport,
  type StatusReport,
  type StatusWarning,
  warningsOf,
} from '@holdfast/protocol';
import { listed } from './listed.ts';
import type { Problem, ProblemLevel } from './problem.ts';
import { resourceProblems } from './resource-problems.ts';

const RANK: readonly ProblemLevel[] = ['critical', 'warning', 'note'];

/** Returns all problems in a status, most severe first. Problems with the same cause are merged. */
export function problemsOf(status: StatusReport): Problem[] {
  const found = [
    ...quorumProblems(status),
    ...status.nodes.flatMap((node) => nodeProblems(node, status)),
    ...(status.quorate ? resourceProblems(status) : []),
    ...warningProblems(status),
  ];
  return mergeProblems(status.quorate ? found : found.map(withoutQuorum)).sort(
    (a, b) => RANK.indexOf(a.level) - RANK.indexOf(b.level),
  );
}

/** Matches the commands that only read or that restore quorum. A node without quorum refuses all others. */
const WORKS_WITHOUT_QUORUM = /holdfast (cluster recover|node confirm \S+ --powered-off|status|history)/;

function withoutQuorum(problem: Problem): Problem {
  const { help } = problem;
  if (help === undefined || WORKS_WITHOUT_QUORUM.test(help)) return problem;
  return { ...problem, help: `after quorum is restored: ${help}`, needsQuorum: true };
}

/** Returns the level of the worst problem, or `well` if there are only notes. */
export function levelOf(problems: readonly Problem[]): ProblemLevel | 'well' {
  return RANK.slice(0, 2).find((level) => problems.some((each) => each.level === level)) ?? 'well';
}

function quorumProblems(status: StatusReport): Problem[] {
  const { quorate, leader, votes, nodes, cluster, answeredBy } = status;
  const found: Problem[] = [];
  if (!quorate && !warningsOf(status).some(({ code }) => code === 'NO_QUORUM' || code === 'NO_LEADER')) {
    const isElecting = leader === null && votes.present >= votes.needed;
    const missing = nodes
      .filter(({ name, voter, state }) => voter && name !== answeredBy && state !== 'online')
      .map(({ name }) => name);
    const counted = `${votes.present} of ${votes.total} votes present, ${votes.needed} needed`;
    found.push({
      level: 'critical',
      subjects: [],
      text: missing.length === 0 ? `${counted}.` : `${counted}: no contact with ${listed(missing)}.`,
      ...(isElecting
        ? {}
        : { cause: 'if the missing nodes are permanently lost', help: 'holdfast cluster recover --help' }),
    });
  }
  const { recovery } = cluster;
  if (recovery)
    found.push({
      level: 'note',
      subjects: [],
      text: `Forced recovery made ${recovery.survivor} the only voter`,
      atMs: recovery.atMs,
      cause: `earlier changes may be lost. Requested by ${recovery.operator}: ${recovery.reason}`,
    });
  return found;
}

/** Returns the problems of one node: first that of its state, if it has one, and last that of its links. */
export function nodeProblems(node: NodeReport, status: StatusReport): Problem[] {
  const { fencing, quorate } = status;
  const { name, state, links, standby, standbyOnFail, maintenance, sinceMs, witness } = node;
  const about = { subjects: [name], ...(sinceMs === undefined ? {} : { sinceMs }) };
  const last = [...fencing.pending, ...fencing.history].find(({ target }) => target === name);
  const failure = lastFailure(node, status);
  const exit = warningsOf(status).find(({ code, nodes }) => code === 'DAEMON_EXITED' && nodes.includes(name));
  const found: Problem[] = [];
  if (state === 'unclean' && witness)
    found.push({
      level: 'warning',
      ...about,
      text: 'is lost (witness, runs no resources)',
      manyText: 'are lost (witnesses, run no resources)',
    });
  else if (state === 'unclean')
    found.push({
      level: 'critical',
      ...about,
      text: 'is lost and not fenced',
      manyText: 'are lost and not fenced',
      cause:
        failure && failure.action !== 'on'
          ? `fencing failed: ${failure.error}`
          : 'resources may still be running there, and stay blocked until fencing is confirmed',
      help: `holdfast node confirm ${name} --help`,
    });
  else if (state === 'fenced')
    found.push({
      level: 'warning',
      ...about,
      text: 'is offline (fenced)',
      manyText: 'are offline (fenced)',
      ...(exit ? { cause: `its daemon exited: ${exit.cause}` } : last ? { cause: last.reason } : {}),
    });
  else if (state === 'offline')
    found.push({
      level: 'warning',
      ...about,
      text: 'is offline',
      manyText: 'are offline',
      ...(node.watchdogExpired && {
        cause: 'it was lost, and has stopped its resources or been reset by its watchdog',
      }),
    });
  else if (state === 'unknown' && quorate && status.leader !== null)
    found.push({ level: 'warning', ...about, text: 'is unreachable', manyText: 'are unreachable' });
  else if (state === 'pending')
    found.push({ level: 'warning', ...about, text: 'is not ready yet', manyText: 'are not ready yet' });
  else if (state === 'online' && failure?.action === 'on' && isStillUsed(failure, status))
    found.push({
      level: 'warning',
      subjects: [name],
      text: 'could not be unfenced',
      cause: failure.error ?? failure.reason,
      help: `holdfast history --node ${name}`,
    });
  if (standbyOnFail)
    found.push({
      level: 'warning',
      subjects: [name],
      text: 'is in standby after a resource failure',
      manyText: 'are in standby after resource failures',
      help: 'holdfast resource cleanup',
    });
  else if (standby && !isDrained(name, status))
    found.push({
      level: 'note',
      subjects: [name],
      text: 'is in standby',
      manyText: 'are in standby',
      help: `holdfast node online ${name}`,
    });
  if (maintenance)
    found.push({
      level: 'note',
      subjects: [name],
      text: 'is in maintenance mode: its resources are not monitored',
      manyText: 'are in maintenance mode: their resources are not monitored',
      help: `holdfast node ready ${name}`,
    });
  const down = links.filter(({ up }) => !up).map(({ link }) => link);
  if (state === 'online' && quorate && down.length > 0)
    found.push({
      level: 'warning',
      subjects: [name],
      text: `is unreachable on link ${down.join(', ')}`,
      manyText: `are unreachable on link ${down.join(', ')}`,
    });
  return found;
}

/** Returns the last attempt to fence or unfence this incarnation if it failed, even while a retry is pending. */
function lastFailure({ name, incarnation }: NodeReport, { fencing }: StatusReport): FenceReport | undefined {
  const last = [...fencing.pending.filter(({ error }) => error !== undefined), ...fencing.history].find(
    ({ target }) => target === name,
  );
  return last?.error !== undefined && last.targetIncarnation >= incarnation ? last : undefined;
}

/** Returns false if fencing or the attempt's devices have since been disabled or removed, so that no retry follows. */
function isStillUsed({ device }: FenceReport, { fencing, resources }: StatusReport): boolean {
  const isUsed = (id: string) => resources.some((each) => each.id === id && !each.disabled && !each.removed);
  return fencing.configured && (!device || device.split(',').some(isUsed));
}

/** Returns whether a drain is reported for the node. `node online` would not end the standby that a drain causes. */
export function isDrained(name: string, { warningDetails = [] }: StatusReport): boolean {
  return warningDetails.some(
    ({ code, nodes }) => (code === 'NODE_DRAINING' || code === 'DRAIN_FAILED') && nodes.includes(name),
  );
}

/** Matches a warning that ends in a command, which is printed on its own line so that it can be copied. */
const WITH_COMMAND = /^(.*?): (holdfast \S.*)$/s;

/** Converts the status warnings that no other problem already covers. */
function warningProblems(status: StatusReport): Problem[] {
  const { nodes, resources, quorate, forecast = [] } = status;
  const isAbout = (ids: readonly string[], flag: 'blocked' | 'lacksPromoted') =>
    resources.some((each) => each[flag] && ids.includes(each.id));
  const isReported = ({ code, ...about }: StatusWarning): boolean =>
    (code === 'QUORUM_AT_RISK' && quorate && forecast.length > 0 && forecast.every((each) => !each.quorum)) ||
    (code === 'NODE_LOST' &&
      nodes.some(({ name, state }) => state === 'unclean' && about.nodes.includes(name))) ||
    (code === 'START_REFUSED' && isAbout(about.resources, 'blocked')) ||
    (code === 'NO_PROMOTION_SCORE' && isAbout(about.resources, 'lacksPromoted'));
  return warningsOf(status)
    .filter((warning) => !isReported(warning))
    .map(warningProblem);
}

/** Converts a status warning to a problem. */
export function warningProblem({ level, text }: StatusWarning): Problem {
  const [, sentence = text, help] = WITH_COMMAND.exec(text) ?? [];
  return {
    level,
    subjects: [],
    text: help === undefined ? text : `${sentence}:`,
    ...(help === undefined ? {} : { help }),
  };
}

/** Returns the sentence that states a problem, without its time and cause. */
export function sentenceOf({ subjects, text, manyText = text }: Problem): string {
  return subjects.length === 0 ? text : `${listed(subjects)} ${subjects.length > 1 ? manyText : text}`;
}

/** Splits a string at the boundaries of resource and node names. */
const NAME_END = /(?<=[\s,;()])|(?=[\s,;()])|(?<=:) |:(?= )/;

/** Merges problems that differ only in their subject. */
export function mergeProblems(problems: readonly Problem[]): Problem[] {
  const groups = new Map<string, Problem>();
  for (const problem of problems) {
    const [subject = ''] = problem.subjects;
    const about = (text: string | undefined): string[] =>
      (text ?? '').split(NAME_END).map((word) => (word === subject ? '*' : word));
    const key =
      subject === ''
        ? `${problem.level} ${problem.text}`
        : JSON.stringify([problem.level, problem.text, about(problem.cause), about(problem.help)]);
    const known = groups.get(key);
    if (known === undefined || subject === '') groups.set(key, problem);
    else groups.set(key, mergePair(known, problem));
  }
  return [...groups.values()];
}

function mergePair(one: Problem, other: Problem): Problem {
  const sinceMs = Math.min(
    one.sinceMs ?? Number.POSITIVE_INFINITY,
    other.sinceMs ?? Number.POSITIVE_INFINITY,
  );
  const { sinceMs: _own, ...rest } = one;
  return {
    ...rest,
    subjects: [...new Set([...one.subjects, ...other.subjects])],
    ...(Number.isFinite(sinceMs) ? { sinceMs } : {}),
  };
}
