import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { orderResources } from '../steps/add-ordering.ts';
import { createAction, stopAction } from '../steps/create-action.ts';

/** Schedules a `reload-agent` action for an active resource whose reloadable parameters have changed. */
export function scheduleReload(state: ClusterState, resource: ResourceInstance, node: NodeInstance): void {
  if (!resource.isPrimitive) {
    for (const child of resource.children) scheduleReload(state, child, node);
    return;
  }
  if (!resource.managed || resource.reload) return;
  // A failed resource is restarted anyway, which applies the new parameters.
  if (resource.failed) return;
  if (resource.startPending) {
    stopAction(state, resource, node, false);
    return;
  }
  resource.reload = true;
  createAction(state, {
    resource,
    key: resource.key('reload-agent'),
    task: 'reload-agent',
    node,
    optional: false,
  }).reason = 'resource definition change';
  orderResources(
    state,
    resource,
    'reload-agent',
    resource,
    'stop',
    OrderFlag.ordered | OrderFlag.thenCancelsFirst,
  );
  orderResources(
    state,
    resource,
    'reload-agent',
    resource,
    'demote',
    OrderFlag.ordered | OrderFlag.thenCancelsFirst,
  );
}
