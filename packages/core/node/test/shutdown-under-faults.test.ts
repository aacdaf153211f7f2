// @module-tag system

import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { clusterWith, configure, POWER, resets, serviceOn, shutDown } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const exits = (world: InMemoryWorld) => [...world.hosts.values()].map(({ exit }) => exit?.clean);

describe('in a two-node cluster, the node that is shutting down loses the tie', () => {
  test.each([
    ['after the log has recorded the shutdown', 1000],
    ['before the other node has learned of the shutdown', 0],
  ])('if the link fails %s', (_, afterMs) => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
    world.slow.set('n2 stop db', 8000);
    shutDown(world, 'n2');
    world.run(afterMs);
    world.cut('n1', 'n2');
    world.run(60_000);
    expect([resets(world), world.where('db')]).toEqual([['n2'], ['n1']]);
  });

  test('if the shutdown starts just after the link has failed', () => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
    world.cut('n1', 'n2');
    world.run(300);
    shutDown(world, 'n2');
    world.run(60_000);
    expect([resets(world), world.where('db')]).toEqual([['n2'], ['n1']]);
  });

  test('but it still fences a dead peer, and then leaves cleanly', () => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
    world.kill('n1', true);
    shutDown(world, 'n2');
    world.run(60_000);
    expect([world.host('n2').exit?.clean, world.where('db')]).toEqual([true, []]);
  });
});

describe('cluster stop --all', () => {
  test.each([0, 100, 1000])(
    'resets no node if the leader is isolated after %i ms and steps down',
    (afterMs) => {
      const world = clusterWith(3, POWER, serviceOn('db', 'n3'));
      world.slow.set('n3 stop db', 8000);
      const stop = world.request('n1', { kind: 'stopAll', origin: 'test' });
      world.run(1000, () => world.answers.has(stop));
      world.run(afterMs);
      // No partition has a majority, so no node can be fenced because of the partition itself.
      for (const name of world.hosts.keys()) world.isolate(name);
      world.run(5000);
      world.cuts.clear();
      world.run(90_000);
      expect([world.fenceRuns, world.where('db'), exits(world)]).toEqual([[], [], [true, true, true]]);
    },
  );

  test('does not get a node fenced when the others restart without it', () => {
    const world = clusterWith(3, POWER, serviceOn('db', 'n1'));
    world.request('n1', { kind: 'stopAll', origin: 'test' });
    world.run(10_000);
    world.boot('n2');
    world.boot('n3');
    world.run(60_000);
    expect([world.fenceRuns, world.where('db').length]).toEqual([[], 1]);
  });

  test('keeps idle nodes up for as long as a stop elsewhere may take', () => {
    const world = clusterWith(3, POWER, serviceOn('db', 'n3', 'op stop timeout=300s'));
    world.slow.set('n3 stop db', 200_000);
    world.request('n1', { kind: 'stopAll', origin: 'test' });
    world.run(400_000);
    expect([world.fenceRuns, world.where('db'), exits(world)]).toEqual([[], [], [true, true, true]]);
  });
});

describe('a daemon that is stopped before it is admitted', () => {
  test.each([2, 3])('first stops the services left by its crashed predecessor (%i nodes)', (size) => {
    const world = clusterWith(size, POWER, serviceOn('db', 'n2'));
    world.kill('n2', false);
    world.boot('n2');
    shutDown(world, 'n2');
    world.run(30_000);
    expect([world.host('n2').exit?.clean, world.fenceRuns]).toEqual([true, []]);
    expect(world.where('db')).toHaveLength(1);
    expect(world.where('db')).not.toContain('n2');
  });

  test("does not report a clean exit while its predecessor's services are still running", () => {
    const world = clusterWith(3, serviceOn('db', 'n2'));
    world.kill('n2', false);
    world.isolate('n2');
    world.boot('n2');
    world.run(100);
    shutDown(world, 'n2', 5000);
    world.run(30_000);
    expect([world.host('n2').exit?.clean, world.where('db')]).toEqual([false, ['n2']]);
  });

  test('exits immediately if the host has rebooted, and its peer in a two-node cluster takes over', () => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
    world.kill('n2', true);
    world.cuts.add('n1>n2');
    world.boot('n2');
    world.run(300);
    shutDown(world, 'n2');
    expect(world.host('n2').exit?.clean).toBe(true);
    world.run(30_000);
    expect(world.where('db')).toEqual(['n1']);
  });
});

test('after repeated partitions, no node reports both a leader and a lack of quorum', () => {
  const world = clusterWith(3, serviceOn('db', 'n2'));
  for (let round = 0; round < 4; round++) {
    for (const name of world.hosts.keys()) world.isolate(name);
    world.run(4000);
    world.cuts.clear();
    for (let step = 0; step < 60; step++) {
      world.run(200);
      for (const { node } of world.hosts.values()) {
        const status = node?.status();
        if (!node?.inspect().authority || status?.leader === null) continue;
        expect(status?.quorate).toBe(true);
        expect(status?.warnings.join()).not.toContain('1 of 3 votes');
      }
    }
  }
});

test('a daemon that starts during cluster stop --all stops with the others, and starts nothing', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'), 'property fencing-watchdog-timeout=2s');
  shutDown(world, 'n1');
  world.run(2000);
  world.slow.set('n3 stop db', 3000);
  world.request('n2', { kind: 'stopAll', origin: 'test' });
  world.run(200);
  world.boot('n1');
  world.run(5000, () => world.host('n1').node?.status()?.nodes[0]?.incarnation === 2);
  world.pause('n1');
  world.run(900);
  world.resume('n1');
  world.run(30_000);
  expect([resets(world), exits(world)]).toEqual([[], [true, true, true]]);
  expect(world.where('db')).toEqual([]);
});

// With these delays, the second change commits after the start is scheduled but before its grant commits.
test.each([7, 8, 9])(
  'a node exits cleanly after a start that was granted and never sent (%i ms)',
  (afterMs) => {
    const withRole = (role: string) => serviceOn('db', 'n3', `meta target-role=${role}`);
    const world = clusterWith(3, POWER, withRole('Stopped'));
    world.policyMs = 10;
    configure(world, withRole('Started'));
    world.run(afterMs);
    configure(world, withRole('Stopped'));
    world.run(1000);
    shutDown(world, 'n3');
    world.run(5000);
    expect(world.host('n3').exit?.clean).toBe(true);
  },
);
