import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { clusterPseudo } from '../steps/create-action.ts';

/** Orders stops before the pseudo-action `load_stopped_NODE` and starts after it, so that capacity is freed first. */
export function orderByLoad(state: ClusterState, resource: ResourceInstance): void {
  for (const node of resource.runningOn) {
    const pseudoAction = loadStopped(state, node);
    addOrdering(
      state,
      { resource, key: resource.key('stop') },
      { action: pseudoAction },
      OrderFlag.ifOnSameNodeOrTarget,
    );
  }
  for (const node of state.nodes) {
    if (!resource.allowed.has(node.index)) continue;
    const pseudoAction = loadStopped(state, node);
    for (const task of ['start', 'migrate_to']) {
      addOrdering(
        state,
        { action: pseudoAction },
        { resource, key: resource.key(task) },
        OrderFlag.ifOnSameNodeOrTarget,
      );
    }
  }
}

/** Returns a node's `load_stopped` pseudo-action, which stays in the graph even if nothing moves. */
function loadStopped(state: ClusterState, node: NodeInstance): Action {
  const pseudoAction = clusterPseudo(state, `load_stopped_${node.name}`);
  pseudoAction.node ??= node;
  pseudoAction.flags &= ~ActionFlag.optional;
  return pseudoAction;
}
