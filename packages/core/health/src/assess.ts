import {
  type Incident,
  type NodeReport,
  type Remedy,
  type StatusReport,
  type StatusWarning,
  warningsOf,
} from '@holdfast/protocol';
import { isCoveredBy } from './incidents/incident-coverage.ts';
import { listed } from './listed.ts';
import { nodeProblems } from './node-problems.ts';
import { coded, mergeProblems, type Problem, type ProblemLevel, warningProblem } from './problem.ts';
import { assessResource, isAsConfigured, isService, type ResourceHealth } from './resource-health.ts';
import { resourceProblems } from './resource-problems.ts';

export interface NodeHealth {
  readonly report: NodeReport;
  /** The level of the node's worst problem. */
  readonly level: ProblemLevel | 'well';
  /** Whether the status shows what runs on the node. */
  readonly isKnown: boolean;
}

/** The assessment of a cluster. */
export interface Health {
  /** Whether the status is a current one of a leader with quorum. If not, it proves nothing about other nodes. */
  readonly isKnown: boolean;
  /** Whether every service runs as configured, and no problem is critical. */
  readonly isWell: boolean;
  readonly level: ProblemLevel | 'well';
  readonly nodes: readonly NodeHealth[];
  readonly resources: readonly ResourceHealth[];
  /** The resources that are meant to run, without fence devices. */
  readonly wanted: readonly ResourceHealth[];
  /** The most severe first. Problems with the same cause are merged. */
  readonly problems: readonly Problem[];
}

/** Age at which a status is stale; the leader publishes one at least every 5 s. Milliseconds. */
const STALE_MS = 15_000;
const RANK: readonly ProblemLevel[] = ['critical', 'warning', 'note'];

const assessed = new WeakMap<StatusReport, Health>();

/** Assesses a status. All views of the same report get the same result. */
export function assess(status: StatusReport): Health {
  const health = assessed.get(status) ?? healthOf(status);
  assessed.set(status, health);
  return health;
}

/** Returns whether the responding node has quorum, but its status from the leader is missing or stale. */
export function isUnheard({ quorate, ageMs }: Pick<StatusReport, 'quorate' | 'ageMs'>): boolean {
  return quorate && (ageMs === null || ageMs > STALE_MS);
}

/** Returns all problems in a status, most severe first. */
export function problemsOf(status: StatusReport): Problem[] {
  return [...assess(status).problems];
}

/** Returns the level of the worst problem, or `well` if there are only notes. */
export function levelOf(problems: readonly Pick<Problem, 'level'>[]): ProblemLevel | 'well' {
  return RANK.slice(0, 2).find((level) => problems.some((each) => each.level === level)) ?? 'well';
}

function healthOf(status: StatusReport): Health {
  const { quorate, answeredBy } = status;
  const resources = status.resources.map((each) => assessResource(each, status));
  const wanted = resources.filter(({ report, service }) => isService(report) && service !== 'off');
  const ofNodes = status.nodes.map((report) => ({ report, problems: nodeProblems(report, status) }));
  const found = [
    ...quorumProblems(status),
    ...ofNodes.flatMap(({ problems }) => problems),
    ...(quorate ? resourceProblems(status).map((each) => escalated(each, status)) : []),
    ...warningsOf(status).flatMap((each) => (isRepeated(each, status) ? [] : warningProblem(each))),
  ];
  const problems = mergeProblems(quorate ? found : found.map(withoutQuorum)).sort(
    (a, b) => rankOf(a) - rankOf(b),
  );
  const nodes = ofNodes.map(({ report, problems: own }): NodeHealth => {
    const { name, state } = report;
    const isOff = state === 'fenced' || state === 'offline';
    const isKnown = quorate ? state !== 'unclean' && state !== 'unknown' : isOff || name === answeredBy;
    return { report, level: state === 'unknown' ? 'warning' : levelOf(own), isKnown };
  });
  const [level, isKnown] = [levelOf(problems), quorate && !isUnheard(status)];
  const isWell = isKnown && level !== 'critical' && wanted.every(isAsConfigured);
  return { isKnown, isWell, level, nodes, resources, wanted, problems };
}

/** A pending migration comes first, because the other problems follow from it. */
function rankOf({ code, level }: Problem): number {
  return code === 'MIGRATION_PENDING' ? -1 : RANK.indexOf(level);
}

/** An action in progress is only a warning, until it has taken so long that a critical incident is open. */
function escalated(problem: Problem, { incidents = [] }: StatusReport): Problem {
  const isCritical = (each: Incident) => each.code === 'RESOURCE_DOWN' && isCoveredBy(problem, each);
  return problem.code === 'RESOURCE_DOWN' && incidents.some(isCritical)
    ? { ...problem, level: 'critical' }
    : problem;
}

/** Returns whether a remedy only reads, or restores quorum. A node without quorum refuses all others. */
function worksWithoutQuorum({ arguments: [noun, verb, ...rest] }: Remedy): boolean {
  const restores = verb === 'recover' || (verb === 'confirm' && rest.includes('--powered-off'));
  return restores || (noun === 'node' && verb === 'address') || noun === 'status' || noun === 'history';
}

function withoutQuorum(problem: Problem): Problem {
  const { remedy, help } = problem;
  if (remedy === undefined || worksWithoutQuorum(remedy)) return problem;
  return { ...problem, help: `after quorum is restored: ${help}`, needsQuorum: true };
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
      ...coded('NO_QUORUM'),
      subjects: [],
      text: missing.length === 0 ? `${counted}.` : `${counted}: no contact with ${listed(missing)}.`,
      // Only the warning knows whether quorum has been lost for long enough to suggest a forced recovery.
      ...(!isElecting && { advice: 'Start the missing nodes, or repair the links to them.' }),
    });
  }
  const { recovery } = cluster;
  if (recovery)
    found.push({
      ...coded('FORCED_RECOVERY'),
      subjects: [],
      text: `Forced recovery made ${recovery.survivor} the only voter`,
      atMs: recovery.atMs,
      cause: `earlier changes may be lost. Requested by ${recovery.operator}: ${recovery.reason}`,
    });
  return found;
}

/** Returns whether another problem or the headline already says what a warning says. */
function isRepeated({ code, ...about }: StatusWarning, status: StatusReport): boolean {
  const { nodes, resources, quorate, forecast = [] } = status;
  const isAbout = (flag: 'blocked' | 'lacksPromoted') =>
    resources.some((each) => each[flag] && about.resources.includes(each.id));
  return (
    (code === 'QUORUM_AT_RISK' && quorate && forecast.length > 0 && forecast.every((each) => !each.quorum)) ||
    (code === 'NODE_LOST' &&
      nodes.some(({ name, state }) => state === 'unclean' && about.nodes.includes(name))) ||
    (code === 'START_REFUSED' && isAbout('blocked')) ||
    (code === 'NO_PROMOTION_SCORE' && isAbout('lacksPromoted'))
  );
}
