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
export function manualActionAttributes(
  state: ClusterState,
  run: { readonly resource: string; readonly node: string; readonly task: string },
): Record<string, string> | undefined {
  const instances = state.allResources.filter(
    ({ isPrimitive, configured }) => isPrimitive && configured.id === run.resource,
  );
  const node = state.nodes.find(({ name }) => name === run.node);
  const instance = instances.find(({ runningOn }) => runningOn.some((each) => each === node)) ?? instances[0];
  if (!instance) return undefined;
  const key = operationKey(instance.id, run.task, 0);
  const action = createAction(state, { resource: instance, key, task: run.task, node, optional: true });
  completeAction(state, action, instance);
  return actionAttributes(action, (resource, on) => resourceParameters(state, resource, on));
}
