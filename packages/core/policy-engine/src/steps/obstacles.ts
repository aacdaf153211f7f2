import { INFINITY_SCORE } from '@holdfast/model';
import type { Action } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { adjustScore, adjustScoreEverywhere } from './locations.ts';

/** The prefix of a score source that is followed by its own description. */
export const DESCRIBED_SOURCE = '#because ';

/** Leaves an active instance as it is in this transition. It is still monitored. */
export function keepInPlace(instance: ResourceInstance, obstacle: string): void {
  if (!instance.managed) return;
  instance.managed = false;
  instance.obstacle = obstacle;
  for (const node of instance.runningOn) adjustScore(instance, node, INFINITY_SCORE, 'not managed');
}

/**
 * Returns whether an action must not become required because it would interrupt a pinned instance, and marks the
 * instance if so. A stop that the stop of a provider requires is not refused, because the order has precedence (S7).
 */
export function isRefusedByPin({ resource, task }: Action, because?: Action): boolean {
  if (resource?.pin === undefined || !resource.managed) return false;
  const isOwn = because === undefined || because.resource === resource;
  const isRestart = task === 'start' || (task === 'stop' && isOwn);
  const isRepromotion = task === 'promote' || (task === 'demote' && isOwn);
  if (!isRestart && !(isRepromotion && resource.pin.holdsRole)) return false;
  resource.isKept = true;
  return true;
}

/** Gives no node to an instance that cannot start, so that it displaces nothing. */
export function leaveUnplaced(state: ClusterState, instance: ResourceInstance, reason: string): void {
  instance.startHold = reason;
  adjustScoreEverywhere(state, instance, -INFINITY_SCORE, `${DESCRIBED_SOURCE}${reason}`);
}
