import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { OrderConstraint } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function statusOf(world: InMemoryWorld, name = world.leader()?.name ?? ''): StatusReport | undefined {
  return world.host(name).node?.status();
}

function resourceOf(world: InMemoryWorld, id: string, name?: string) {
  return statusOf(world, name)?.resources.find((each) => each.id === id);
}

describe('the status of a degraded cluster', () => {
  test('shows since when a node has been lost, and that time does not drift', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.fenceWorks = false;
    world.configure('n1', { resources: [primitive('web')] });
    world.run(5000, () => world.where('web').length === 1);
    world.run(2000);
    expect(resourceOf(world, 'web')).not.toHaveProperty('sinceMs');
    expect(statusOf(world)?.nodes.filter(({ sinceMs }) => sinceMs !== undefined)).toEqual([]);
    const leader = world.leader()?.name ?? '';
    const lost = NAMES.find((each) => each !== leader) ?? '';
    world.kill(lost, true);
    world.run(5000, () => statusOf(world)?.nodes.find(({ name }) => name === lost)?.sinceMs !== undefined);
    const before = statusOf(world)?.nodes.find(({ name }) => name === lost)?.sinceMs;
    expect(before).toEqual(expect.any(Number));
    world.run(3000);
    expect(statusOf(world)?.nodes.find(({ name }) => name === lost)?.sinceMs).toBe(before);
  });

  test('shows which start another start is waiting for', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const order: OrderConstraint = { kind: 'order', id: 'first', first: 'slow', then: 'web', sets: [] };
    for (const name of NAMES) world.slow.set(`${name} start slow`, 3000);
    world.configure('n1', { resources: [primitive('slow'), primitive('web')], constraints: [order] });
    expect(
      world.run(8000, () => resourceOf(world, 'web')?.reason?.startsWith('waits for the start') === true),
    ).toBe(true);
    expect(resourceOf(world, 'web')?.reason).toMatch(/^waits for the start of slow on n\d$/);
    expect(resourceOf(world, 'web')?.reasonParts).toEqual({ waiting: true });
  });
});

test('a node without a majority reports its own running resources, and all others as unknown', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [primitive('web'), primitive('db'), primitive('ip')] });
  world.run(6000, () => ['web', 'db', 'ip'].every((id) => world.where(id).length === 1));
  world.run(1000);
  const [alone = ''] = world.where('web');
  world.isolate(alone);
  world.run(1500, () => statusOf(world, alone)?.leader === null);
  const running = ['web', 'db', 'ip'].filter((id) => world.host(alone).active.has(id));
  const reported = statusOf(world, alone)?.resources ?? [];
  expect(
    reported
      .filter(({ nodes }) => nodes.includes(alone))
      .map(({ id }) => id)
      .sort(),
  ).toEqual(running.sort());
  expect(reported.filter(({ nodes }) => nodes.length === 0).every(({ role }) => role === 'Unknown')).toBe(
    true,
  );
});
