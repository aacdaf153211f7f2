import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { homeOf, instancesOf, isBlocked } from './instance-placement.ts';
import { sortedNodes } from './sort-nodes.ts';

/** The instance of a clone that belongs with a given resource: the one on its node, or on its best nodes. */
export function compatibleInstance(
  state: ClusterState,
  resource: ResourceInstance,
  collective: ResourceInstance,
  role: Role,
  current: boolean,
): ResourceInstance | undefined {
  const own = current ? currentLocation(resource) : homeOf(resource);
  if (own !== undefined) return instanceOn(collective, own, role, current);
  // Not placed yet: whichever instance is on the best node possible.
  for (const node of sortedNodes(state, resource)) {
    const found = instanceOn(collective, node, role, current);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Where a resource is active with all its members; one that is active in several places is in none of them. */
function currentLocation(resource: ResourceInstance): NodeInstance | undefined {
  const [node, ...others] = new Set(currentNodes(resource));
  return others.length === 0 ? node : undefined;
}

function currentNodes({ isPrimitive, runningOn, children }: ResourceInstance): readonly NodeInstance[] {
  return isPrimitive ? runningOn : children.flatMap(currentNodes);
}

/** The instance that is, or will be, on a node in a role; none that is blocked, whole or in part. */
export function instanceOn(
  collective: ResourceInstance,
  node: NodeInstance,
  role: Role,
  current: boolean,
): ResourceInstance | undefined {
  for (const instance of instancesOf(collective)) {
    if (role !== Role.unknown) {
      const has = current ? instance.role : instance.nextRole;
      if (has !== role) continue;
    }
    const at = current ? currentLocation(instance) : homeOf(instance);
    if (at === node && !isBlocked(instance)) return instance;
  }
  return undefined;
}
