import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { assignBundle } from './bundle.ts';
import { assignClone } from './clone.ts';
import { assignGroup } from './group.ts';
import { assignLongChain } from './long-colocation-chain.ts';
import { assignPrimitive } from './primitive.ts';
import { providersFirst } from './provider-room.ts';
import { sortForPlacement } from './sort-resources.ts';
import { resetCapacities } from './utilization.ts';

/** Assigns all resources by priority. Connections come first, as they decide whether remote nodes are usable. */
export function assignResources(state: ClusterState): void {
  resetCapacities(state);
  if (state.options.placementStrategy !== 'default') sortForPlacement(state);
  if (state.haveRemoteNodes) {
    for (const resource of state.resources) {
      if (!resource.isRemoteConnection) continue;
      assignLongChain(state, assign, resource);
      assign(state, resource, resource.partialMigrationTarget, true);
    }
  }
  for (const resource of state.stranded.size > 0 ? providersFirst(state) : state.resources) {
    if (resource.isRemoteConnection) continue;
    assignLongChain(state, assign, resource);
    assign(state, resource, undefined, true);
  }
}

/** Assigns a resource of any kind. Returns its node, or for a group that of its first member. */
function assign(
  state: ClusterState,
  resource: ResourceInstance,
  prefer: NodeInstance | undefined,
  stopIfFail: boolean,
): NodeInstance | undefined {
  switch (resource.kind) {
    case 'primitive':
      return assignPrimitive(state, assign, resource, prefer, stopIfFail);
    case 'group':
      return assignGroup(state, assign, resource, prefer, stopIfFail);
    case 'clone':
      return assignClone(state, assign, resource, stopIfFail);
    case 'bundle':
      return assignBundle(state, assign, resource, stopIfFail);
  }
}
