// @module-tag system

import {
  blockStreams,
  clusterWith,
  configure,
  dropLargePackets,
  hangDisk,
  type InMemoryWorld,
  POWER,
  resets,
  serviceOn,
  shutDown,
} from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

/** Makes the leader append an entry, because a stall shows only when there is something to store. */
function touch(world: InMemoryWorld): void {
  const value = `${world.nowMs}`;
  world.request('n1', {
    kind: 'attribute',
    node: 'n1',
    name: 'note',
    value,
    lifetime: 'forever',
    origin: 'test',
  });
}

function crash(world: InMemoryWorld, service: string): void {
  for (const node of world.where(service)) world.host(node).active.delete(service);
}

function stalledDisks(world: InMemoryWorld, via: string): string[] {
  const warnings = warningsOf(world.host(via).node!.status()!);
  return warnings.flatMap(({ code, nodes }) => (code === 'DISK_STALLED' ? nodes : []));
}

function interruptLink(world: InMemoryWorld): void {
  world.cut('n1', 'n2');
  world.fenceWorks = false;
  world.run(1500);
  world.cuts.clear();
  world.fenceWorks = true;
}

describe('three nodes, of which one has a stalled disk', () => {
  test.each([0, 10_000])(
    'keep committing after a healthy daemon restarts %i ms into the stall',
    (afterMs) => {
      const world = clusterWith(3, POWER, serviceOn('db', 'n1'));
      hangDisk(world, 'n3');
      touch(world);
      world.run(afterMs);
      shutDown(world, 'n2');
      expect(world.run(15_000, () => world.host('n2').exit?.clean === true)).toBe(true);
      world.boot('n2');
      world.run(10_000);
      crash(world, 'db');
      expect(world.run(5000, () => world.where('db').length === 1)).toBe(true);
      expect(resets(world)).toEqual([]);
    },
  );
});

test('a node whose link stalls before it gets its probes causes no loop of transitions', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n1'));
  shutDown(world, 'n3');
  world.run(15_000);
  // The first transition for n3 is still being computed when the leader notices the stall.
  world.policyMs = 8000;
  world.boot('n3');
  world.run(2000);
  world.policyMs = 1;
  dropLargePackets(world, 'n3', ['n1', 'n2']);
  touch(world);
  let computations = 0;
  const { policy } = world;
  world.policy = (input) => {
    computations++;
    return policy(input);
  };
  world.run(8000);
  expect(computations).toBeGreaterThan(0);
  expect(computations).toBeLessThan(10);
});

describe('two nodes with fence devices', () => {
  const pair = () => clusterWith(2, POWER, serviceOn('db', 'n1'), serviceOn('web', 'n2'));

  test.each([
    ['n1', 'db', 'n2'],
    ['n1', 'web', 'n2'],
    ['n2', 'db', 'n1'],
    ['n2', 'web', 'n1'],
  ])('fence %s for its stalled disk only once %s has failed', (sick, service, healthy) => {
    const world = pair();
    hangDisk(world, sick);
    touch(world);
    world.run(60_000);
    expect(resets(world)).toEqual([]);
    crash(world, service);
    world.run(25_000);
    expect(resets(world)).toEqual([]);
    world.run(20_000);
    expect(resets(world)).toEqual([sick]);
    expect({ db: world.where('db'), web: world.where('web') }).toEqual({ db: [healthy], web: [healthy] });
  });

  test('name the stalled node without a leader, and fence it on request', () => {
    const world = pair();
    hangDisk(world, 'n2');
    touch(world);
    world.run(10_000);
    interruptLink(world);
    world.run(30_000);
    expect(world.leader()).toBeUndefined();
    expect(stalledDisks(world, 'n1')).toEqual(['n2']);
    world.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
    expect(world.run(10_000, () => world.where('web').join() === 'n1')).toBe(true);
    expect(resets(world)).toEqual(['n2']);
  });

  test('reset nobody while both disks are stalled, although a service has failed', () => {
    const world = pair();
    const releases = ['n1', 'n2'].map((name) => hangDisk(world, name));
    touch(world);
    world.run(3000);
    crash(world, 'db');
    world.run(90_000);
    for (const release of releases) release();
    expect(world.run(10_000, () => world.where('db').length === 1)).toBe(true);
    expect(resets(world)).toEqual([]);
  });

  test('do not fence a stalled node in maintenance', () => {
    const world = pair();
    configure(world, 'node n2 attributes maintenance=on');
    world.run(2000);
    hangDisk(world, 'n2');
    touch(world);
    crash(world, 'db');
    world.run(90_000);
    expect(resets(world)).toEqual([]);
    expect(world.where('web')).toEqual(['n2']);
  });
});

