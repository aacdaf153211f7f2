import { completeAction } from './actions/complete-actions.ts';
import { actionAttributes } from './graph/action-attributes.ts';
import type { ClusterState } from './state/index.ts';
import { createAction, operationKey } from './steps/create-action.ts';
import { resourceParameters } from './steps/digests.ts';

/**
 * Returns the attributes for an agent action that an operator runs manually. They match those of the same action in a
 * transition, whatever the cluster would schedule. Uses the instance that is active on the node, else the first.
 * Returns undefined if there is no such primitive.
 */
export function attributesByHand(
  state: ClusterState,
  run: { readonly resource: string; readonly node: string; readonly task: string },
): Record<string, string> | undefined {
  const copies = state.allResources.filter(
    ({ isPrimitive, configured }) => isPrimitive && configured.id === run.resource,
  );
  const node = state.nodes.find(({ name }) => name === run.node);
  const copy = copies.find(({ runningOn }) => runningOn.some((each) => each === node)) ?? copies[0];
  if (!copy) return undefined;
  const key = operationKey(copy.id, run.task, 0);
  const action = createAction(state, { resource: copy, key, task: run.task, node, optional: true });
  completeAction(state, action, copy);
  return actionAttributes(action, (resource, on) => resourceParameters(state, resource, on));
}
