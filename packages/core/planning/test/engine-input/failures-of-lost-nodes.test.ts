import { clusterWith, serviceOn } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

test('the status omits the failures of a fenced node, because no cleanup could clear them', () => {
  const world = clusterWith(3, 'property fencing-enabled=false', serviceOn('db', 'n3'));
  const failures = () =>
    world
      .leader()
      ?.node?.status()
      ?.failures.map(({ node }) => node);
  const stateOfN3 = () =>
    world
      .leader()
      ?.node?.status()
      ?.nodes.find(({ name }) => name === 'n3')?.state;
  world.host('n3').active.delete('db');
  world.run(3000);
  expect(failures()).toEqual(['n3']);
  world.isolate('n3');
  expect(world.run(10_000, () => stateOfN3() === 'unclean')).toBe(true);
  // A new leader gets a full report from the node, which does not know yet that it was declared lost.
  const leader = world.leader()?.name ?? '';
  world.kill(leader, false);
  world.boot(leader);
  world.cuts.clear();
  expect(world.run(10_000, () => failures()?.length === 1)).toBe(true);
  world.kill('n3', true);
  world.run(8000);
  world.request('n1', { kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'seen' });
  world.run(2000);
  expect([stateOfN3(), failures()]).toEqual(['fenced', []]);
});
