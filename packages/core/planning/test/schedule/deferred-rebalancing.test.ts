import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import type { ResourceReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const SERVICES = ['a', 'b', 'c', 'd', 'e', 'f'];

function reasonsOf(world: InMemoryWorld): Record<string, string | null> {
  const asked = world.request('n1', { kind: 'status' });
  world.run(500, () => world.answers.has(asked));
  const answer = world.answers.get(asked);
  const { resources } = (answer?.ok ? answer.value : {}) as { resources: readonly ResourceReport[] };
  return Object.fromEntries(resources.map(({ id, reason }) => [id, reason]));
}

test('a healthy service is moved for load balancing only after the lost node is fenced', () => {
  const world = new InMemoryWorld();
  world.policy = (input) => policyAnswer(computeTransition(input));
  bootCluster(world, ['n1', 'n2', 'n3']);
  const pairs = [{ id: 'fe', name: 'fencing-enabled', value: 'true' }];
  const resources = [...SERVICES.map(primitive), fenceDevice()];
  world.configure('n1', { resources, options: [{ id: 'o', rules: [], pairs }] });
  const placement = () => SERVICES.map((each) => world.where(each).join());
  world.run(10_000, () => placement().every((each) => each !== ''));
  world.run(2000);
  expect(placement()).toEqual(['n1', 'n2', 'n3', 'n1', 'n2', 'n3']);
  world.fenceWorks = false;
  world.kill('n3', true);
  world.run(30_000);
  expect(placement()).toEqual(['n1', 'n2', '', 'n1', 'n2', '']);
  expect(world.trail.filter((line) => line.includes(' stop '))).toEqual([]);
  expect(reasonsOf(world)).toMatchObject({
    a: null,
    c: expect.stringContaining('n3, which is lost'),
    d: null,
  });
  world.fenceWorks = true;
  expect(world.run(60_000, () => placement().every((each) => each !== ''))).toBe(true);
  world.run(2000);
  expect(placement()[3]).toBe('n2');
  expect(reasonsOf(world)).toMatchObject({ a: null, d: null });
});
