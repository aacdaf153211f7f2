import {
  type CopyReport,
  catchUpProblem,
  chooseCopy,
  lastingObstacles,
  type Obstacle,
  promotedRecord,
  rehearse,
  replicaReportFromText,
  replicaReportToText,
  safeToLose,
} from '@holdfast/replication';
import { describe, expect, test } from 'vitest';

const position = { wal: { at: 9n, branches: [{ name: '1', from: 0n }] } };
const record = {
  ...promotedRecord(undefined, { node: 'n1', atMs: 0 }),
  acknowledgement: { count: 1, among: ['n2'] },
};
const pair = (primary: Partial<CopyReport>, replica: Partial<CopyReport> = {}): CopyReport[] => [
  { node: 'n1', role: 'primary', position, atMs: 1, ...primary },
  { node: 'n2', role: 'replica', position, atMs: 1, ...replica },
];
const obstacle = (prevents: Obstacle['prevents']) => ({
  obstacles: [{ prevents, reason: 'a cause: a remedy' }],
});

describe('the nodes that are safe to lose', () => {
  test.each([
    ['nothing in the way', pair({}), ['n1', 'n2']],
    ['a large transaction', pair(obstacle('switchover')), ['n1', 'n2']],
    ['a replica outside the cluster', pair(obstacle('failover')), ['n2']],
    ['commits that hang', pair(obstacle('commits')), ['n1']],
    ['data that cannot be copied', pair(obstacle('copy')), ['n1', 'n2']],
    ['a replica that cannot be promoted', pair({}, obstacle('promotion')), ['n2']],
    ['a replica that cannot be rebuilt', pair({}, obstacle('rebuild')), ['n1', 'n2']],
    ['another release series', pair({ series: '8.0' }, { series: '8.4' }), ['n1', 'n2']],
    ['no space on the replica', pair({ dataBytes: 10 }, { dataBytes: 1, freeBytes: 9 }), ['n1', 'n2']],
    ['no space on the primary', pair({ dataBytes: 10, freeBytes: 9 }), ['n1', 'n2']],
    ['a replica that is never promoted', pair({}, { neverPromoted: true }), ['n2']],
    ['a replica that refuses the primary', pair({ refusedBy: [{ node: 'n2', reason: 'no' }] }), ['n2']],
  ])('with %s', (_case, reports, expected) => {
    expect(safeToLose(record, reports, 1)).toEqual(expected);
  });

  test('exclude the primary if a later version reports an unknown kind of obstacle', () => {
    const report = replicaReportFromText('n1', 'role=primary atMs=1 obstacles=future:why');
    expect(safeToLose(record, pair({ ...report }), 1)).toEqual(['n2']);
  });
});

test.each([
  ['data that cannot be copied', pair(obstacle('copy')), true],
  ['another release series', pair({ series: '8.0' }, { series: '8.4' }), true],
  ['a primary that refuses the replica', pair({}, { refusedBy: [{ node: 'n1', reason: 'no' }] }), true],
  ['no space', pair({ dataBytes: 10 }, { dataBytes: 1, freeBytes: 9 }), false],
])('a rebuild is prevented by %s', (_case, reports, warns) => {
  expect(rehearse(reports).toRebuild('n2')).toHaveLength(1);
  expect(lastingObstacles(reports)).toHaveLength(warns ? 1 : 0);
});

test('a replica that is never promoted may be delayed, and hands its newer data to another', () => {
  const cut = { role: 'replica', atMs: 1, cutAt: record.revision } as const;
  const marked: CopyReport = {
    ...cut,
    node: 'n3',
    position,
    neverPromoted: true,
    upstream: 'n1',
    lagMs: 1e6,
  };
  const other: CopyReport = { ...cut, node: 'n2', position: { wal: { ...position.wal, at: 8n } } };
  expect(catchUpProblem(marked, 'n1', 1)).toBeUndefined();
  expect(chooseCopy({ record, reports: [other, marked], expected: [], acceptsLoss: false })).toMatchObject({
    node: 'n3',
    followers: ['n2'],
  });
});

test('the space that a running copy has taken is no obstacle', () => {
  expect(rehearse(pair({ dataBytes: 10 }, { role: 'building', freeBytes: 1 })).obstacles).toEqual([]);
});

test('the facts of a rehearsal survive the encoding of a report', () => {
  const facts = {
    ...obstacle('copy'),
    series: '8.4',
    dataBytes: 1,
    freeBytes: 2,
    lagBytes: 3n,
    applying: true,
    neverPromoted: true,
    warnings: ['one', 'two'],
    refusedBy: [{ node: 'n3', reason: 'no password: none' }],
    seenAs: '::1',
    accessRules: 'abc',
    switchoverCosts: ['a session'],
    wantsCheckpoint: true,
    archiving: true,
    archivedTo: 0n,
    archiveGapAtMs: 5,
    backupDueAtMs: 0,
    localData: [
      { kind: 'settings', name: 'work_mem', digest: 'ab' },
      { kind: 'unlogged-tables', name: 'app.public."a:b"' },
    ],
  } as const;
  for (const report of pair(facts))
    expect(replicaReportFromText(report.node, replicaReportToText(report))).toEqual(report);
});

describe('a replica that is applying its log', () => {
  const ready = (node: string): CopyReport => ({
    node,
    role: 'replica',
    position,
    atMs: 1,
    cutAt: record.revision,
  });
  const busy = (node: string): CopyReport => ({ node, role: 'replica', position, atMs: 1, applying: true });

  test.each([false, true])('is awaited if it may have more commits (loss accepted: %s)', (acceptsLoss) => {
    const chosen = chooseCopy({ record, reports: [busy('n2'), ready('n3')], expected: [], acceptsLoss });
    expect(chosen).toEqual({ kind: 'refused', why: 'applying', nodes: ['n2'] });
  });

  test('is not awaited if another has every commit', () => {
    const chosen = chooseCopy({
      record,
      reports: [ready('n2'), busy('n3')],
      expected: [],
      acceptsLoss: false,
    });
    expect(chosen).toMatchObject({ kind: 'chosen', node: 'n2', mayLose: false });
  });
});
