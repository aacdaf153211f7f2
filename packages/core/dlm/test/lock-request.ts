import type { PosixLockRequest } from '@holdfast/protocol';

/** Returns a request for a write lock on a whole file, without waiting, with the given changes. */
export function lockRequest(changes: Partial<PosixLockRequest> = {}): PosixLockRequest {
  const range = { start: '0', end: '9223372036854775807' };
  const flags = { exclusive: true, wait: false, close: false };
  return { kind: 'lock', lockspaceId: 1, inode: '1', owner: '1', pid: 1, ...range, ...flags, ...changes };
}
