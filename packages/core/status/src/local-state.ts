import type { OwnRecords } from '@holdfast/cluster-state';
import type { ClusterInformation, NodeState } from '@holdfast/model';
import { asAdmitted, ownView } from '@holdfast/planning';
import type { StatusView } from './status-view.ts';

/**
 * Returns the state as this node knows it, for display only: its own histories and attributes, and of the other nodes
 * the attributes that the log has. Their histories and fail counts are unknown here, and therefore empty.
 */
export function localState(context: StatusView, own: OwnRecords): ClusterInformation {
  const { state } = context.replica;
  const { configuration, holders, ownershipRecords, stopAll, retired, siteTickets } = state;
  const members = new Map([...state.members, ...asAdmitted(context)]);
  const assumed = { configuration, members, holders, ownershipRecords, stopAll, retired, siteTickets };
  const view = ownView(context, own, assumed);
  const nodes = view.status.nodes.map((node): NodeState => {
    if (node.name === context.options.name) return node;
    const id = `status-${node.name}`;
    const pairs = Object.entries(state.attributes.of(node.name)).map(([name, value]) => ({
      id: `${id}-${name}`,
      name,
      value,
    }));
    return { ...node, resources: [], transientAttributes: [{ id, rules: [], pairs }] };
  });
  // The view is built as if this node were the leader, which its header would claim.
  return { ...view, header: {}, status: { ...view.status, nodes } };
}
