import { type ResourceReport, type StatusReport, warningsOf } from '@holdfast/client';
import { describeFailed, isUnheard } from '@holdfast/health';
import { HoldfastError, resourceIdOf } from '@holdfast/model';
import { explainState, mayStillRun } from './resource-state.ts';

/** Why an awaited result cannot come without an operator. */
export interface Obstacle {
  readonly problem: string;
  /** For how long the status must show it, in milliseconds. */
  readonly patienceMs: number;
}

/** Outlasts a status that predates the request. Milliseconds. */
export const CERTAIN_MS = 2000;
/** An agent that has just started may yet set the attribute that gives a resource a place. Milliseconds. */
const UNPLACED_MS = 15_000;

/**
 * Returns what keeps the cluster from acting on some resources, whose awaited state has not been reached.
 * @param targets the nodes that have to take resources
 */
export function obstacleTo(
  status: StatusReport,
  resources: readonly ResourceReport[],
  targets: readonly string[] = [],
): Obstacle | undefined {
  if (!status.quorate || isUnheard(status) || status.transition?.state === 'computing') return undefined;
  const problem = nodeObstacle(status, resources, targets) ?? resourceObstacle(status, resources);
  if (problem !== undefined) return { problem, patienceMs: CERTAIN_MS };
  const mayGainPlace =
    isBusy(status) ||
    status.nodes.some(({ state }) => state === 'pending' || state === 'unclean' || state === 'unknown') ||
    status.resources.some(({ lacksPromoted }) => lacksPromoted);
  const unplaced = mayGainPlace ? undefined : resources.find(hasNoPlace);
  return unplaced && { problem: explainState(status, unplaced.id), patienceMs: UNPLACED_MS };
}

/** Returns the failed start that has sent a resource away from the node that it should move to. */
export function failureOnTarget(
  status: StatusReport,
  resources: readonly ResourceReport[],
  target: string | undefined,
): Obstacle | undefined {
  if (status.transition?.state !== 'idle') return undefined;
  // What must run with a resource can also send it away. A promotion may still be waiting for a score.
  const isPromotable = resources.some(({ role }) => role === 'Promoted' || role === 'Unpromoted');
  const isConcerned = (resource: string) =>
    !isPromotable || resources.some(({ id }) => id === resourceIdOf(resource));
  const failure = status.failures.find(
    ({ node, operation, resource }) => node === target && operation === 'start' && isConcerned(resource),
  );
  return failure && { problem: `${failure.resource}: ${describeFailed(failure)}`, patienceMs: CERTAIN_MS };
}

/** Checks that nothing which the cluster cannot stop runs on some nodes. @throws HoldfastError WAIT_FAILED */
export function checkCanEmpty(status: StatusReport, nodes: readonly string[]): void {
  const online = nodes.filter((node) =>
    status.nodes.some(({ name, state }) => name === node && state === 'online'),
  );
  const blocked = status.resources.filter(
    (each) => each.blocked && !each.maintenance && each.nodes.some((node) => online.includes(node)),
  );
  if (blocked.length === 0) return;
  throw new HoldfastError('WAIT_FAILED', {
    operation: `moving the resources from ${online.join(' ')}`,
    problem: blocked.map(({ id }) => explainState(status, id)).join('; '),
  });
}

/** Describes a lost node that stays unconfirmed, because there is no fencing or its fencing has failed. */
export function unfencedNode(
  status: StatusReport,
  isConcerned: (node: string) => boolean,
): string | undefined {
  const { unsafe, history } = status.fencing;
  const hasNoFencing = warningsOf(status).some(({ code }) => code === 'NO_FENCING');
  const hasFailed = (name: string, life: number) =>
    history.some(
      ({ target, targetIncarnation, state }) =>
        target === name && targetIncarnation === life && state === 'failed',
    );
  const lost = status.nodes.find(
    ({ name, state, incarnation }) =>
      state === 'unclean' && !unsafe && isConcerned(name) && (hasNoFencing || hasFailed(name, incarnation)),
  );
  return lost && `${lost.name} is lost and has not been fenced, so what runs there is unknown`;
}

function nodeObstacle(
  status: StatusReport,
  resources: readonly ResourceReport[],
  targets: readonly string[],
): string | undefined {
  const down = status.nodes.find(
    ({ name, state }) => targets.includes(name) && ['unclean', 'fenced', 'offline'].includes(state),
  );
  if (down) return `${down.name} is ${down.state === 'unclean' ? 'lost' : down.state}`;
  const stalled = warningsOf(status).find(
    ({ code, nodes }) =>
      code === 'COMMITS_STALLED' ||
      ((code === 'DISK_STALLED' || code === 'LINK_STALLED') && nodes.some((name) => targets.includes(name))),
  );
  if (stalled) return stalled.text;
  const isOn = (name: string) => (each: ResourceReport) =>
    [...each.nodes, ...(each.mayRunOn ?? [])].includes(name);
  // A lost node hinders a resource that prefers availability only in being confirmed stopped.
  const isAvailable = ({ guarantee }: ResourceReport) => guarantee === 'availability';
  const unconfirmed = resources.find((each) => isAvailable(each) && each.disabled && mayStillRun(each));
  if (unconfirmed && !status.fencing.configured) return explainState(status, unconfirmed.id);
  const held = resources.find(
    (each) => !isAvailable(each) && unfencedNode(status, (name) => isOn(name)(each)),
  );
  return held && `${explainState(status, held.id)}; ${unfencedNode(status, (name) => isOn(name)(held))}`;
}

function resourceObstacle(status: StatusReport, resources: readonly ResourceReport[]): string | undefined {
  const failed = Map.groupBy(status.failures, ({ resource }) => resourceIdOf(resource));
  const hasFailed = (each: ResourceReport): boolean => {
    const failures = failed.get(each.id) ?? [];
    const isTried = (name: string) =>
      failures.some(({ node, operation }) => node === name && operation === 'promote');
    if (each.backoff && !each.lacksPromoted) return true;
    return each.lacksPromoted
      ? each.nodes.every(isTried)
      : failures.length > 0 && (hasNoPlace(each) || each.lacking !== undefined);
  };
  // A group with a member that cannot start may still be on its way off a node.
  const givenUp = resources.some(({ role }) => role === 'Stopping') ? undefined : resources.find(hasFailed);
  if (givenUp)
    return `${explainState(status, givenUp.id)}${givenUp.lacksPromoted ? ', and its promotion has failed' : ''}`;
  // A fencing in progress ends the block that the lost node causes.
  if (isBusy(status) || status.nodes.some(({ state }) => state === 'unclean')) return undefined;
  const stuck = resources.find(({ blocked, managed, maintenance }) => blocked || !managed || maintenance);
  const state = stuck?.blocked ? 'blocked' : stuck?.maintenance ? 'in maintenance mode' : 'unmanaged';
  return stuck && `${explainState(status, stuck.id)}; it is ${state}`;
}

function isBusy({ transition }: StatusReport): boolean {
  return transition?.state === 'running';
}

function hasNoPlace({ reasonParts, disabled, missing = [] }: ResourceReport): boolean {
  const reasons = [reasonParts, ...missing.map((each) => each.reasonParts)];
  return !disabled && reasons.some((each) => each?.byNode !== undefined);
}
