import type { Configuration, Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { bootCluster, fenceDevice, primitive } from './cluster-fixtures.ts';
import { InMemoryWorld } from './in-memory-world.ts';

const SLOW_PROBE_MS = 4000;

/** Returns a cluster in which `web` prefers n3. A host boots 2 s after it is reset. */
function running(
  configuration: Partial<Configuration> = { resources: [fenceDevice(), primitive('web')] },
): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const on = { kind: 'location', id: 'on', resource: 'web', node: 'n3', score: '100' } as const;
  const constraints: Constraint[] = [{ ...on, sets: [], rules: [] }];
  world.configure('n1', { ...configuration, constraints });
  expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
  world.rebootMs = 2000;
  // Wait until no node counts as recently booted.
  world.run(15_000);
  return world;
}

/** Runs until 100 ms after n3 is admitted again. */
function untilBack(world: InMemoryWorld): void {
  const count = () => [...world.hosts.values()].flatMap(({ logs }) => logs.filter(isAcknowledged)).length;
  const before = count();
  expect(world.run(10_000, () => count() > before)).toBe(true);
  world.run(100);
}

const isAcknowledged = (line: string) => line.includes('member-admitted n3 joined the cluster');

/** Pauses n3, like a host that is too busy to send heartbeats for longer than the detection timeout. */
function stall(world: InMemoryWorld, forMs: number): void {
  world.pause('n3');
  world.run(forMs);
  world.resume('n3');
}

describe('a node that has just booted', () => {
  test('is not fenced for a short stall while it is being probed', () => {
    const world = running();
    world.slow.set('n3 monitor web', SLOW_PROBE_MS);
    world.kill('n3', true);
    untilBack(world);
    stall(world, 2500);
    expect(world.run(20_000, () => world.where('web').join() === 'n3')).toBe(true);
    expect(world.fenceRuns).toHaveLength(1);
  });

  test('is fenced if it stays unreachable', () => {
    const world = running();
    world.slow.set('n3 monitor web', SLOW_PROBE_MS);
    world.kill('n3', true);
    untilBack(world);
    world.pause('n3');
    const sinceMs = world.nowMs;
    expect(world.run(7000, () => world.fenceRuns.length === 2)).toBe(true);
    expect(world.nowMs - sinceMs).toBeGreaterThan(5000);
  });

  test('is fenced without a grace period if it may still run a resource of its previous incarnation', () => {
    const world = running();
    world.slow.set('n3 monitor web', SLOW_PROBE_MS);
    world.kill('n3', false);
    world.boot('n3');
    untilBack(world);
    expect(world.where('web')).toEqual(['n3']);
    world.kill('n3', true);
    expect(world.run(1500, () => world.where('web').length === 1)).toBe(true);
    expect(world.where('web')).not.toContain('n3');
  });

  test('keeps its authority if it arms its watchdog before its links have recovered', () => {
    const pairs = [{ id: 'wd', name: 'fencing-watchdog-timeout', value: '2s' }];
    const world = running({ resources: [primitive('web')], options: [{ id: 'o', rules: [], pairs }] });
    world.kill('n3', true);
    world.run(10_000);
    const { boots } = world.host('n3');
    world.slow.set('n3 monitor web', 1500);
    world.boot('n3');
    untilBack(world);
    stall(world, 1500);
    expect(world.run(2000, () => world.where('web').join() === 'n3')).toBe(true);
    const { length } = world.trail;
    world.run(20_000);
    expect(world.trail.slice(length).filter((line) => /start|stop|lost/.test(line))).toEqual([]);
    expect(world.host('n3')).toMatchObject({ boots, watchdogMs: 2000 });
  });

  test('gets a grace period even with running services if its previous incarnation was also lost early', () => {
    const world = running();
    const returnAndStall = () => {
      untilBack(world);
      expect(world.run(3000, () => world.where('web').join() === 'n3')).toBe(true);
      stall(world, 1800);
    };
    world.kill('n3', true);
    returnAndStall();
    expect(world.fenceRuns).toHaveLength(2);
    returnAndStall();
    world.run(20_000);
    expect(world.fenceRuns).toHaveLength(2);
    expect(world.where('web')).toEqual(['n3']);
  });
});
