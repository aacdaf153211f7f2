import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';

/** Returns whether a node can run resources: online, clean, and not in shutdown, standby or maintenance. */
export function isAvailable(node: NodeInstance): boolean {
  return node.online && !node.shutdown && !node.unclean && !node.standby && !node.maintenance;
}

/** Returns whether a node has requested shutdown through its `shutdown` attribute. */
export function isShutdownRequested({ attributes }: NodeInstance): boolean {
  const since = attributes.get('shutdown');
  return since !== undefined && since !== '0';
}

/** Returns false for a guest node whose container is not assigned to any node. */
export function isGuestHosted(node: NodeInstance): boolean {
  if (!node.isGuest) return true;
  const container = node.connection?.launcher;
  return container === undefined || container.assignedTo !== undefined;
}

/** Returns whether any node in the table is available and has a score of at least 0. */
export function anyAvailable(state: ClusterState, table: NodeTable): boolean {
  const { nodes } = state;
  for (let i = 0; i < nodes.length; i++) {
    if (table.present[i] === 1 && (table.scores[i] as number) >= 0 && isAvailable(nodes[i] as NodeInstance)) {
      return true;
    }
  }
  return false;
}

/** Returns a node's score for assignment, which is -INFINITY if the node is unavailable. */
export function effectiveScore(node: NodeInstance, table: NodeTable): number {
  return isAvailable(node) ? table.score(node.index) : -INFINITY_SCORE;
}

/**
 * Returns a node's own configured score, or -INFINITY for a cluster node that is offline or shutting down. Remote and
 * guest nodes keep their score, because they may be reconnected.
 */
export function effectiveBaseScore({
  online,
  unattended,
  shutdown,
  baseScore,
  isRemoteKind,
}: NodeInstance): number {
  return isRemoteKind || unattended || (online && !shutdown) ? baseScore : -INFINITY_SCORE;
}
