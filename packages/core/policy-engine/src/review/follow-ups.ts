import { hasStarted } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { OBSTACLE_RECHECK_SECONDS } from '../steps/obstacles.ts';
import { willBePromoted, willRun } from './outcome.ts';

/** How soon a dependent is placed once its provider is being started. The start in progress is not interrupted. */
const AWAITED_RECHECK_SECONDS = 2;

/** Asks for another transition if this one prepares a start that it cannot contain. Its success would cause none. */
export function requestFollowUp(state: ClusterState): void {
  const managed = state.allResources.filter((each) => each.isPrimitive && each.managed);
  // A start that waits for an instance with a broken agent can run once the providers of that instance are back.
  const isHeldUp =
    state.allResources.some(({ hasBrokenAgent }) => hasBrokenAgent) &&
    managed.some((each) => each.assignedTo !== undefined && !willRun(each));
  if (isHeldUp && managed.some(isActivated)) state.recheckBy(state.nowSeconds + OBSTACLE_RECHECK_SECONDS);
  // An instance that starts may have kept its promotion score, so that its agent changes no attribute.
  const lacksPrimary = ({ clone, promotable }: ResourceInstance) =>
    promotable && clone !== undefined && clone.promotedCount === 0 && clone.promotedMax > 0;
  if (managed.some((each) => lacksPrimary(each.top()) && isActivated(each)))
    state.recheckBy(state.nowSeconds + OBSTACLE_RECHECK_SECONDS);
  if (managed.some(({ awaited }) => awaited?.primitives().some((each) => !hasStarted(each) && willRun(each))))
    state.recheckBy(state.nowSeconds + AWAITED_RECHECK_SECONDS);
}

function isActivated(instance: ResourceInstance): boolean {
  const isPromoted = instance.role !== Role.promoted && willBePromoted(instance);
  return isPromoted || (!hasStarted(instance) && willRun(instance));
}
