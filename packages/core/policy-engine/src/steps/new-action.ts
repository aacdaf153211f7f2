import { Action, ActionFlag, type Needs } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** The identity of an action to create, and whether it is optional. */
export interface ActionSpec {
  resource?: ResourceInstance | undefined;
  key: string;
  task: string;
  node?: NodeInstance | undefined;
  optional: boolean;
  intervalMs?: number;
}

/** Creates and registers an action, without looking for an existing one or judging whether it can run. */
export function newAction(state: ClusterState, init: ActionSpec): Action {
  const { resource, node, key, task } = init;
  const action = new Action({
    id: state.actionId++,
    resource,
    node,
    task,
    key,
    flags: ActionFlag.runnable | (init.optional ? ActionFlag.optional : 0),
    clock: state.changes,
  });
  action.intervalMs = init.intervalMs ?? 0;
  state.actions.push(action);
  if (resource === undefined) {
    push(state.clusterActions, key, action);
    return action;
  }
  resource.actions.push(action);
  push(resource.actionsByKey, key, action);
  push(resource.actionsByTask, task, action);
  for (let each = resource.parent; each !== undefined; each = each.parent) each.childCache = undefined;
  action.needs = needsOf(resource, task);
  return action;
}

function push(map: Map<string, Action[]>, key: string, action: Action): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [action]);
  else list.push(action);
}

/** Returns an action's prerequisite. Only starts and promotions have to wait for fencing or quorum. */
function needsOf(resource: ResourceInstance, task: string): Needs {
  if (task !== 'start' && task !== 'promote') return 'nothing';
  switch (resource.needs) {
    case 'fencing':
    case 'unfencing':
      return 'fencing';
    case 'quorum':
      // With `requires=fencing`, an unrunnable fencing action does not block the start, even if fencing is disabled.
      return resource.meta.get('requires')?.toLowerCase() === 'fencing' ? 'fencing' : 'quorum';
    default:
      return 'nothing';
  }
}
