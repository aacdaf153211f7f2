import { unplacedProvider } from '../assign/provider-room.ts';
import { workingNode } from '../obstacles/services.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { Role } from '../state/role.ts';
import { willBePromoted, willRun } from './outcome.ts';

// Capacity is assigned in one pass, so only its result shows which resources the room has sufficed for.

/** Returns the ids of the instances that hold capacity and cannot start, because a provider has no node. */
export function strandedInstances(state: ClusterState): string[] {
  return [...state.orderedProviders.keys()]
    .filter((each) => each.managed && each.utilization.size > 0 && each.assignedTo && !each.pin)
    .filter((each) => !willRun(each) && unplacedProvider(state, each))
    .map(({ id }) => id);
}

/** Returns the ids of the dependents of colocations that stay down, if the plan interrupts anything that works. */
export function idleDependents(state: ClusterState): string[] {
  if (interruptions(state) === 0) return [];
  return state.colocations
    .filter(({ dependent }) => !dependent.top(true).isCollective)
    .filter(({ dependent }) => dependent.primitives().every((each) => !each.assignedTo && !each.runningOn[0]))
    .map(({ dependent }) => dependent.id);
}

/** Returns whether a plan runs all that another one does, and interrupts less. */
export function isCalmer(plan: ClusterState, other: ClusterState): boolean {
  const served = servedBy(plan);
  return (
    interruptions(plan) < interruptions(other) &&
    [...servedBy(other)].every(([key, { length }]) => (served.get(key)?.length ?? 0) >= length)
  );
}

function servedBy({ allResources }: ClusterState) {
  const running = allResources.filter((each) => each.isPrimitive && willRun(each));
  return Map.groupBy(running, (each) => `${each.configured.id} ${willBePromoted(each)}`);
}

function interruptions({ allResources }: ClusterState): number {
  return allResources.filter((instance) => {
    const node = instance.isPrimitive ? workingNode({ instance, isRole: false }) : undefined;
    const isDemoted = instance.role === Role.promoted && instance.nextRole !== Role.promoted;
    return node !== undefined && (node !== instance.assignedTo || isDemoted);
  }).length;
}
