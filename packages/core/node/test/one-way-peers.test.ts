// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const PROBLEM = (deaf: string, leader: string) =>
  `${leader} receives heartbeats from ${deaf}, but not the reverse: ` +
  'the network between them drops either large packets';

test('a node that receives nothing is reported in the status, then in the fencing reason', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(9000);
  const leader = world.leader()!.name;
  const deaf = NAMES.find((name) => name !== leader)!;
  const status = () => world.host(leader).node!.status()!;
  const isReported = () => status().warnings.some((text) => text.startsWith(PROBLEM(deaf, leader)));
  expect(isReported()).toBe(false);
  world.fenceMs.power = 2000;
  for (const name of NAMES) if (name !== deaf) world.cuts.add(`${name}>${deaf}`);
  world.run(2500);
  expect(isReported()).toBe(true);
  world.run(10_000);
  expect(status().fencing.history[0]).toMatchObject({ target: deaf });
  expect(status().fencing.history[0]?.reason).toContain(PROBLEM(deaf, leader));
  expect(isReported()).toBe(false);
});

test('a daemon restart causes no warning about a one-way link', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.run(9000);
  for (const name of NAMES) {
    world.kill(name, false);
    world.run(300);
    world.boot(name);
    for (let polls = 0; polls < 40; polls++) {
      world.run(100);
      for (const each of NAMES)
        expect(world.host(each).node?.status()?.warnings.join() ?? '').not.toContain('MTU');
    }
  }
});

test('a dead node is reported as lost, not as having a one-way link', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(9000);
  const leader = world.leader()!.name;
  const dead = NAMES.find((name) => name !== leader)!;
  world.kill(dead, true);
  world.run(10_000);
  expect(world.host(leader).node!.status()!.fencing.history[0]?.reason).not.toContain('MTU');
  expect(world.host(leader).node!.status()!.warnings.join()).not.toContain('MTU');
});

function startCluster() {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(9000);
  const leader = world.leader()!.name;
  /** Fails if a warning or a fencing reason on any node names a one-way path within this time. */
  const expectNoBlame = (forMs: number) => {
    for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += 100) {
      world.run(100);
      for (const name of NAMES)
        expect(JSON.stringify(world.host(name).node?.status() ?? '')).not.toContain('MTU');
    }
  };
  return { world, leader, other: NAMES.find((name) => name !== leader)!, expectNoBlame };
}

test('a one-way path that costs no node is reported for as long as it lasts', () => {
  const { world, leader, other } = startCluster();
  const warnings = () => world.host(leader).node!.status()!.warnings.join();
  world.cuts.add(`${leader}>${other}`);
  world.run(70_000);
  expect(world.fenceRuns).toEqual([]);
  expect(warnings()).toContain(PROBLEM(other, leader));
  world.cuts.clear();
  world.run(2000);
  expect(warnings()).not.toContain('MTU');
});

test.each([700, 900])('a pause of %i ms is not a one-way path if one direction resumes late', (ms) => {
  const { world, other, expectNoBlame } = startCluster();
  world.pause(other);
  world.isolate(other);
  world.run(ms);
  // TCP retransmits towards the paused host with a growing delay, while that host sends at once.
  for (const name of NAMES) world.cuts.delete(`${other}>${name}`);
  world.resume(other);
  expectNoBlame(1500);
  world.cuts.clear();
  expectNoBlame(3000);
});

test.each(['crash', 'reboot', 'pause'])('an earlier one-way cut is not blamed for a %s', (fault) => {
  const { world, leader, other, expectNoBlame } = startCluster();
  world.cuts.add(`${leader}>${other}`);
  world.run(2000);
  expect(world.host(leader).node!.status()!.warnings.join()).toContain(PROBLEM(other, leader));
  world.cuts.clear();
  world.run(8000);
  if (fault === 'pause') world.pause(other);
  else world.kill(other, true);
  if (fault === 'reboot') world.boot(other);
  // The other nodes show the leader's last status until it publishes the next.
  world.run(2000);
  expectNoBlame(3000);
});

// Regression test: the node was reset every twelve seconds for as long as the network fault lasted.
test('a node whose only link drops large packets is reset once, then waits for the network to recover', () => {
  const world = new InMemoryWorld();
  world.rebootMs = 5000;
  bootCluster(world, NAMES);
  const resources = [fenceDevice(), ...['a', 'b', 'c'].map(primitive)];
  world.configure('n1', { resources });
  world.run(12_000);
  const leader = world.leader()!.name;
  const deaf = NAMES.find((name) => name !== leader)!;
  // As with TCP, an oversized packet blocks all later data until the connection is re-established.
  let stuckUntilMs = 0;
  world.decode = (to, envelope) => {
    if (to.name !== deaf) return envelope;
    if (JSON.stringify(envelope).length > 1400) stuckUntilMs = Math.max(stuckUntilMs, world.nowMs + 3000);
    return world.nowMs < stuckUntilMs ? undefined : envelope;
  };
  world.configure(leader, {
    resources: [...resources, { ...primitive('d'), description: 'd'.repeat(3000) }],
  });
  world.run(120_000);
  expect(world.fenceRuns.filter((line) => line.endsWith(`reboot ${deaf}`))).toHaveLength(1);
  expect(world.fenceRuns).toHaveLength(1);
  for (const name of ['a', 'b', 'c', 'd']) expect(world.where(name)).toHaveLength(1);
  world.decode = (_to, envelope) => envelope;
  world.run(20_000);
  expect(
    world
      .host(leader)
      .node!.status()!
      .nodes.map(({ state }) => state),
  ).toEqual(['online', 'online', 'online']);
  expect(world.fenceRuns).toHaveLength(1);
});

test.each([
  ['is not blamed if it ends', 2000],
  ['is reported if it lasts', 20_000],
])('a one-way delay just after a common start %s', (_, forMs) => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.run(2000);
  const leader = world.leader()!.name;
  const other = NAMES.find((name) => name !== leader)!;
  const isBlamed = () => world.host(leader).node!.status()!.warnings.join().includes('MTU');
  world.cuts.add(`${leader}>${other}`);
  world.run(forMs);
  expect(isBlamed()).toBe(forMs > 10_000);
  world.cuts.clear();
  world.run(2000);
  expect(world.run(15_000, isBlamed)).toBe(false);
});
