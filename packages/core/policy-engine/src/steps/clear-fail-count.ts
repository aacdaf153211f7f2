import type { Action } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createAction } from './create-action.ts';

/** Schedules the removal of a resource's fail counts on a node. */
export function clearFailCount(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  reason: string,
): Action {
  const key = resource.key('clear_failcount');
  const action = createAction(state, { resource, key, task: 'clear_failcount', node, optional: false });
  action.meta.set('op_no_wait', 'true');
  if (action.reason === undefined) action.reason = reason;
  return action;
}

/**
 * Schedules that removal because the definition has changed since the failure. It is not repeated while the monitor
 * goes on failing, because each clearing would bring the same failure back, and with it another transition.
 */
export function clearOutdatedFailCount(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  reason: string,
): Action | undefined {
  const isRepeated = node.status?.resources.some(
    ({ id, failsAgain }) => failsAgain && id === resource.historyId,
  );
  return isRepeated ? undefined : clearFailCount(state, resource, node, reason);
}
