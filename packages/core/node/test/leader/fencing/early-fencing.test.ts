import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Constraint, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const SLOW_MS = 15_000;

function prefers(resource: string, node: string): Constraint {
  return { kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] };
}

function configure(
  world: InMemoryWorld,
  resources: readonly Primitive[],
  constraints: readonly Constraint[],
): void {
  const pairs = [{ id: 'fe', name: 'fencing-enabled', value: 'true' }];
  const all = [...resources, fenceDevice()];
  world.configure('n1', { resources: all, constraints, options: [{ id: 'o', rules: [], pairs }] });
}

/** Returns a cluster with `web` on n3 and a slow start in progress on n2. `web` then prefers `next`. */
function busy(next = 'n3'): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  configure(world, [primitive('web')], [prefers('web', 'n3')]);
  expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
  world.run(2000);
  world.slow.set('n2 start big', SLOW_MS);
  world.faults.set('n3 stop web', 1);
  configure(world, [primitive('web'), primitive('big')], [prefers('web', next), prefers('big', 'n2')]);
  world.run(500);
  return world;
}

describe('fencing while a slow operation is in progress', () => {
  test('starts as soon as a node is lost', () => {
    const world = busy();
    world.kill('n3', true);
    const { boots } = world.host('n3');
    expect(world.run(2500, () => world.host('n3').boots > boots)).toBe(true);
    expect(world.where('big')).toEqual([]);
    // The node is fenced only once, and `web` is recovered when the next transition can be computed.
    expect(world.run(SLOW_MS, () => world.where('web').length === 1)).toBe(true);
    expect(world.host('n3').boots).toBe(boots + 1);
  });

  test('starts as soon as a stop fails', () => {
    const world = busy('n1');
    expect(world.run(2000, () => world.host('n3').boots > 1)).toBe(true);
    expect(world.where('big')).toEqual([]);
    expect(world.run(SLOW_MS, () => world.where('web').join() === 'n1')).toBe(true);
  });

  test('is retried after a failure', () => {
    const world = busy();
    world.fenceWorks = false;
    world.kill('n3', true);
    world.run(4000);
    expect(world.host('n3').boots).toBe(2);
    world.fenceWorks = true;
    expect(world.run(7000, () => world.host('n3').boots > 2)).toBe(true);
    expect(world.where('big')).toEqual([]);
  });
});