describe('three nodes, of which one exchanges only heartbeats', () => {
  const three = () => clusterWith(3, POWER, serviceOn('db', 'n2'), serviceOn('web', 'n1'));

  test('replace that node as the leader, and recover a service elsewhere without fencing it', () => {
    const world = three();
    expect(world.leader()?.name).toBe('n1');
    blockStreams(world, 'n1');
    crash(world, 'db');
    expect(world.run(25_000, () => world.where('db').length === 1)).toBe(true);
    expect(world.leader()?.name).not.toBe('n1');
    world.run(60_000);
    expect(resets(world)).toEqual([]);
    expect(world.where('web')).toEqual(['n1']);
  });

  test('replace it as the leader even if small messages still reach an idle voter', () => {
    const world = three();
    dropLargePackets(world, 'n1', ['n2']);
    crash(world, 'db');
    expect(world.run(25_000, () => world.where('db').length === 1)).toBe(true);
    world.run(60_000);
    expect(world.leader()?.name).not.toBe('n1');
    expect(resets(world)).toEqual([]);
  });

  test("recover a service although that node's first report to a new leader never arrives", () => {
    const world = three();
    world.encode = ({ name }, envelope) =>
      name === 'n1'
        ? { ...envelope, parts: envelope.parts.filter(({ kind }) => kind !== 'report') }
        : envelope;
    world.request('n1', { kind: 'timing', toleranceMs: 5000, origin: 'test' });
    world.run(1000);
    world.pause('n1');
    world.run(3000);
    world.resume('n1');
    crash(world, 'db');
    expect(world.run(25_000, () => world.where('db').length === 1)).toBe(true);
    expect(world.leader()?.name).not.toBe('n1');
    expect(resets(world)).toEqual([]);
  });

  test('start a new resource without its probe on that node', () => {
    const world = three();
    blockStreams(world, 'n2');
    configure(world, serviceOn('cache', 'n2'));
    expect(world.run(15_000, () => world.where('cache').length === 1)).toBe(true);
    expect(resets(world)).toEqual([]);
    expect(world.where('db')).toEqual(['n2']);
  });

  test('fence that node once one of its own services has failed', () => {
    const world = three();
    blockStreams(world, 'n2');
    crash(world, 'db');
    expect(world.run(50_000, () => world.where('db').length === 1)).toBe(true);
    expect(resets(world)).toEqual(['n2']);
  });

  test('fence that node if a service was being moved to it', () => {
    const world = three();
    blockStreams(world, 'n3');
    configure(world, 'location db-home db 100: n3');
    expect(world.run(2000, () => world.where('db').length === 0)).toBe(true);
    expect(world.run(50_000, () => world.where('db').length === 1)).toBe(true);
    expect(resets(world)).toEqual(['n3']);
  });

  test('reset nobody if every path is affected', () => {
    const world = clusterWith(
      3,
      'property fencing-watchdog-timeout=5s',
      serviceOn('db', 'n2'),
      serviceOn('web', 'n2'),
    );
    blockStreams(world, 'n1', 'n2', 'n3');
    touch(world);
    crash(world, 'db');
    world.run(120_000);
    expect(world.where('web')).toEqual(['n2']);
    blockStreams(world);
    expect(world.run(20_000, () => world.where('db').length === 1)).toBe(true);
    expect(resets(world)).toEqual([]);
  });
});
