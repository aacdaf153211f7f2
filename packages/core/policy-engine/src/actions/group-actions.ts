import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createPseudo } from '../steps/create-action.ts';
import { createPrimitiveActions } from './primitive-actions.ts';

/** Creates the actions of a group's members, and the group's own pseudo-actions around them. */
export function createGroupActions(state: ClusterState, group: ResourceInstance): void {
  for (const member of group.children) createPrimitiveActions(state, member);
  createResourcePseudo(state, group, 'start', true);
  createResourcePseudo(state, group, 'running', true);
  createResourcePseudo(state, group, 'stop', true);
  createResourcePseudo(state, group, 'stopped', true);
  if (group.top().promotable) {
    for (const task of ['demote', 'demoted', 'promote', 'promoted'])
      createResourcePseudo(state, group, task, true);
  }
}

/** Creates a runnable pseudo-action of a group, clone or bundle. */
export function createResourcePseudo(
  state: ClusterState,
  resource: ResourceInstance,
  task: string,
  optional: boolean,
) {
  const key = resource.key(task);
  const pseudoAction = createPseudo(state, { resource, key, task, optional, runnable: true });
  pseudoAction.flags |= ActionFlag.pseudo | ActionFlag.runnable;
  return pseudoAction;
}
