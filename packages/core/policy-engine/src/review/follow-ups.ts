import { hasStarted } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OBSTACLE_RECHECK_SECONDS } from '../steps/obstacles.ts';
import { isBlockedFrom, willRun } from './outcome.ts';

/** How soon a dependent is placed once its provider is being started. The start in progress is not interrupted. */
const AWAITED_RECHECK_SECONDS = 2;

/** Asks for another transition if this one prepares a start that it cannot contain. Its success would cause none. */
export function requestFollowUp(state: ClusterState): void {
  for (const each of state.allResources) {
    // After a recovery beneath an instance that cannot be stopped, the dependents of that instance can start again.
    if (each.neededBy !== undefined && each.managed && !isBlockedFrom(each, 'stop'))
      state.recheckBy(state.nowSeconds + OBSTACLE_RECHECK_SECONDS);
    if (each.awaited?.primitives().some((provider) => !hasStarted(provider) && willRun(provider)))
      state.recheckBy(state.nowSeconds + AWAITED_RECHECK_SECONDS);
  }
}
