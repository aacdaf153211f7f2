import type { ClusterState } from '../state/cluster-state.ts';
import { Role } from '../state/role.ts';
import { delayedInstances, isStartDelayed } from '../steps/delayed-start.ts';
import { isAvailable } from '../steps/node-available.ts';

/** Returns the entries of the nodes' `delayedStarts` that hold back a start which is otherwise wanted. */
export function delayedStarts(state: ClusterState): { readonly node: string; readonly instance: string }[] {
  const others = state.allResources.flatMap((resource) => {
    const node = resource.nextRole === Role.stopped ? undefined : resource.assignedTo;
    return node && isStartDelayed(resource, node) ? { node, instance: resource.id } : [];
  });
  return [...delayedInstances(state).filter(({ node }) => isAvailable(node)), ...others].map(
    ({ node, instance }) => ({ node: node.name, instance }),
  );
}
