import { expect, test } from 'vitest';
import { bootCluster, fenceDevice, primitive } from './cluster-fixtures.ts';
import { InMemoryWorld } from './in-memory-world.ts';

test("a password in an agent's exit reason is masked in the status and the log", () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.fenceReach = new Set();
  world.fenceProblem = 'login refused for tulip';
  const [params] = fenceDevice().params;
  const withPassword = { ...params!, pairs: [{ id: 'p', name: 'password', value: 'tulip' }] };
  const power = { ...fenceDevice(), params: [withPassword], operations: primitive('power').operations };
  const leader = world.leader()?.name ?? '';
  world.configure(leader, { resources: [power] });
  const failures = () => world.leader()?.node?.status()?.failures ?? [];
  expect(world.run(20_000, () => failures().length > 0)).toBe(true);
  expect(failures()[0]?.exitReason).toBe('login refused for ******');
  expect(JSON.stringify(world.leader()?.node?.status())).not.toContain('tulip');
  expect(world.host(leader).logs.join()).not.toContain('tulip');
});
