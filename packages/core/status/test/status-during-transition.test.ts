// @module-tag system

import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const COUNT = 250;

test("the status of a large cluster follows the nodes' reports during a long transition", () => {
  const world = new InMemoryWorld();
  const names = ['n1', 'n2', 'n3'];
  bootCluster(world, names);
  const leader = world.leader()?.name ?? '';
  for (const name of names) world.slow.set(`${name} start slow`, 15_000);
  const resources = ['slow', ...Array.from({ length: COUNT }, (_, at) => `r${at}`)].map(primitive);
  const pairs = [{ id: 'f', name: 'fencing-enabled', value: 'false' }];
  world.configure(leader, { resources, options: [{ id: 'o', rules: [], pairs }] });
  const reported = () =>
    new Map(
      world
        .host(leader)
        .node?.status()
        ?.resources.map(({ id, nodes }) => [id, nodes.join()]),
    );
  const placeOf = (id: string) => world.where(id).join();
  const differing = () => [...reported()].filter(([id, nodes]) => id !== 'slow' && nodes !== placeOf(id));
  // Read the status repeatedly, so that each one is built incrementally from the previous one.
  for (let polls = 0; polls < 40; polls++) {
    world.run(100);
    reported();
  }
  world.run(2000);
  expect(placeOf('slow')).toBe('');
  expect([reported().size, differing()]).toEqual([COUNT + 1, []]);
  const victim = names.find((name) => name !== leader) ?? '';
  const onVictim = [...reported()].filter(([, nodes]) => nodes === victim).map(([id]) => id);
  expect(onVictim.length).toBeGreaterThan(10);
  world.kill(victim, true);
  world.run(3000);
  // Without fencing, the resources may still be running on the lost node, so they are blocked.
  const states = world.host(leader).node?.status()?.resources ?? [];
  const blocked = states.filter(({ blocked }) => blocked).map(({ id }) => id);
  expect(blocked).toEqual(expect.arrayContaining(onVictim));
}, 60_000);
