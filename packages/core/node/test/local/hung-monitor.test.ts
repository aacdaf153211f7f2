import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

function stopped(resource: Primitive): Primitive {
  return {
    ...resource,
    meta: [{ id: 'm', rules: [], pairs: [{ name: 'target-role', value: 'Stopped' }] }],
  };
}

/** Returns a cluster in which `web` is running and its monitor has just started to hang. */
function hanging(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1']);
  world.configure('n1', { resources: [primitive('web')] });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(2000);
  let monitors = 0;
  world.onRun = (_, run) => {
    if (run.operation === 'monitor' && run.resource === 'web') monitors++;
  };
  world.slow.set('n1 monitor web', 20_000);
  expect(world.run(5000, () => monitors > 0)).toBe(true);
  world.run(100);
  return world;
}

describe('a monitor that hangs', () => {
  test("is killed by a stop, which does not wait for the monitor's timeout", () => {
    const world = hanging();
    world.configure('n1', { resources: [stopped(primitive('web'))] });
    expect(world.run(500, () => world.where('web').length === 0)).toBe(true);
    world.run(5000);
    expect(world.host('n1').logs.filter((line) => line.includes('operation-failed'))).toEqual([]);
  });

  test('is killed when maintenance mode cancels it', () => {
    const world = hanging();
    const pairs = [{ name: 'maintenance-mode', value: 'true' }];
    world.configure('n1', {
      resources: [primitive('web')],
      options: [{ id: 'o', rules: [], pairs }],
    });
    world.run(500);
    pairs[0]!.value = 'false';
    world.configure('n1', {
      resources: [stopped(primitive('web'))],
      options: [{ id: 'o', rules: [], pairs }],
    });
    expect(world.run(500, () => world.where('web').length === 0)).toBe(true);
  });
});
