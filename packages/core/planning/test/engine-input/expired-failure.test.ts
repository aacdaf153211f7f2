import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function withFailureTimeout(id: string, timeout: string): Primitive {
  const pairs = [{ id: `${id}-timeout`, name: 'failure-timeout', value: timeout }];
  return { ...primitive(id), meta: [{ id: `${id}-meta`, rules: [], pairs }] };
}

/** Returns a cluster that runs `web` with a `failure-timeout` of 20 s. */
function running(): { world: InMemoryWorld; host: string } {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const options = [{ id: 'o', rules: [], pairs: [{ id: 'f', name: 'fencing-enabled', value: 'false' }] }];
  world.configure('n1', { resources: [withFailureTimeout('web', '20s')], options });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(5000);
  return { world, host: world.where('web')[0] as string };
}

describe('a service whose failure has expired', () => {
  test("is recovered even if another resource's start outlasts the failure-timeout", () => {
    const { world, host } = running();
    for (const name of NAMES) world.slow.set(`${name} start slow`, 60_000);
    world.configure('n1', { resources: [withFailureTimeout('web', '20s'), primitive('slow')] });
    world.run(2000);
    world.host(host).active.delete('web');
    world.run(58_000, () => world.where('slow').length === 1);
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
  });

  test("is recovered even if the leader's wall clock is an hour ahead", () => {
    const { world, host } = running();
    const leader = world.leader()?.name as string;
    world.wallOffsets.set(leader, 3_600_000);
    world.run(5000);
    world.host(host).active.delete('web');
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
  });
});
