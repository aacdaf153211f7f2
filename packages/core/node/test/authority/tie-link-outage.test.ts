// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Primitive } from '@holdfast/model';
import { expect, test } from 'vitest';

function deviceWithDelays(delays: Readonly<Record<string, string>>): Primitive {
  const pairs = Object.entries({ ipport: '1', ...delays }).map(([name, value]) => ({
    id: name,
    name,
    value,
  }));
  return { ...fenceDevice(), params: [{ id: 'power-params', rules: [], pairs }] };
}

/** Returns a cluster with two nodes, one service and a fence device that has been tested on both. */
function running(delays: Readonly<Record<string, string>> = {}): InMemoryWorld {
  const world = new InMemoryWorld();
  world.rebootMs = 3000;
  world.fenceMs = { power: 1000, answer: 0 };
  bootCluster(world, ['n1', 'n2']);
  const stickiness = [{ id: 's', name: 'resource-stickiness', value: '100' }];
  const resourceDefaults = [{ id: 'stick', rules: [], pairs: stickiness }];
  world.configure('n1', { resources: [deviceWithDelays(delays), primitive('web')], resourceDefaults });
  world.run(5000, () => world.where('web').length === 1);
  world.run(4000);
  for (const node of ['n2', 'n1']) {
    world.request(node === 'n1' ? 'n2' : 'n1', { kind: 'fence', node, action: 'reboot', origin: 'ann' });
    world.run(60_000);
  }
  return world;
}

/** Cuts the link for `silenceMs` and returns the number of resets of the active node and of the idle node. */
function resets(world: InMemoryWorld, silenceMs: number): readonly [number, number] {
  const [runner = ''] = world.where('web');
  const [one, other] = [world.host(runner), world.host(runner === 'n1' ? 'n2' : 'n1')];
  const before = [one.boots, other.boots] as const;
  world.cut('n1', 'n2');
  world.run(silenceMs);
  world.cuts.clear();
  world.run(60_000);
  expect(world.where('web')).toEqual([runner]);
  return [one.boots - before[0], other.boots - before[1]];
}

test('a link outage below the detection timeout resets no node, and a longer one resets the idle node', () => {
  const world = running();
  expect(resets(world, 700)).toEqual([0, 0]);
  expect(resets(world, 3000)).toEqual([0, 1]);
  expect(resets(world, 10_000)).toEqual([0, 1]);
});

// Regression test: if the link returned while the fence agent was running, its result was dropped and the node was
// reset repeatedly.
test.each([
  [1000, 1300],
  [3000, 1500],
])(
  'with a fence device that takes %i ms, a link outage of %i ms resets one node once',
  (power, silenceMs) => {
    const world = running();
    world.fenceMs = { power, answer: 0 };
    expect(resets(world, silenceMs)).toEqual([0, 1]);
  },
);

test.each([
  { pcmk_delay_max: '15s' },
  { pcmk_delay_base: '15s' },
  { pcmk_delay_base: 'n1:3s' },
  { pcmk_delay_base: 'n2:3s' },
])('the node that runs the service wins a tie regardless of the fencing delays (%o)', (delays) => {
  const world = running(delays);
  let seed = 7;
  world.random = () => {
    seed = (seed * 48271) % 2147483647;
    return seed / 2147483647;
  };
  for (let round = 0; round < 3; round++) expect(resets(world, 60_000)).toEqual([0, 1]);
});

test.each([[], ['a', 'b', 'c']])(
  'pcmk_delay_base decides a tie if both nodes run services or neither does (%j)',
  (...ids) => {
    for (const [preferred, other] of [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ] as const) {
      const world = new InMemoryWorld();
      bootCluster(world, ['n1', 'n2']);
      world.configure('n1', {
        resources: [deviceWithDelays({ pcmk_delay_base: `${preferred}:3s` }), ...ids.map(primitive)],
      });
      world.run(9000);
      expect(new Set(ids.flatMap((id) => world.where(id))).size).toBe(ids.length === 0 ? 0 : 2);
      world.cut('n1', 'n2');
      world.run(40_000);
      expect([world.host(preferred).boots, world.host(other).boots]).toEqual([1, 2]);
    }
  },
);
