import { evaluateBlocks } from '@holdfast/model';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { findOperation, operationMeta } from '../steps/operation-meta.ts';

/** Adds meta attributes and operation parameters to every action that may be executed. */
export function completeActions(state: ClusterState): void {
  state.actions.forEach((action) => {
    const { flags, resource } = action;
    if ((flags & ActionFlag.optional) !== 0 && (flags & ActionFlag.alwaysInGraph) === 0) return;
    if (resource !== undefined) completeAction(state, action, resource);
  });
}

/** Merges an action's meta attributes over those of its operation. The last result is cached. */
function mergeActionMeta(
  resource: ResourceInstance,
  meta: ReadonlyMap<string, string>,
  own: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const { joinedMeta } = resource;
  if (joinedMeta?.meta === meta && joinedMeta.own === own) return joinedMeta.joined;
  const joined = new Map(own);
  for (const [name, value] of meta) if (!joined.has(name)) joined.set(name, value);
  resource.joinedMeta = { meta, own, joined };
  return joined;
}

/** Sets an action's meta attributes and operation-specific parameters from the configured operation. */
export function completeAction(state: ClusterState, action: Action, resource: ResourceInstance): void {
  const { node, intervalMs } = action;
  const task = action.cancelTask ?? (action.task === 'notified' ? 'notify' : action.task);
  const config = action.config ?? findOperation(resource, task, intervalMs, action.cancelTask !== undefined);
  const meta = operationMeta(state, resource, { node, task, intervalMs, config });
  action.shareMeta(action.hasMeta ? mergeActionMeta(resource, meta, action.readonlyMeta) : meta);
  if (config === undefined || config.definition.params.length === 0) return;
  const { references, baseRule } = state.context;
  const rule = node === undefined ? baseRule : { ...baseRule, nodeAttributes: node.attributes };
  evaluateBlocks(config.definition.params, rule, { references, into: action.extra });
}
