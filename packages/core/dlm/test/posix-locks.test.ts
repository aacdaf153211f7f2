import type { PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MAX_POSIX_LOCKS, PosixLocks } from '../src/posix-locks.ts';
import { lockRequest } from './lock-request.ts';

/** A table that numbers the requests from 1, and records their outcomes in order. */
function table() {
  const outcomes: [operation: number, outcome: PosixLockOutcome][] = [];
  const locks = new PosixLocks((_, operation, outcome) => outcomes.push([operation, outcome]));
  let operation = 0;
  const apply = (nodeId: number, request: Partial<PosixLockRequest>) => {
    locks.apply(nodeId, ++operation, lockRequest(request));
    return outcomes.splice(0).map(([number, { status }]) => `${number} ${status}`);
  };
  return { locks, outcomes, apply };
}

test('agrees with a byte-by-byte model of fcntl(2), also across snapshots', async () => {
  const BYTES = 8;
  const offset = fc.nat(BYTES - 1);
  const step = fc.record({
    nodeId: fc.constantFrom(1, 2),
    owner: fc.constantFrom('1', '2'),
    kind: fc.constantFrom('lock' as const, 'lock' as const, 'unlock' as const, 'test' as const),
    exclusive: fc.boolean(),
    range: fc.tuple(offset, offset).map((pair) => pair.toSorted((a, b) => a - b) as [number, number]),
    restore: fc.boolean(),
  });
  const property = fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
    const { locks, apply } = table();
    const model = Array.from({ length: BYTES }, () => new Map<string, boolean>());
    for (const [index, { nodeId, owner, kind, exclusive, range, restore }] of steps.entries()) {
      const self = `${nodeId}/${owner}`;
      const bytes = model.slice(range[0], range[1] + 1);
      const isBlocked =
        kind !== 'unlock' &&
        bytes.some((byte) =>
          [...byte].some(([holder, isWrite]) => holder !== self && (isWrite || exclusive)),
        );
      const outcomes = apply(nodeId, { kind, owner, exclusive, start: `${range[0]}`, end: `${range[1]}` });
      expect(outcomes).toEqual([`${index + 1} ${isBlocked ? 'conflict' : 'done'}`]);
      for (const byte of bytes) {
        if (kind === 'unlock') byte.delete(self);
        else if (kind === 'lock' && !isBlocked) byte.set(self, exclusive);
      }
      if (restore) locks.restore(JSON.parse(JSON.stringify(locks.toSnapshot())));
      // Adjacent locks of one owner and type are merged, so there is one entry for each run of bytes.
      const runs = model.flatMap((byte, at) =>
        [...byte].filter(([key, type]) => model[at - 1]?.get(key) !== type),
      );
      expect(locks.toSnapshot()).toHaveLength(runs.length);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test('a test names the conflicting lock, with offsets beyond 2^53', () => {
  const { locks, outcomes, apply } = table();
  apply(1, { start: '9007199254740993', pid: 7 });
  locks.apply(2, 1, lockRequest({ kind: 'test' }));
  const holder = {
    nodeId: 1,
    pid: 7,
    start: '9007199254740993',
    end: '9223372036854775807',
    exclusive: true,
  };
  expect(outcomes).toEqual([[1, { status: 'conflict', holder }]]);
});

test('waiting requests are granted in the order of their arrival, also after a restore', () => {
  const { locks, apply } = table();
  apply(1, {});
  expect([...apply(2, { wait: true }), ...apply(3, { wait: true })]).toEqual([]);
  locks.restore(locks.toSnapshot());
  expect(apply(1, { kind: 'unlock' })).toEqual(['4 done', '2 done']);
  expect(apply(2, { kind: 'unlock', close: true })).toEqual(['3 done']);
});

test('a grant that downgrades a write lock unblocks an earlier reader', () => {
  const { apply } = table();
  apply(1, { start: '0', end: '0' });
  apply(2, { start: '1', end: '1' });
  apply(3, { start: '0', end: '0', exclusive: false, wait: true });
  apply(1, { start: '0', end: '1', exclusive: false, wait: true });
  expect(apply(2, { kind: 'unlock' })).toEqual(['5 done', '4 done', '3 done']);
});

test('a close or a cancel ends a wait, which is then never granted', () => {
  const { locks, apply } = table();
  apply(1, {});
  apply(2, { wait: true });
  apply(3, { wait: true });
  expect(apply(2, { kind: 'unlock', close: true })).toEqual(['2 cancelled']);
  expect(apply(3, { kind: 'cancel' })).toEqual(['3 cancelled', '5 done']);
  expect(apply(1, { kind: 'cancel' })).toEqual(['6 notWaiting']);
  expect(apply(1, { kind: 'unlock' })).toEqual(['7 done']);
  expect(locks.toSnapshot()).toEqual([]);
});

test('a purge releases the locks of one node in one lockspace', () => {
  const { locks, outcomes, apply } = table();
  apply(1, {});
  apply(1, { lockspaceId: 2 });
  apply(2, { wait: true });
  apply(2, { lockspaceId: 2, wait: true });
  locks.purge(1, 1);
  expect(outcomes).toEqual([[3, { status: 'done' }]]);
});

test('a full table refuses new entries until a lock is released', () => {
  const { apply } = table();
  for (let inode = 1; inode <= MAX_POSIX_LOCKS; inode++) apply(1, { inode: `${inode}` });
  const status = (request: Partial<PosixLockRequest>) => apply(1, request)[0]?.split(' ')[1];
  expect(status({ inode: '0' })).toBe('unavailable');
  expect(status({ kind: 'unlock', start: '5', end: '5' })).toBe('unavailable');
  expect(status({ kind: 'unlock' })).toBe('done');
  expect(status({ inode: '0' })).toBe('done');
});
