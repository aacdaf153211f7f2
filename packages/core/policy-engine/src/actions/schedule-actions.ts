import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { clearFailCount } from '../steps/clear-fail-count.ts';
import { failCount } from '../steps/fail-counts.ts';
import { handleDeferredChanges } from './config-changes.ts';
import { createActions } from './create-actions.ts';
import { scheduleProbes } from './probes.ts';
import { orderRemoteActions } from './remote-actions.ts';

/** Creates all resource actions: probes, cleanup of orphans, and each resource's state changes. */
export function scheduleActions(state: ClusterState): void {
  handleDeferredChanges(state);
  if (state.options.enableStartupProbes) scheduleProbes(state);
  if (state.options.stopRemovedResources) {
    for (const resource of state.resources) clearOrphanFailCounts(state, resource);
  }
  for (const resource of state.resources) createActions(state, resource);
  // This ordering step comes last because it may find that remote nodes have to be fenced.
  orderRemoteActions(state);
}

function clearOrphanFailCounts(state: ClusterState, resource: ResourceInstance): void {
  if (!resource.removed) return;
  for (const node of state.nodes) {
    if (!node.online || failCount(state, resource, node, { effective: true }).count === 0) continue;
    const clear = clearFailCount(state, resource, node, 'it is removed');
    addOrdering(state, { action: clear }, { resource, key: resource.key('stop') }, OrderFlag.ordered);
  }
}
