import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { orderResources } from '../steps/add-ordering.ts';
import { createAction } from '../steps/create-action.ts';

/** Schedules the deletion of a resource's history on a node, between its stop and its start. */
export function scheduleCleanup(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  optional: boolean,
): void {
  if (resource.failed || node.unclean || !node.online) return;
  const flags = optional ? OrderFlag.firstImpliesThen : OrderFlag.ordered;
  createAction(state, {
    resource,
    key: resource.key('delete'),
    task: 'delete',
    node,
    optional,
  });
  orderResources(state, resource, 'stop', resource, 'delete', flags);
  orderResources(state, resource, 'delete', resource, 'start', flags);
  // A probe on the same node rewrites the history, so it cancels the deletion. Only one instance of a clone is probed;
  // the histories of the others are deleted.
  const unlessProbed = OrderFlag.ifOnSameNode | OrderFlag.thenCancelsFirst;
  orderResources(state, resource, 'delete', resource, 'monitor', unlessProbed);
}
