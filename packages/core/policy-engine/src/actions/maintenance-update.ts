import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { createAction } from '../steps/create-action.ts';

/** Creates the pseudo-action that records changes in the maintenance mode of remote and guest nodes. */
export function updateMaintenanceModes(state: ClusterState): void {
  const changed = state.nodes.filter(
    (node) => node.isRemoteKind && node.maintenance !== node.remoteMaintenance,
  );
  if (changed.length === 0) return;
  const update = createAction(state, {
    key: 'maintenance_nodes',
    task: 'maintenance_nodes',
    optional: false,
  });
  update.flags |= ActionFlag.pseudo | ActionFlag.alwaysInGraph;
  for (const node of changed) update.extra.set(node.id, node.maintenance ? '1' : '0');
}
