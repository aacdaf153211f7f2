import { HoldfastError } from '@holdfast/model';
import type { StoredState } from '@holdfast/ports';
import type { ApiResponse, StatusReport } from '@holdfast/protocol';

/** Store key that marks a node as excluded by a forced recovery. Its value is the new cluster identity. */
export const BARRED_KEY = 'barred';

/** @throws HoldfastError MEMBER_BARRED if a forced recovery has excluded this store's node (rule 10) */
export function refuseBarred(stored: StoredState, stateDir: string): void {
  const cluster = stored.records.get(BARRED_KEY);
  if (typeof cluster === 'string') throw new HoldfastError('MEMBER_BARRED', { cluster, stateDir });
}

/**
 * Refuses a forced recovery unless this node has no leader and can reach no other node (rule 10).
 * @throws HoldfastError RECOVERY_REFUSED
 */
export function refuseNeedlessRecovery(self: string, survivor: string, status: ApiResponse): void {
  if (survivor !== self) {
    throw new HoldfastError('RECOVERY_REFUSED', {
      problem: `this node is ${self}; run the command on ${survivor}`,
    });
  }
  if (!status.ok) {
    // A node that is still starting has not tried to reach the others.
    const { code, message } = status.error;
    if (code === 'MEMBER_STARTING' || code === 'NO_LEADER')
      throw new HoldfastError('RECOVERY_REFUSED', { problem: message });
    return;
  }
  const { leader, quorate, nodes } = status.value as StatusReport;
  if (leader !== null || quorate) {
    throw new HoldfastError('RECOVERY_REFUSED', { problem: 'the cluster has quorum or a known leader' });
  }
  if (!nodes.some(({ name }) => name === self))
    throw new HoldfastError('RECOVERY_REFUSED', { problem: `${self} is not in the node list` });
  const reachable = nodes.filter(({ name, links }) => name !== self && links.some(({ up }) => up));
  if (reachable.length === 0) return;
  const names = reachable.map(({ name }) => name).join(', ');
  throw new HoldfastError('RECOVERY_REFUSED', { problem: `${self} can still reach ${names}` });
}
