import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { computeTransition } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { policyAnswer } from '../../../src/index.ts';

test('after a cluster-wide power failure, the node that boots last is not fenced', () => {
  const world = new InMemoryWorld();
  const names = ['n1', 'n2', 'n3'];
  bootCluster(world, names);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  expect(world.run(9000, () => world.where('web').length === 1)).toBe(true);
  for (const name of names) world.kill(name, true);
  world.run(5000);
  world.boot('n1');
  world.run(6000);
  world.boot('n2');
  world.run(4000);
  world.boot('n3');
  expect(world.run(60_000, () => world.where('web').length === 1)).toBe(true);
  expect(world.fenceRuns).toEqual([]);
});

test('after a cluster-wide power failure, nodes with a low action limit start all their services', () => {
  const world = new InMemoryWorld();
  world.policy = (input) => policyAnswer(computeTransition(input));
  const names = ['n1', 'n2', 'n3'];
  bootCluster(world, names);
  const services = Array.from({ length: 24 }, (_, number) => `s${number}`);
  const areAllUp = () => services.every((id) => world.where(id).length === 1);
  world.configure('n1', { resources: [fenceDevice(), ...services.map(primitive)] });
  expect(world.run(30_000, areAllUp)).toBe(true);
  for (const name of names) world.kill(name, true);
  world.run(5000);
  for (const name of names) world.boot(name);
  // Guards against a deadlock: starts queued ahead of probes would block them while waiting for them (rule 6).
  expect(world.run(20_000, areAllUp)).toBe(true);
});
