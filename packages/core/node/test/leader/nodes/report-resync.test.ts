// @module-tag system

import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const MINUTE_MS = 60_000;

/** Returns a cluster in which `web` runs and is monitored on n3, and n1 is the leader. */
function cluster(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const there = { kind: 'location', id: 'there', resource: 'web', node: 'n3', score: '100' } as const;
  world.configure('n1', { resources: [primitive('web')], constraints: [{ ...there, sets: [], rules: [] }] });
  world.run(5000);
  expect([world.leader()?.name, world.where('web')]).toEqual(['n1', ['n3']]);
  return world;
}

/** Runs the cluster for ten seconds and returns the number of recurring monitors executed. */
function monitors(world: InMemoryWorld): number {
  let count = 0;
  world.onRun = (_host, { operation, intervalMs }) => {
    if (operation === 'monitor' && intervalMs > 0) count++;
  };
  world.run(10_000);
  return count;
}

test("a leader that missed part of a node's report resyncs within minutes and acts on it", () => {
  const world = cluster();
  const term = world.leader()?.node?.inspect().term ?? 0;
  const order = {
    kind: 'records',
    term,
    order: 'reprobe',
    resource: 'web',
    name: null,
    value: null,
  } as const;
  let isOrdered = false;
  // Simulates a bug on either side: the node drops its history, and the leader never receives the removal.
  world.decode = (to, envelope) => {
    if (to.name === 'n3' && !isOrdered) {
      isOrdered = true;
      return { ...envelope, parts: [...envelope.parts, { ...order, operation: null }] };
    }
    const parts = envelope.parts.map((part) =>
      to.name === 'n1' && part.kind === 'report' ? { ...part, removed: [], unsolicited: false } : part,
    );
    return { ...envelope, parts };
  };
  world.run(1000);
  world.decode = (_to, envelope) => envelope;
  expect(monitors(world)).toBe(0);
  world.run(9 * MINUTE_MS);
  expect(monitors(world)).toBeGreaterThan(5);
});

test('a full report without changes triggers no transition', () => {
  const world = cluster();
  let fullReports = 0;
  let transitions = 0;
  const { policy } = world;
  world.policy = (input) => {
    transitions++;
    return policy(input);
  };
  world.decode = (_to, envelope) => {
    fullReports += envelope.parts.filter((part) => part.kind === 'report' && part.full).length;
    return envelope;
  };
  world.run(10 * MINUTE_MS);
  expect(fullReports).toBeGreaterThanOrEqual(2);
  expect(transitions).toBe(0);
});
