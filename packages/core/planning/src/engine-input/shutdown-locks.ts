import { isNotInstalled, newestRecord, provesStopped, shutdownLocks } from '@holdfast/cluster-state';
import { type ClusterInformation, type NodeState, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';

/**
 * Marks the histories of locked resources as Pacemaker's controller does. An active resource is not marked: the policy
 * engine locks it by itself while its node shuts down, and would delete a marked history.
 */
export function withShutdownLocks(
  input: ClusterInformation,
  { state, facts, wallMs }: ClusterViewOptions,
): ClusterInformation {
  const locks = shutdownLocks(state, facts, wallMs).filter(
    // A forecast imagines the failure of a node without applying it to the record's locks.
    ({ member }) => member.status === 'left' || member.status === 'admitted',
  );
  if (locks.length === 0) return input;
  const active = new Set(
    input.status.nodes.flatMap(({ resources, absence }) =>
      [...resources.filter(mayBeActive), ...(absence?.owns ?? [])].map(({ id }) => id),
    ),
  );
  const marked = (node: NodeState): NodeState => {
    const own = locks.filter(({ member, resource }) => member.name === node.name && !active.has(resource));
    if (own.length === 0) return node;
    const histories = new Map(node.resources.map((each) => [each.id, each]));
    for (const { resource: id, sinceSeconds } of own) {
      const history = histories.get(id) ?? { id, class: '', type: '', operations: [] };
      histories.set(id, { ...history, extra: { ...history.extra, 'shutdown-lock': String(sinceSeconds) } });
    }
    return { ...node, resources: [...histories.values()], hasHistory: true };
  };
  return { ...input, status: { ...input.status, nodes: input.status.nodes.map(marked) } };
}

/** A probe in progress shows nothing yet, but an instance whose monitor has failed must still be stopped. */
function mayBeActive(history: ResourceHistory): boolean {
  if (history.copy !== undefined) return true;
  const newest = newestRecord(history);
  if (newest === undefined || provesStopped(history)) return false;
  return (
    newest.operation !== 'monitor' || !(isNotInstalled(history) || newest.opStatus === OP_STATUS.pending)
  );
}
