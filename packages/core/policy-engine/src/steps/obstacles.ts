import { INFINITY_SCORE } from '@holdfast/model';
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

/** Gives no node to an instance that cannot start, so that it displaces nothing. */
export function leaveUnplaced(state: ClusterState, instance: ResourceInstance, reason: string): void {
  instance.startHold = reason;
  adjustScoreEverywhere(state, instance, -INFINITY_SCORE, `${DESCRIBED_SOURCE}${reason}`);
}
