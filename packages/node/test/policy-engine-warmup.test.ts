import { expect, test } from 'vitest';
import { bootCluster, primitive } from './cluster-fixtures.ts';
import { InMemoryWorld } from './in-memory-world.ts';

test('only the node that is next in line for leadership warms up the policy engine', () => {
  const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const world = new InMemoryWorld();
  bootCluster(world, names);
  expect(world.prepared).toEqual([]);
  world.configure('n1', { resources: [primitive('web')] });
  world.run(2000);
  const leader = world.leader()?.name ?? '';
  const next = names.find((name) => name !== leader);
  expect(world.prepared).toEqual([next]);
  world.kill(leader, true);
  expect(world.run(3000, () => world.leader() !== undefined)).toBe(true);
  expect(world.leader()?.name).toBe(next);
  world.run(1000);
  expect(world.prepared).toEqual([next, names.find((name) => name !== leader && name !== next)]);
});
