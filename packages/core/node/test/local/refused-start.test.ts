import {
  bootCluster,
  CrmCluster,
  FENCING,
  fenceDevice,
  InMemoryWorld,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import type { Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

function prefers(resource: string, node: string): Constraint {
  return { kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] };
}

describe('a start that an ownership record blocks for a long time', () => {
  // Regression test (simulator seed 729): no resource at all was started for four minutes.
  test('does not block other starts, even on the node where the instance may be active', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const pairs = [{ id: 'fe', name: 'fencing-enabled', value: 'true' }];
    const options = [{ id: 'o', rules: [], pairs }];
    const constraints = [prefers('web', 'n3')];
    world.configure('n1', { resources: [primitive('web'), fenceDevice()], constraints, options });
    expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
    // The new incarnation's probe is inconclusive: the policy engine reads it as "not running", but it does not release
    // the grant.
    world.faults.set('n3 monitor web', 2);
    world.kill('n3', false);
    world.boot('n3');
    const isRefused = () =>
      world.leader()?.logs.some((line) => line.includes('may still be active')) === true;
    expect(world.run(10_000, isRefused)).toBe(true);
    world.configure('n1', {
      resources: [primitive('web'), primitive('late'), primitive('other'), fenceDevice()],
      constraints: [...constraints, prefers('late', 'n3'), prefers('other', 'n1')],
      options,
    });
    const run = world.run(
      10_000,
      () => world.where('late').length === 1 && world.where('other').length === 1,
    );
    expect(run).toBe(true);
    expect(world.where('web')).toEqual(['n3']);
  });
});

test('S2: a start that follows a stop on the same node does not rely on the grant that is being released', () => {
  const cluster = new CrmCluster(`${FENCING}\n${service('web')}\nlocation home web 100: n3`);
  let isStarting = false;
  cluster.slow.set('n3 start web', 1000);
  cluster.onRun = (_host, { operation, resource }) => {
    isStarting ||= `${operation} ${resource}` === 'start web';
  };
  cluster.load(service('web', 'port=81'), 0);
  expect(cluster.run(3000, () => isStarting)).toBe(true);
  expect(cluster.run(3000, () => !cluster.ownershipRecords().includes('web@n3'))).toBe(false);
});
