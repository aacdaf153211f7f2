import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { homeOf, instancesOf, isBlocked } from './instance-placement.ts';
import { sortedNodes } from './sort-nodes.ts';

/** Returns the instance to interleave a resource with: the one on its node, else on its best node. */
export function compatibleInstance(
  state: ClusterState,
  resource: ResourceInstance,
  collective: ResourceInstance,
  role: Role,
  current: boolean,
): ResourceInstance | undefined {
  const own = current ? currentLocation(resource) : homeOf(resource);
  if (own !== undefined) return instanceOn(collective, own, role, current);
  // The resource has no single node yet, so try its allowed nodes from best to worst.
  for (const node of sortedNodes(state, resource)) {
    const found = instanceOn(collective, node, role, current);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the only node where a resource and its members are active, or undefined if there are several. */
function currentLocation(resource: ResourceInstance): NodeInstance | undefined {
  const [node, ...others] = new Set(currentNodes(resource));
  return others.length === 0 ? node : undefined;
}

function currentNodes({ isPrimitive, runningOn, children }: ResourceInstance): readonly NodeInstance[] {
  return isPrimitive ? runningOn : children.flatMap(currentNodes);
}

/** Returns the unblocked instance that is (with `current`) or will be on a node in the given role. */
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
