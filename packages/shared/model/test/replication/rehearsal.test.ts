import { describe, expect, test } from 'vitest';
import {
  type CopyReport,
  chooseCopy,
  type Obstacle,
  promotedRecord,
  rehearse,
  replicaReportFromText,
  replicaReportToText,
  safeToLose,
} from '../../src/index.ts';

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
    ['data that cannot be copied', pair(obstacle('copy')), []],
    ['a replica that cannot be promoted', pair({}, obstacle('promotion')), ['n2']],
    ['a replica that cannot be rebuilt', pair({}, obstacle('rebuild')), ['n1']],
    ['another release series', pair({ series: '8.0' }, { series: '8.4' }), ['n1']],
    ['no space on the replica', pair({ dataBytes: 10 }, { dataBytes: 1, freeBytes: 9 }), ['n1']],
    ['no space on the primary', pair({ dataBytes: 10, freeBytes: 9 }), ['n2']],
  ])('with %s', (_case, reports, expected) => {
    expect(safeToLose(record, reports, 1)).toEqual(expected);
  });

  test('exclude the primary if a later version reports an unknown kind of obstacle', () => {
    const report = replicaReportFromText('n1', 'role=primary atMs=1 obstacles=future:why');
    expect(safeToLose(record, pair({ ...report }), 1)).toEqual(['n2']);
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
