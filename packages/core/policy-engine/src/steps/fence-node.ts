import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { createFencing } from './fence-action.ts';

/**
 * Marks a node as unclean so that it will be fenced. A guest node is fenced by recovering its container. If a remote
 * node's connection is unmanaged, a resource failure on the node still causes fencing. A failure of that connection
 * does not, because `unclean` is cleared again when the node's status is unpacked.
 */
export function fenceNode(
  context: { readonly state: ClusterState },
  node: NodeInstance,
  reason: string,
  priorityDelay: boolean,
  failedResource?: string,
): void {
  const { state } = context;
  if (node.isGuest) {
    const container = node.connection?.launcher;
    if (container === undefined || container.failed || !container.managed) return;
    node.remoteRequiresReset = true;
    container.failed = true;
    container.stopByFailure = true;
    return;
  }
  if (isDanglingGuest(node) && node.connection) {
    node.connection.failed = true;
    node.connection.stopByFailure = true;
    return;
  }
  if (node.kind === 'remote') {
    node.unclean = true;
    if (node.connection && !node.connection.managed) return;
    node.remoteRequiresReset = true;
    createFencing(state, node, { reason, optional: true, priorityDelay: false }, failedResource);
    return;
  }
  if (node.unclean) return;
  if (node.online && node.status?.hasFailedFencing) {
    // The fencing is tried again, but nothing is planned on the assumption that it will succeed.
    createFencing(state, node, { reason, optional: false, priorityDelay }, failedResource);
    return;
  }
  node.unclean = true;
  createFencing(state, node, { reason, optional: true, priorityDelay }, failedResource);
}

/** Returns whether a node is a guest node whose container has been removed from the configuration. */
function isDanglingGuest(node: NodeInstance): boolean {
  const connection = node.connection;
  return (
    connection?.isRemoteConnection === true && connection.launcher === undefined && connection.removedFiller
  );
}
