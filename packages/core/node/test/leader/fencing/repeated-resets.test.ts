// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

// Regression test: the node was reset every twelve seconds, and its services failed over and back each time.
test.each([
  ['three', ['n1', 'n2', 'n3']],
  ['two', ['n1', 'n2']],
])(
  'in a cluster of %s nodes, one whose network fails every few seconds is not reset indefinitely',
  (_count, names) => {
    const world = new InMemoryWorld();
    world.rebootMs = 5000;
    bootCluster(world, names);
    world.configure('n1', { resources: [fenceDevice(), ...['a', 'b'].map(primitive)] });
    world.run(12_000);
    const good = world.leader()!.name;
    const bad = names.find((name) => name !== good)!;
    const flap = (forMs: number) => {
      for (const endMs = world.nowMs + forMs; world.nowMs < endMs; world.run(10_000)) {
        world.isolate(bad);
        world.run(2000);
        world.cuts.clear();
      }
    };
    flap(300_000);
    const resets = world.fenceRuns.length;
    expect(resets).toBeLessThan(17);
    expect(world.host(good).node!.status()!.warnings.join()).toContain(`${bad} was reset repeatedly`);
    flap(100_000);
    expect(world.fenceRuns).toHaveLength(resets);
    for (const name of ['a', 'b']) expect(world.where(name)).not.toContain(bad);
    world.run(60_000);
    const { nodes, warnings } = world.host(good).node!.status()!;
    expect(nodes.map(({ state }) => state)).toEqual(names.map(() => 'online'));
    expect(warnings.join()).not.toContain('repeatedly');
  },
);

test('nor is a host that needs a minute to boot', () => {
  const world = new InMemoryWorld();
  world.rebootMs = 60_000;
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.configure('n1', { resources: [fenceDevice(), ...['a', 'b', 'c'].map(primitive)] });
  world.run(12_000);
  const good = world.leader()!.name;
  const bad = good === 'n1' ? 'n2' : 'n1';
  for (const endMs = world.nowMs + 1_800_000; world.nowMs < endMs; world.run(10_000)) {
    world.isolate(bad);
    world.run(2000);
    world.cuts.clear();
  }
  expect(world.fenceRuns.length).toBeLessThan(17);
  expect(world.host(good).node!.status()!.warnings.join()).toContain(`${bad} was reset repeatedly`);
});
