import { codec } from '@holdfast/model';
import type { DlmBatch, DlmOperation, PosixLockRequest } from '@holdfast/protocol';

const { byField, count, flag, list, number, object, oneOf, optional, string, where } = codec;

/** Bounds the work of applying one log entry. */
export const MAX_BATCH_OPERATIONS = 64;

const decimal = where(string(1, 20), (text) => /^(?:0|[1-9]\d*)$/.test(text), 'must be a decimal number');
const lockspace = string(1, 64);

const membership = object<Extract<DlmOperation, { kind: 'join' | 'leave' }>>({
  kind: oneOf('join', 'leave'),
  lockspace,
});
const stopped = object<Extract<DlmOperation, { kind: 'stopped' }>>({
  kind: oneOf('stopped'),
  lockspace,
  generation: count,
});
const posixLock = object<PosixLockRequest>({
  kind: oneOf('lock', 'unlock', 'test', 'cancel'),
  lockspaceId: count,
  inode: decimal,
  owner: decimal,
  pid: number,
  start: decimal,
  end: decimal,
  exclusive: flag,
  wait: flag,
  close: flag,
});
const operation = byField('kind', {
  join: membership,
  leave: membership,
  stopped,
  lock: posixLock,
  unlock: posixLock,
  test: posixLock,
  cancel: posixLock,
}) as codec.Codec<DlmOperation>;

/** Validates a batch. This must precede its proposal, because every node would fail on a malformed log entry. */
export const DLM_BATCH = object<DlmBatch>({
  session: string(1, 64),
  register: optional(object<NonNullable<DlmBatch['register']>>({ address: string(1, 64), replaces: count })),
  first: count,
  operations: list(operation, MAX_BATCH_OPERATIONS),
  acknowledged: count,
});
