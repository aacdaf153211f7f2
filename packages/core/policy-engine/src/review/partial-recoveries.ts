import type { ClusterState } from '../state/cluster-state.ts';
import { OBSTACLE_RECHECK_SECONDS } from '../steps/obstacles.ts';
import { isBlockedFrom } from './outcome.ts';

/**
 * Asks for another transition after a recovery beneath an instance that cannot be stopped. This one cannot start what
 * depends on that instance, and its success would cause no other.
 */
export function recheckAfterPartialRecovery(state: ClusterState): void {
  if (
    state.allResources.some(
      (each) => each.neededBy !== undefined && each.managed && !isBlockedFrom(each, 'stop'),
    )
  )
    state.recheckBy(state.nowSeconds + OBSTACLE_RECHECK_SECONDS);
}
