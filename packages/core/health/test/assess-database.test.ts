import type { ResourceReport } from '@holdfast/protocol';
import { type CopyReport, replicaReportToText, replicationRecordToText } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { assessDatabase, type DatabaseFacts } from '../src/assess-database.ts';

const NODES = ['n1', 'n2', 'n3'];
const position = { 7: { at: 9000n, branches: [{ name: '1', from: 0n }] } };

/** Assesses a primary on n1 with synchronous replicas on n2 and n3. */
function assessed(changes: Partial<DatabaseFacts> = {}) {
  const reportOf = (node: string): CopyReport =>
    node === 'n1'
      ? { node, role: 'primary', position, atMs: 1000 }
      : { node, role: 'replica', upstream: 'n1', sync: 'waits', position, atMs: 1000 };
  const acknowledgement = { count: 1, among: ['n2', 'n3'] };
  return assessDatabase({
    recordText: replicationRecordToText({
      revision: 1,
      term: 1,
      primary: 'n1',
      acknowledgement,
      promotions: [],
    }),
    reportTexts: NODES.map((node) => [node, replicaReportToText(reportOf(node))]),
    resources: [],
    parameter: (name) => (name === 'synchronous' ? 'strict' : undefined),
    isOnline: () => true,
    isNodeInMaintenance: () => false,
    nowMs: 2000,
    ...changes,
  });
}

test('a resource whose agents have published nothing is no database', () => {
  expect(assessed({ recordText: undefined, reportTexts: [] })).toBeUndefined();
});

test('any one node of a healthy database is safe to lose', () => {
  expect(assessed()).toMatchObject({ safeToLose: NODES, neededForCommits: [], isBlocked: false });
});

test('the last report of an offline replica does not keep commits going', () => {
  expect(assessed({ isOnline: (node) => node === 'n1' })).toMatchObject({ isBlocked: true, safeToLose: [] });
});

test.each([
  ['one node', ['n3'], ['n3'], ['n3']],
  ['the database', [], NODES, []],
])(
  'the maintenance of %s marks only the instances that it covers',
  (_, nodes: string[], unmanaged, safeToLose) => {
    const copies = NODES.map((node) => ({ node, unmanaged: unmanaged.includes(node) }));
    const resources = [{ maintenance: true, copies } as unknown as ResourceReport];
    expect(assessed({ resources, isNodeInMaintenance: (node) => nodes.includes(node) })).toMatchObject({
      unmonitored: unmanaged,
      isInMaintenance: nodes.length === 0,
      safeToLose,
    });
  },
);
