import {
  type CopyReport,
  replicaReportFromText,
  replicaReportToText,
  replicaSetState,
  type SetMember,
} from '@holdfast/replication';
import { expect, test } from 'vitest';

const NOW_MS = 1_000_000;

function member(node: string, changes: Partial<SetMember> = {}): SetMember {
  const flags = { votes: true, arbiter: false, delayed: false, electable: true, healthy: true };
  return { host: `${node}:27017`, node, ...flags, ...changes };
}

/** Builds the reports of the members that have a node, as decoded from a node attribute. The first is the primary. */
function reportsOf(
  members: readonly SetMember[],
  changes: Record<string, Partial<CopyReport>> = {},
): CopyReport[] {
  return members.flatMap(({ node, host }, at) => {
    if (node === undefined) return [];
    const replicaSet = { name: 'rs0', state: 'initial sync', id: 'a', self: host, term: 2, members };
    const report: CopyReport = {
      node,
      role: at ? 'replica' : 'primary',
      atMs: NOW_MS,
      replicaSet,
      ...changes[node],
    };
    const decoded = replicaReportFromText(node, replicaReportToText(report));
    expect(decoded).toEqual(report);
    return decoded ?? [];
  });
}

const THREE = ['n1', 'n2', 'n3'].map((node) => member(node));
const withThird = (third: SetMember) => [...THREE.slice(0, 2), third];
const stateOf = (reports: readonly CopyReport[], leaving?: string[]) =>
  replicaSetState(reports, NOW_MS, leaving);

test('three healthy members can lose any one, but not two', () => {
  expect(stateOf(reportsOf(THREE))).toMatchObject({
    safeToLose: ['n1', 'n2', 'n3'],
    needed: [],
    problems: [],
  });
  expect(stateOf(reportsOf(THREE), ['n1'])).toMatchObject({ hasMajority: true, safeToLose: [] });
  expect(stateOf(reportsOf(THREE), ['n1', 'n2'])).toMatchObject({ hasMajority: false, available: 1 });
});

test('a member whose node is lost does not count, even before its heartbeats time out', () => {
  expect(stateOf(reportsOf(THREE).slice(1))).toMatchObject({
    needed: ['n2', 'n3'],
    problems: ['the replica set has no primary', 'member n1:27017 on n1 is not running'],
  });
});

test.each<Partial<CopyReport>>([{ trouble: 'it lags' }, { role: 'building' }, { atMs: 1 }])(
  'a member that reports %j does not count',
  (change) => expect(stateOf(reportsOf(THREE, { n3: change }))?.safeToLose).toEqual(['n3']),
);

test.each<Partial<SetMember>>([
  { healthy: false },
  { votes: false },
  { arbiter: true, electable: false },
  { delayed: true, electable: false },
])('with a third member that is %j, majority writes need the other two', (change) =>
  expect(stateOf(reportsOf(withThird(member('n3', change))))?.needed).toEqual(['n1', 'n2']),
);

test('the only electable member is needed', () => {
  const members = THREE.map((each) => ({ ...each, electable: each.node === 'n1' }));
  expect(stateOf(reportsOf(members))?.needed).toEqual(['n1']);
});

test('a member outside the cluster counts while it responds to heartbeats', () => {
  const { node: _, ...outside } = member('elsewhere');
  expect(stateOf(reportsOf(withThird(outside)))?.safeToLose).toEqual(['n1', 'n2']);
  expect(stateOf(reportsOf(withThird({ ...outside, healthy: false })))?.safeToLose).toEqual([]);
});

test('a server of another replica set with the same name is reported as a problem and has no vote', () => {
  const replicaSet = {
    name: 'rs0',
    state: 'primary',
    id: 'b',
    self: 'n3:27017',
    term: 1,
    members: [member('n3')],
  };
  expect(stateOf(reportsOf(THREE, { n3: { role: 'primary', replicaSet } }))).toMatchObject({
    available: 2,
    problems: expect.arrayContaining([expect.stringContaining('n3 belongs to another replica set')]),
  });
});

test('reports of other database types yield no replica set state', () => {
  expect(stateOf([{ node: 'n1', role: 'primary', atMs: NOW_MS }])).toBeUndefined();
});
