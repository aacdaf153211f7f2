// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function statesAt(world: InMemoryWorld, name: string): Record<string, string> {
  const nodes = world.host(name).node?.status()?.nodes ?? [];
  return Object.fromEntries(nodes.map((node) => [node.name, node.state]));
}

test('an isolated node shows unreachable peers as unknown and does not count their votes', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.run(2000, () => Object.values(statesAt(world, 'n3')).every((state) => state === 'online'));
  expect(statesAt(world, 'n3')).toEqual({ n1: 'online', n2: 'online', n3: 'online' });
  world.isolate('n3');
  world.run(5000);
  expect(world.host('n3').node?.status()).toMatchObject({
    leader: null,
    quorate: false,
    votes: { present: 1 },
  });
  expect(statesAt(world, 'n3')).toEqual({ n1: 'unknown', n2: 'unknown', n3: 'online' });
  expect(statesAt(world, 'n1')).toMatchObject({ n1: 'online', n2: 'online' });
});

test('a node that boots while isolated shows itself as pending and its peers as unknown', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.run(2000);
  world.isolate('n3');
  world.kill('n3', true);
  world.boot('n3');
  world.run(5000);
  expect(statesAt(world, 'n3')).toEqual({ n1: 'unknown', n2: 'unknown', n3: 'pending' });
});

// A load balancer closes all connections to a database that is reported as down, however briefly.
test.each([0, 2000])(
  'a node keeps reporting its own resources during an election, with reports lost for %i ms',
  (lossMs) => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const sticky = { id: 'd', rules: [], pairs: [{ id: 's', name: 'resource-stickiness', value: '100' }] };
    const resources = [fenceDevice(), ...['a', 'b', 'c'].map(primitive)];
    world.configure('n1', { resources, resourceDefaults: [sticky] });
    world.run(8000);
    const leader = world.leader()?.name ?? '';
    const others = NAMES.filter((name) => name !== leader);
    const here = (name: string): string[] => {
      const answer = world.answers.get(world.request(name, { kind: 'status', ofSelf: true }));
      const status = answer?.ok ? (answer.value as StatusReport) : undefined;
      return status?.resources.filter(({ nodes }) => nodes.includes(name)).map(({ id }) => id) ?? [];
    };
    const before = others.map(here);
    expect(before.flat().length).toBeGreaterThan(1);
    world.kill(leader, true);
    const untilMs = world.nowMs + lossMs;
    world.decode = (_to, envelope) =>
      world.nowMs < untilMs && envelope.parts.some(({ kind }) => kind === 'report') ? undefined : envelope;
    for (let passedMs = 0; passedMs < 5000; passedMs += 5) {
      world.run(5);
      for (const [at, name] of others.entries())
        expect(here(name)).toEqual(expect.arrayContaining(before[at]!));
    }
  },
);

// Regression test: a script that waited for "idle" right after a change continued before the change had taken effect.
test('the node that accepted a change does not report a stale idle state afterwards', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('a')] });
  world.run(8000, () => world.where('a').length === 1);
  world.run(8000);
  const through = NAMES.find((name) => name !== world.leader()?.name) ?? '';
  const stateAt = () => world.host(through).node?.status()?.transition?.state;
  expect(stateAt()).toBe('idle');
  const request = world.configure(through, { resources: [fenceDevice(), primitive('a'), primitive('b')] });
  expect(world.run(1000, () => world.answers.has(request))).toBe(true);
  expect(stateAt()).not.toBe('idle');
  expect(world.run(10_000, () => stateAt() === 'idle')).toBe(true);
  expect(world.where('b')).toHaveLength(1);
});

// With 1,000 resources, building the status takes as long as all other work together, which would delay heartbeats.
test('the status is never published in a step that sends heartbeats, and less often if it is slow to build', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const resources = Array.from({ length: 100 }, (_, at) => primitive(`r${at}`));
  world.configure('n1', { resources });
  world.run(9000);
  const leader = world.leader()!;
  const node = leader.node!;
  const step = node.step.bind(node);
  const nextDeadlineMs = node.nextDeadlineMs.bind(node);
  let reports = 0;
  let takesMs = 0;
  // Advances the leader's clock by the time that it spends building each status.
  let aheadMs = 0;
  node.nextDeadlineMs = () => nextDeadlineMs() - aheadMs;
  node.step = (input) => {
    const outputs = step({ ...input, nowMs: input.nowMs + aheadMs });
    if (!outputs.some(({ kind }) => kind === 'gossip')) return outputs;
    expect(outputs.filter(({ kind }) => kind === 'send')).toEqual([]);
    reports++;
    aheadMs += takesMs;
    return outputs;
  };
  const reportsOf = (forMs: number) => {
    reports = 0;
    const endMs = world.nowMs + forMs;
    for (let change = 0; world.nowMs < endMs; change++) {
      world.request('n1', {
        kind: 'attribute',
        node: 'n1',
        name: 'a',
        value: `${change}`,
        lifetime: 'forever',
        origin: 'test',
      });
      world.run(50);
    }
    return reports;
  };
  expect(reportsOf(5000)).toBeGreaterThan(10);
  takesMs = 100;
  reportsOf(1000);
  expect(reportsOf(5000)).toBeLessThan(13);
});

// Regression test: an old deadline looked like a timer that fired minutes late, and like a status that took minutes to
// build.
test('a re-elected leader has no overdue deadline from its previous leadership', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const [first = '', ...others] = NAMES;
  expect(world.leader()?.name).toBe(first);
  const node = world.host(first).node!;
  const step = node.step.bind(node);
  let isCut = false;
  node.step = (input) => {
    const outputs = step(input);
    if (!isCut && outputs.some(({ kind }) => kind === 'gossip')) {
      isCut = true;
      // The node's next step runs only after it has lost the leadership.
      world.isolate(first);
      world.pause(first);
    }
    return outputs;
  };
  world.run(10_000);
  world.resume(first);
  world.run(2000);
  expect(others).toContain(world.leader()?.name);
  world.cuts.clear();
  world.run(10_000);
  let latestMs = 0;
  node.step = (input) => {
    latestMs = Math.max(latestMs, input.nowMs - node.nextDeadlineMs());
    return step(input);
  };
  world.kill(world.leader()?.name ?? '', true);
  world.run(10_000);
  expect(world.leader()?.name).toBe(first);
  expect(latestMs).toBeLessThan(1000);
});
