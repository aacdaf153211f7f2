import { constants } from 'node:os';
import type { PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';

// The layout of struct dlm_plock_info in linux/dlm_plock.h, on a little-endian host.
export const RECORD_BYTES = 64;
const VERSION = [1, 2, 0] as const;
const AT = {
  optype: 12,
  ex: 13,
  wait: 14,
  flags: 15,
  pid: 16,
  nodeid: 20,
  rv: 24,
  fsid: 28,
  number: 32,
  start: 40,
  end: 48,
  owner: 56,
} as const;
/** The operations in the order of their codes, which start at 1. `cancel` exists since Linux 6.6. */
const KINDS = ['lock', 'unlock', 'test', 'cancel'] as const;
const FLAG_CLOSE = 1;

const { EAGAIN, EINTR, ENOENT, ENOLCK } = constants.errno;

/** Decodes a record of /dev/dlm_plock. @throws Error if the kernel uses an unknown version or operation */
export function decodeRequest(record: Buffer): PosixLockRequest {
  const kind = KINDS[record.readUInt8(AT.optype) - 1];
  if (kind === undefined || record.readUInt32LE(0) !== VERSION[0])
    throw new Error(`the kernel sent an unknown POSIX lock request: ${record.toString('hex')}`);
  const decimal = (offset: number) => `${record.readBigUInt64LE(offset)}`;
  return {
    kind,
    lockspaceId: record.readUInt32LE(AT.fsid),
    inode: decimal(AT.number),
    owner: decimal(AT.owner),
    pid: record.readInt32LE(AT.pid),
    start: decimal(AT.start),
    end: decimal(AT.end),
    exclusive: record.readUInt8(AT.ex) !== 0,
    wait: record.readUInt8(AT.wait) !== 0,
    close: (record.readUInt8(AT.flags) & FLAG_CLOSE) !== 0,
  };
}

/** Encodes the result of a request. The result of a `test` describes the conflicting lock instead of the request. */
export function encodeReply(request: PosixLockRequest, outcome: PosixLockOutcome): Buffer {
  const holder = request.kind === 'test' && outcome.status === 'conflict' ? outcome.holder : undefined;
  const { pid, start, end, exclusive } = holder ?? request;
  const codes = { done: 0, conflict: -EAGAIN, cancelled: -EINTR, notWaiting: -ENOENT, unavailable: -ENOLCK };
  const record = Buffer.alloc(RECORD_BYTES);
  for (const [index, part] of VERSION.entries()) record.writeUInt32LE(part, 4 * index);
  record.writeUInt8(KINDS.indexOf(request.kind) + 1, AT.optype);
  record.writeUInt8(Number(exclusive), AT.ex);
  record.writeUInt8(Number(request.wait), AT.wait);
  record.writeInt32LE(pid, AT.pid);
  record.writeInt32LE(holder?.nodeId ?? 0, AT.nodeid);
  record.writeInt32LE(holder ? 1 : codes[outcome.status], AT.rv);
  record.writeUInt32LE(request.lockspaceId, AT.fsid);
  record.writeBigUInt64LE(BigInt(request.inode), AT.number);
  record.writeBigUInt64LE(BigInt(start), AT.start);
  record.writeBigUInt64LE(BigInt(end), AT.end);
  record.writeBigUInt64LE(BigInt(request.owner), AT.owner);
  return record;
}
