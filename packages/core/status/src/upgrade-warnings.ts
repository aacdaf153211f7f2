import { awaitedForMigration } from '@holdfast/cluster-state';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Names the nodes that keep the cluster below the leader's feature level. */
export function upgradeWarnings({ state, featureLevel }: StatusView['replica']): StatusWarning[] {
  const awaited = awaitedForMigration(state, featureLevel).map(({ name }) => name);
  if (awaited.length > 0) {
    const fact = `Nothing starts until these nodes have joined with this version: ${awaited.join(', ')}.`;
    const advice =
      'Upgrade and start them. If one is gone, confirm that it is off, and remove it from the cluster.';
    return [statusWarning('MIGRATION_PENDING', fact, { nodes: awaited, advice })];
  }
  if (state.featureLevel >= featureLevel) return [];
  const nodes = [...state.members.values()]
    .filter(({ status, featureLevel: level }) => status !== 'new' && level < featureLevel)
    .map(({ name }) => name);
  const fact = `The cluster stays at feature level ${state.featureLevel} until these nodes are upgraded: ${nodes.join(', ')}.`;
  return nodes.length > 0 ? [statusWarning('UPGRADE_INCOMPLETE', fact, { nodes })] : [];
}
