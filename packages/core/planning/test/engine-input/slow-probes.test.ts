// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Constraint, Group } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const SERVICES = ['web', 'other'];

function prefers(resource: string, node: string): Constraint {
  return { kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] };
}

/** Returns three nodes, of which n3 has just rebooted. Its probes of the `slow` resources take 30 s. */
function returning(slow: readonly string[], places = { web: 'n1', other: 'n2' }): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const constraints = Object.entries(places).map(([resource, node]) => prefers(resource, node));
  world.configure('n1', { resources: [...SERVICES.map(primitive), fenceDevice()], constraints });
  world.run(5000);
  world.kill('n3', true);
  world.run(5000);
  for (const each of slow) world.slow.set(`n3 monitor ${each}`, 30_000);
  world.boot('n3');
  let isProbed = false;
  world.onRun = (host, { operation }) => {
    isProbed ||= host === 'n3' && operation === 'monitor';
  };
  world.run(10_000, () => isProbed);
  world.run(1000);
  return world;
}

describe('while the probes of a returning node are slow', () => {
  test.each([[['other']], [SERVICES]])(
    'a service that fails on another node is recovered immediately (%s)',
    (slow) => {
      const world = returning(slow);
      world.host('n1').active.delete('web');
      expect(world.run(3000, () => world.where('web').length === 1)).toBe(true);
      expect(world.where('web')).toEqual(['n1']);
    },
  );

  test.each(['n1', 'n2'])(
    'the services of a node that dies are recovered immediately, whether or not it is the leader (%s)',
    (dies) => {
      const world = returning(SERVICES, { web: dies, other: 'n2' });
      expect(world.leader()?.name).toBe('n1');
      world.kill(dies, true);
      expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
      expect(world.where('web')).toEqual([dies === 'n1' ? 'n2' : 'n1']);
    },
  );

  test('a service that prefers that node does not move until the probes finish', () => {
    const world = returning(['other'], { web: 'n3', other: 'n2' });
    world.run(20_000);
    expect(world.where('web')).toHaveLength(1);
    expect(world.where('web')).not.toEqual(['n3']);
    expect(world.run(15_000, () => world.where('web').join() === 'n3')).toBe(true);
  });

  test('a newly configured resource waits, because it may have been started manually on that node', () => {
    const world = returning(['new']);
    world.host('n3').active.add('new');
    const resources = [...SERVICES, 'new'].map(primitive);
    world.configure('n1', { resources: [...resources, fenceDevice()], constraints: [] });
    world.run(40_000);
    expect(world.where('new')).toEqual(['n3']);
    expect(world.trail.filter((line) => line.endsWith('new'))).toEqual([]);
  });
});

test('a returning node whose report is missing does not delay recovery on other nodes', () => {
  const world = returning([]);
  world.kill('n3', true);
  world.run(3000);
  let wasDropped = false;
  world.decode = (to, envelope) => {
    const parts = envelope.parts.filter((part) => {
      const isFullReport = part.kind === 'report' && part.full && to.name === 'n1';
      wasDropped ||= isFullReport;
      return !isFullReport;
    });
    return { ...envelope, parts };
  };
  world.boot('n3');
  expect(world.run(10_000, () => wasDropped)).toBe(true);
  world.host('n1').active.delete('web');
  expect(world.run(8000, () => world.where('web').length === 1)).toBe(true);
});

describe('an initial probe that times out', () => {
  function hanging(): InMemoryWorld {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const group = {
      kind: 'group',
      id: 'shop',
      members: ['ip', 'web'].map(primitive),
      meta: [],
      params: [],
    } as Partial<Group>;
    const order: Constraint = { kind: 'order', id: 'o', first: 'shop', then: 'other', sets: [] };
    const resources = [group as Group, primitive('other'), fenceDevice()];
    world.configure('n1', { resources, constraints: [prefers('shop', 'n1'), prefers('other', 'n2'), order] });
    world.run(5000);
    world.kill('n3', true);
    world.run(5000);
    world.trail.length = 0;
    world.late.add('n3 monitor ip');
    world.boot('n3');
    world.run(20_000);
    return world;
  }

  test('does not stop the resource on other nodes, and is retried', () => {
    const world = hanging();
    let again = 0;
    world.onRun = (host, { operation, resource }) => {
      if (host === 'n3' && operation === 'monitor' && resource === 'ip') again++;
    };
    world.late.add('n3 monitor ip');
    world.run(60_000);
    expect(again).toBe(1);
    world.run(300_000);
    expect(again).toBe(2);
    expect(world.trail).toEqual([]);
  });

  test('leads to the stop of a manually started instance once a retry finds it', () => {
    const world = hanging();
    world.host('n3').active.add('ip');
    world.run(90_000);
    expect(world.where('ip')).toEqual(['n1']);
    expect(world.trail.some((line) => line.endsWith('n3 stop ip'))).toBe(true);
  });
});
