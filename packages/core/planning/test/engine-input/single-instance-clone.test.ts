import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { clusterWith, configure, resets } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const NO_DEVICE = 'property fencing-enabled=false';

function cloneOf(cloneMax: number): string {
  return [
    'primitive one ocf:test:Dummy op monitor interval=1s',
    `clone ones one meta clone-max=${cloneMax}`,
    'location ones-home ones 100: n3',
  ].join('\n');
}

/** Isolates n3 and returns the largest number of instances that ran at the same time. */
function maxInstancesWithoutN3(world: InMemoryWorld): number {
  expect(world.where('one')).toEqual(['n3']);
  let maxActive = 1;
  world.onActive = () => {
    maxActive = Math.max(maxActive, world.where('one').length);
  };
  world.isolate('n3');
  world.run(20_000);
  return Math.max(maxActive, world.where('one').length);
}

describe('S1: the instance of an anonymous clone with clone-max=1', () => {
  test('is not recovered from a lost node without a fencing confirmation', () => {
    const world = clusterWith(3, NO_DEVICE, cloneOf(1));
    expect(maxInstancesWithoutN3(world)).toBe(1);
    expect(world.where('one')).toEqual(['n3']);
  });

  test('is recovered after the watchdog timeout, and has stopped by then', () => {
    const world = clusterWith(3, NO_DEVICE, 'property fencing-watchdog-timeout=2s', cloneOf(1));
    expect(maxInstancesWithoutN3(world)).toBe(1);
    expect(world.where('one')).toHaveLength(1);
    expect(world.where('one')).not.toContain('n3');
  });

  test('follows changes of clone-max without a split-brain warning, and is exclusive again afterwards', () => {
    const world = clusterWith(3, NO_DEVICE, cloneOf(1));
    configure(world, cloneOf(3));
    world.run(3000);
    expect(world.where('one')).toHaveLength(3);
    configure(world, cloneOf(1));
    world.run(3000);
    expect(world.leader()?.node?.status()?.warnings.join()).not.toContain('active on more than one node');
    expect([maxInstancesWithoutN3(world), resets(world)]).toEqual([1, []]);
  });
});
