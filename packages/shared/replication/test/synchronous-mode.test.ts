import {
  promotedRecord,
  replicationRecordFromText,
  replicationRecordToText,
  synchronousMode,
} from '@holdfast/replication';
import { expect, test } from 'vitest';

test.each([
  [undefined, true, 'strict'],
  [undefined, false, 'on'],
  [undefined, undefined, 'on'],
  ['strict', true, 'strict'],
  ['strict', false, 'on'],
  ['strict', undefined, 'strict'],
  ['on', true, 'on'],
  ['off', true, 'off'],
])('synchronous=%s with hasHadReplica=%s is the mode %s', (chosen, hasHadReplica, mode) => {
  expect(synchronousMode(chosen, hasHadReplica === undefined ? {} : { hasHadReplica })).toBe(mode);
});

test('a database has one copy until a replica follows or is promoted, whatever restarts it', () => {
  const first = promotedRecord(undefined, { node: 'n1', atMs: 0, hasHadReplica: false });
  expect(replicationRecordFromText(replicationRecordToText(first))).toEqual(first);
  expect(promotedRecord(first, { node: 'n1', atMs: 1, hasHadReplica: true }).hasHadReplica).toBe(false);
  const moved = promotedRecord(first, { node: 'n2', atMs: 1 });
  expect(moved.hasHadReplica).toBe(true);
  expect(promotedRecord(moved, { node: 'n2', atMs: 2, hasHadReplica: false }).hasHadReplica).toBe(true);
});

test('a promotion adds no key to the record of an earlier release', () => {
  const earlier = promotedRecord(undefined, { node: 'n1', atMs: 0 });
  const next = promotedRecord(earlier, { node: 'n2', atMs: 1, hasHadReplica: true });
  expect(replicationRecordToText(next)).not.toContain('replicated');
});
