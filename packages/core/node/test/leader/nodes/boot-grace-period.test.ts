import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Configuration, Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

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
});

describe('a node with resources that falls silent soon after it rejoined, for the second time', () => {
  /** Runs until n3 has rejoined, has taken `web` back and has been idle for a second. */
  function untilIdle(world: InMemoryWorld): void {
    untilBack(world);
    expect(world.run(3000, () => world.where('web').join() === 'n3')).toBe(true);
    world.run(1000);
  }

  /** Cuts the power of n3 and returns the time until it is fenced. */
  function cutPower(world: InMemoryWorld): number {
    const { nowMs, fenceRuns } = world;
    const { length } = fenceRuns;
    world.kill('n3', true);
    expect(world.run(10_000, () => fenceRuns.length > length)).toBe(true);
    return world.nowMs - nowMs;
  }

  /** Stalls n3 for longer than the detection timeout, and expects it to keep `web` without being fenced. */
  function expectGrace(world: InMemoryWorld): void {
    const { length } = world.fenceRuns;
    stall(world, 1800);
    world.run(20_000);
    expect(world.fenceRuns).toHaveLength(length);
    expect(world.where('web')).toEqual(['n3']);
  }

  test('is fenced at once if it was idle, until that has happened six times in a row', () => {
    const world = running();
    cutPower(world);
    for (let time = 0; time < 6; time++) {
      untilIdle(world);
      expect(cutPower(world)).toBeLessThan(1100);
    }
    untilIdle(world);
    expect(cutPower(world)).toBeGreaterThan(5000);
  });

  test('gets a grace period if it was starting a resource', () => {
    const world = running();
    world.slow.set('n3 start web', 1000);
    let starts = 0;
    world.onRun = (host, { operation }) => {
      if (host === 'n3' && operation === 'start') starts++;
    };
    cutPower(world);
    expect(world.run(10_000, () => starts === 1)).toBe(true);
    expect(cutPower(world)).toBeLessThan(1100);
    expect(world.run(10_000, () => starts === 2)).toBe(true);
    expectGrace(world);
  });

  test('gets a grace period if its last heartbeat reported that it was running late', () => {
    const world = running();
    cutPower(world);
    untilIdle(world);
    cutPower(world);
    untilIdle(world);
    stall(world, 500);
    world.run(500);
    expectGrace(world);
  });

  test('gets a grace period if it was still running when it was last declared lost', () => {
    const world = running();
    cutPower(world);
    untilIdle(world);
    world.fenceMs = { power: 1500, answer: 0 };
    stall(world, 1300);
    expect(world.fenceRuns).toHaveLength(2);
    untilIdle(world);
    expectGrace(world);
  });
});
