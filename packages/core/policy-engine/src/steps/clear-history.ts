import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createAction } from './create-action.ts';

/** Schedules the deletion of a resource's history on a node from the status only, not from the executor. */
export function clearHistory(state: ClusterState, resource: ResourceInstance, node: NodeInstance): void {
  const action = createAction(state, {
    resource,
    key: resource.key('lrm_delete'),
    task: 'lrm_delete',
    node,
    optional: false,
  });
  action.flags |= ActionFlag.onLeader | ActionFlag.runnable;
  action.meta.set('on-fail', 'ignore');
}
