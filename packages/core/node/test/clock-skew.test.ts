// @module-tag system

import { setClusterMaintenance } from '@holdfast/formats';
import { CrmCluster, FENCING, joinNode, NODES } from '@holdfast/in-memory-cluster';
import { clockSkews, warningsOf } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { ReplicatedState } from '../../cluster-state/src/replicated/replicated-state.ts';
import { ClusterClock } from '../src/cluster-clock.ts';

const HOUR_MS = 3_600_000;
const YEAR_MS = 365.25 * 24 * HOUR_MS;
const TWO = ['n1', 'n2'];
const WEB = `${FENCING}\nprimitive web ocf:test:Dummy op monitor interval=1s\nlocation home web 100: n2`;

const trueMs = (cluster: CrmCluster) => 1_900_000_000_000 + cluster.nowMs;
const dateIn = (cluster: CrmCluster, ms: number) =>
  new Date(trueMs(cluster) + ms).toISOString().replace(/\.\d+Z$/, 'Z');
const warnings = (cluster: CrmCluster, code: string) =>
  warningsOf(cluster.status()).filter((each) => each.code === code);
const skews = (cluster: CrmCluster) =>
  warnings(cluster, 'CLOCK_SKEW').map(({ nodes, text }) => `${nodes}: ${/: (.*)\. Check/.exec(text)?.[1]}`);
/** Returns how far the cluster's time, as a node knows it, is from the true time, in whole seconds. */
const errorOn = (cluster: CrmCluster, name: string) =>
  Math.round(
    Math.abs((cluster.host(name).node?.inspect().timeAt?.(cluster.nowMs) ?? 0) - trueMs(cluster)) / 1000,
  );

/** Steps a clock, and lets its node notice that before any message arrives. */
function step(cluster: CrmCluster, name: string, offsetMs: number): void {
  cluster.wallOffsets.set(name, offsetMs);
  cluster.feed(cluster.host(name), { kind: 'tick' });
}

/** Makes the nodes other than n1 send no clock, as version 0.10.0. */
function withOlderFollowers(cluster: CrmCluster): CrmCluster {
  cluster.encode = (from, envelope) => ({
    ...envelope,
    parts: envelope.parts.map((part) =>
      part.kind === 'membership' && from.name !== 'n1' ? { kind: part.kind, body: part.body } : part,
    ),
  });
  cluster.run(5000);
  return cluster;
}

const STEPS = [
  ['n1', 10 * YEAR_MS],
  ['n1', -5 * YEAR_MS],
  ['n2', 10 * YEAR_MS],
  ['n2', -5 * YEAR_MS],
] as const;

describe.each([[NODES], [TWO]])('with the nodes %j, led by n1', (nodes) => {
  test.each(STEPS)('a timed maintenance ends on time although %s is stepped by %d ms', (name, offsetMs) => {
    const cluster = new CrmCluster(WEB, nodes);
    expect(cluster.leader()?.name).toBe('n1');
    cluster.edit((draft) => setClusterMaintenance(draft, true, dateIn(cluster, 12_000)));
    step(cluster, name, offsetMs);
    cluster.run(8000);
    expect(warnings(cluster, 'CLUSTER_MAINTENANCE')).toHaveLength(1);
    expect(nodes.map((each) => errorOn(cluster, each))).toEqual(nodes.map(() => 0));
    cluster.run(4000);
    expect(warnings(cluster, 'CLUSTER_MAINTENANCE')).toEqual([]);
    expect(Math.abs((cluster.host('n1').node?.audits().at(-1)?.atMs ?? 0) - trueMs(cluster))).toBeLessThan(
      4000,
    );
  });
});

test('a ban and an invitation outlast a step of the leader, and an expired ban does not return', () => {
  const cluster = new CrmCluster(WEB);
  cluster.load(`location ban web rule -inf: #uname eq n2 and date lt "${dateIn(cluster, 10_000)}"`);
  const invitation = { ticketPeerId: 'ticket', voter: false, witness: false, validMs: 60_000 };
  cluster.submit({ kind: 'token', ...invitation, origin: 'test' });
  step(cluster, 'n1', HOUR_MS);
  cluster.load('property filler=1');
  expect(cluster.where('web')).not.toContain('n2');
  cluster.submit({
    kind: 'join',
    ticketPeerId: 'ticket',
    peerId: 'peer-n4',
    name: 'n4',
    addresses: ['n4:1'],
  });
  cluster.run(10_000);
  expect(cluster.where('web')).toEqual(['n2']);
  step(cluster, 'n1', -HOUR_MS);
  cluster.load('property filler=2');
  expect(cluster.where('web')).toEqual(['n2']);
});

