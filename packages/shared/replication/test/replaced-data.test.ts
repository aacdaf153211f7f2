import { expect, test } from 'vitest';
import {
  chooseCopy,
  promotedRecord,
  type ReplicationRecord,
  replicationRecordFromText,
  replicationRecordToText,
} from '../src/index.ts';

const FIRST = { name: '1', from: 0n };
const RESTORED = {
  revision: 9,
  term: 3,
  primary: 'n1',
  since: { 77: { at: 520n, branches: [FIRST, { name: '2', from: 500n }] } },
  acknowledgement: { count: 0, among: [] },
  hasHadReplica: true,
  shutdown: '77:2:0/208',
  superseded: { stream: '77', lastBranch: 1, request: 'ab12' },
  unfinished: 'restore=ab12 path=/a%20b',
  promotions: [],
} satisfies ReplicationRecord;

test('a promotion keeps what a restore has given up, and clears the unfinished work', () => {
  expect(replicationRecordFromText(replicationRecordToText(RESTORED))).toEqual(RESTORED);
  const promoted = promotedRecord(RESTORED, { node: 'n1', atMs: 1 });
  expect([promoted.superseded, promoted.unfinished, promoted.hasHadReplica]).toEqual([
    RESTORED.superseded,
    undefined,
    true,
  ]);
});

test('a record is unreadable if what it has given up is', () => {
  expect(
    replicationRecordFromText(replicationRecordToText(RESTORED).replace('77,1,ab12', '77')),
  ).toBeUndefined();
});

test('data from before a restore is not promoted, even if losses are accepted', () => {
  const position = { 77: { at: 900n, branches: [FIRST] } };
  const reports = [{ node: 'n2', role: 'replica', atMs: 1, cutAt: 9, position } as const];
  expect(chooseCopy({ record: RESTORED, reports, expected: [], acceptsLoss: true })).toMatchObject({
    why: 'diverged',
  });
});
