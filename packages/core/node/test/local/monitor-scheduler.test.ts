import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { afterEach, expect, test, vi } from 'vitest';
import { ResourceSlot } from '../../../operations/src/resource-slot.ts';

const RESOURCES = 40;

afterEach(() => vi.restoreAllMocks());

test('monitors keep their intervals, and one that is due does not cause a scan of all resources', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1']);
  const intervalsMs = Array.from({ length: RESOURCES }, (_, at) => 400 + 37 * at);
  const resources = intervalsMs.map((intervalMs, at) => {
    const resource = primitive(`r${at}`);
    const attributes = { interval: `${intervalMs}ms` };
    return { ...resource, operations: resource.operations.map((each) => ({ ...each, attributes })) };
  });
  world.configure('n1', { resources });
  expect(world.run(10_000, () => world.host('n1').active.size === RESOURCES)).toBe(true);
  world.run(1000);

  const examined = vi.spyOn(ResourceSlot.prototype, 'nextDueMs');
  const runs: { resource: string; atMs: number }[] = [];
  world.onRun = (_, { resource }) => runs.push({ resource, atMs: world.nowMs });
  world.run(6000);

  const pausesMs = intervalsMs.flatMap((intervalMs, at) => {
    const times = runs.filter(({ resource }) => resource === `r${at}`).map(({ atMs }) => atMs);
    expect(times.length).toBeGreaterThanOrEqual(Math.floor(6000 / (intervalMs + 50)));
    return times.slice(1).map((atMs, before) => atMs - times[before]! - intervalMs);
  });
  // All that lies between two intervals is the duration of the monitor, which is the same for every run.
  expect(new Set(pausesMs).size).toBe(1);
  expect(examined.mock.calls.length / runs.length).toBeLessThan(3);
});