test('the warning names each clock that the others contradict, until they agree again', () => {
  const cluster = new CrmCluster(WEB);
  step(cluster, 'n1', 3 * HOUR_MS);
  expect(skews(cluster)).toEqual(['n1: n1 is 3.0 h ahead of the cluster']);
  step(cluster, 'n3', -5 * YEAR_MS);
  cluster.run(1000);
  expect(skews(cluster)).toEqual([
    'n1: n1 is 3.0 h ahead of the cluster',
    'n3: n3 is 5.0 years behind the cluster',
  ]);
  expect(NODES.map((name) => errorOn(cluster, name))).toEqual([0, 0, 0]);
  step(cluster, 'n1', 0);
  // An idle follower needs no tick, so it must read its clock with messages too.
  cluster.wallOffsets.set('n3', 800);
  cluster.run(1000);
  expect(skews(cluster)).toEqual([]);
});

test('the warning names both of two nodes', () => {
  const cluster = new CrmCluster(WEB, TWO);
  step(cluster, 'n2', -2000);
  cluster.run(1000);
  expect(skews(cluster)).toEqual(['n1,n2: n1 is 2.0 s ahead of n2']);
});

test('heartbeats that were held up neither show a skew nor set the time back', () => {
  const timing = { heartbeatMs: 200, detectionMs: 4000 };
  const clock = new ClusterClock({
    self: 'n1',
    timing,
    state: new ReplicatedState(),
    nowMs: 0,
    wallMs: HOUR_MS,
  });
  const receive = (sentMs: number, nowMs: number) => {
    for (const peer of ['n2', 'n3']) clock.observe(peer, HOUR_MS + sentMs, sentMs - 100, nowMs);
    return [clock.advance(nowMs, HOUR_MS + nowMs) - HOUR_MS, ...clockSkews(clock.readings(nowMs))];
  };
  expect(receive(1000, 1001)).toEqual([1001]);
  expect(receive(1200, 6000)).toEqual([6000]);
});

test('a step of the majority is followed', () => {
  const cluster = new CrmCluster(WEB);
  for (const name of ['n2', 'n3']) step(cluster, name, 2 * HOUR_MS);
  cluster.run(1000);
  expect(NODES.map((name) => errorOn(cluster, name))).toEqual([7200, 7200, 7200]);
  expect(skews(cluster)).toEqual(['n1: n1 is 2.0 h behind the cluster']);
});

test.each([HOUR_MS, -5 * YEAR_MS])('two nodes that start %d ms apart find the right time', (offsetMs) => {
  const cluster = new CrmCluster(WEB, TWO);
  for (const name of TWO) cluster.kill(name, true);
  cluster.wallOffsets.set('n2', offsetMs);
  for (const name of TWO) cluster.boot(name);
  cluster.run(6000);
  expect(TWO.map((name) => errorOn(cluster, name))).toEqual([0, 0]);
});

test('a node that joins with a wrong clock takes the time of the cluster', () => {
  const cluster = new CrmCluster(WEB, TWO);
  cluster.wallOffsets.set('n3', -HOUR_MS);
  joinNode(cluster, 'n1', 'n3', NODES);
  cluster.run(2000);
  expect(errorOn(cluster, 'n3')).toBe(0);
});

test('among older nodes, a step counts only after ten minutes', () => {
  const cluster = withOlderFollowers(new CrmCluster(FENCING, TWO));
  step(cluster, 'n1', HOUR_MS);
  cluster.run(590_000);
  expect([errorOn(cluster, 'n1'), ...skews(cluster)]).toEqual([0]);
  cluster.run(11_000);
  expect(errorOn(cluster, 'n1')).toBe(3600);
});

test.each([-HOUR_MS, HOUR_MS])(
  "a ticket expires on time although the leader's clock is off by %i ms",
  (byMs) => {
    const cluster = new CrmCluster(`${WEB}\nrsc_ticket needs main: web loss-policy=stop`);
    const expires = String(Math.ceil(trueMs(cluster) / 1000) + 5);
    cluster.submit({ kind: 'siteTicket', id: 'main', change: { granted: 'true', expires }, origin: 'test' });
    step(cluster, 'n1', byMs);
    cluster.run(3000);
    expect(cluster.where('web')).toEqual(['n2']);
    cluster.run(4000);
    expect(cluster.where('web')).toEqual([]);
  },
);

test('a leader with a wrong clock that is elected before it knows another clock ends no maintenance', () => {
  const cluster = new CrmCluster(WEB);
  cluster.edit((draft) => setClusterMaintenance(draft, true, dateIn(cluster, HOUR_MS)));
  for (const name of NODES) cluster.kill(name, true);
  cluster.wallOffsets.set('n1', YEAR_MS);
  cluster.decode = (_to, envelope) =>
    cluster.leader()
      ? envelope
      : { ...envelope, parts: envelope.parts.filter(({ kind }) => kind !== 'membership') };
  cluster.boot('n1');
  cluster.run(5000);
  cluster.boot('n2');
  cluster.run(8000);
  expect(cluster.leader()?.name).toBe('n1');
  expect(warnings(cluster, 'CLUSTER_MAINTENANCE')).toHaveLength(1);
});
