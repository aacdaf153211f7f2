import type { OwnRecords } from '@holdfast/cluster-state';
import type { ClusterInformation, NodeState } from '@holdfast/model';
import { asAdmitted, assuming, ownView } from '@holdfast/planning';
import type { StatusView } from './status-view.ts';

/**
 * Returns the state as this node knows it, for display only: its own histories and attributes, and of the other nodes
 * the attributes that the log has. Their histories and fail counts are unknown here, and therefore empty.
 */
export function localState(context: StatusView, own: OwnRecords): ClusterInformation {
  const { state } = context.replica;
  // The log keeps a stop from before this daemon started until a leader admits the node again.
  const isRestarted = state.members.get(context.options.name)?.incarnation !== context.incarnation;
  const stopAll = state.stopAll && !isRestarted;
  const members = new Map(state.members);
  for (const [name, record] of asAdmitted(context))
    members.set(name, { ...record, leaving: record.leaving && !isRestarted });
  const assumed = assuming(state, { members, stopAll });
  // A simulation of this state would start nothing if fencing were enabled without a device.
  const view = ownView(context, own, assumed, { fencing: context.fenceSetup.enabled });
  const nodes = view.status.nodes.map((node): NodeState => {
    if (node.name === context.options.name) return node;
    const id = `status-${node.name}`;
    const pairs = Object.entries(state.attributes.of(node.name)).map(([name, value]) => ({
      id: `${id}-${name}`,
      name,
      value,
    }));
    const { absence: _, ...known } = node;
    return { ...known, resources: [], transientAttributes: [{ id, rules: [], pairs }] };
  });
  // The view is built as if this node were the leader, which its header would claim.
  return { ...view, header: {}, status: { ...view.status, nodes } };
}
