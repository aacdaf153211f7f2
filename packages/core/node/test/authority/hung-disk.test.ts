import {
  bootCluster,
  CrmCluster,
  FENCING,
  fenceDevice,
  hangDisk,
  InMemoryWorld,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

// Regression test: a leader with a hung disk stayed leader. No change was committed and nothing was recovered, while
// the status showed every node online.
test('a leader whose disk hangs for a minute steps down and is named in the status, and no node is fenced', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const resources = [fenceDevice(), primitive('web')];
  world.configure('n1', { resources });
  world.run(9000);
  const first = world.leader()!.name;
  const other = NAMES.find((name) => name !== first)!;
  const status = () => world.host(other).node!.status()!;
  const release = hangDisk(world, first);
  world.configure(other, { resources: [...resources, primitive('early')] });
  world.run(10_000);
  expect(status().leader).not.toBe(first);
  const request = world.configure(other, { resources: [...resources, primitive('late')] });
  expect(world.run(1000, () => world.answers.has(request))).toBe(true);
  expect(world.answers.get(request)).toMatchObject({ ok: true });
  world.run(10_000);
  const isNamed = () =>
    status().warnings.some((text) => text.startsWith(`The disk of ${first} has not completed a write`));
  expect(isNamed()).toBe(true);
  world.run(30_000);
  release();
  world.run(10_000);
  expect(isNamed()).toBe(false);
  expect([world.where('web').length, world.where('late').length]).toEqual([1, 1]);
  expect(world.fenceRuns).toEqual([]);
  expect(world.trail.filter((line) => line.includes(' stop web'))).toEqual([]);
});

// Regression test: the leader reached a majority but committed nothing, so a dead node's services were shown as started
// without any warning.
test('the status warns when a majority of nodes is reachable but no majority of disks accepts writes', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(9000);
  const leader = world.leader()!.name;
  const followers = NAMES.filter((name) => name !== leader);
  const dead = world.where('web').find((name) => name !== leader) ?? followers[0]!;
  const hung = followers.find((name) => name !== dead)!;
  hangDisk(world, hung);
  world.kill(dead, true);
  world.run(25_000);
  const warnings = world.host(leader).node!.status()!.warnings.join('\n');
  expect(warnings).toMatch(
    /Nothing has been committed to the replicated log since 20\S+: too few voters can write to disk to form a majority/,
  );
  expect(warnings).toContain(`The disk of ${hung} has not completed a write`);
  const { nodes, resources, warningDetails } = world.host(leader).node!.status()!;
  expect(nodes.find(({ name }) => name === dead)?.state).toBe('unknown');
  expect(resources.filter((each) => each.nodes.includes(dead)).map(({ role }) => role)).toEqual(['Unknown']);
  expect(warningDetails).toContainEqual(
    expect.objectContaining({ code: 'COMMITS_STALLED', level: 'critical' }),
  );
  const change = world.configure(leader, { resources: [] });
  world.run(100);
  expect(world.answers.get(change)).toMatchObject({ error: { code: 'STORE_WRITE_FAILED' } });
  // The leader stays because its leases keep the watchdogs fed. A stall of shared storage must not reset every host.
  expect(world.leader()?.name).toBe(leader);
});

// If other nodes take over after a timeout, an expired lease stops services or resets the host.
test.each([
  ['unsafe-recovery', 'true'],
  ['fencing-watchdog-timeout', '5s'],
])('with %s, a one-minute hang of all disks stops no service and resets no node', (name, value) => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const options = [{ id: 'o', rules: [], pairs: [{ id: 'p', name, value }] }];
  const resources = ['a', 'b', 'c'].map(primitive);
  world.configure('n1', { resources, options });
  world.run(20_000);
  const releases = NAMES.map((host) => hangDisk(world, host));
  world.configure('n1', { resources: [...resources, primitive('d')], options });
  const before = world.trail.length;
  world.run(60_000);
  expect(world.trail.slice(before)).toEqual([]);
  for (const release of releases) release();
  world.run(20_000);
  expect(world.where('d')).toHaveLength(1);
  expect([...world.hosts.values()].map(({ boots }) => boots)).toEqual([1, 1, 1]);
});

test('the forecast does not count the vote of a node whose disk hangs, and reads there fail at once', () => {
  const world = new InMemoryWorld();
  world.forecaster = () => [];
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice()] });
  world.run(9000);
  const leader = world.leader()!;
  const hung = NAMES.find((name) => name !== leader.name)!;
  const survivable = () =>
    leader.node!.status()!.forecast?.flatMap(({ member, quorum }) => (quorum ? member : []));
  const release = hangDisk(world, hung);
  world.configure(leader.name, { resources: [fenceDevice(), primitive('web')] });
  world.run(15_000);
  expect(survivable()).toEqual([hung]);
  const read = world.request(hung, { kind: 'configuration' });
  world.run(100);
  expect(world.answers.get(read)).toMatchObject({ error: { code: 'STORE_WRITE_FAILED' } });
  release();
  world.run(15_000);
  expect(survivable()).toEqual(NAMES);
});

// The source would never learn of the grant to the target, so each attempt would be refused and cost a probe.
test('no live migration begins from a node whose disk hangs', () => {
  const cluster = new CrmCluster(
    `${FENCING}\n${service('vm', 'meta allow-migrate=true')}\nlocation place vm 100: n3`,
  );
  const release = hangDisk(cluster, 'n3');
  cluster.load('property cluster-recheck-interval=5min', 8000);
  cluster.load('location place vm 100: n2', 0);
  expect(cluster.run(15_000, () => cluster.ownershipRecords().includes('vm@n2'))).toBe(false);
  release();
  expect(cluster.run(60_000, () => cluster.where('vm').join() === 'n2')).toBe(true);
});
