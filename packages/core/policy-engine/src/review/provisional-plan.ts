import { hasStarted, isDisabled } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { willBePromoted, willRun } from './outcome.ts';

/**
 * Returns whether a plan activates one service and leaves another down. The engine decides from what it knows now, so
 * the result of such a plan can allow more. For example, a promotion score counts only once the instance is known.
 */
export function isProvisional({ allResources }: ClusterState): boolean {
  const managed = allResources.filter((each) => each.isPrimitive && each.managed);
  return managed.some(isActivated) && managed.some(isLeftDown);
}

function isActivated(instance: ResourceInstance): boolean {
  const isPromoted = instance.role !== Role.promoted && willBePromoted(instance);
  return isPromoted || (!hasStarted(instance) && willRun(instance));
}

function isLeftDown(instance: ResourceInstance): boolean {
  if (isDisabled({ instance, isRole: false })) return false;
  const { clone, promotable, isCollective } = instance.top();
  if (promotable && clone !== undefined && clone.promotedCount < clone.promotedMax) return true;
  // A clone has instances to spare whenever a node is away.
  const isSpare = isCollective && instance.assignedTo === undefined && instance.startHold === undefined;
  return !isSpare && !willRun(instance);
}
