import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { ClusterInformation } from '@holdfast/model';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];

function configured(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  // A node knows its place in line once it has had a heartbeat from the others.
  world.run(500);
  expect(world.prepared).toEqual([]);
  world.configure('n1', { resources: [primitive('web'), fenceDevice()] });
  world.run(3000);
  return world;
}

const preparers = (world: InMemoryWorld) => [...new Set(world.prepared.splice(0).map(({ node }) => node))];

test('only the leader and the node that is next in line warm up the policy engine', () => {
  const world = configured();
  expect(preparers(world)).toEqual(['n1', 'n2']);
  world.run(10_000);
  expect(preparers(world)).toEqual([]);
  world.kill('n1', true);
  world.run(3000);
  expect(world.leader()?.name).toBe('n2');
  expect(preparers(world).sort()).toEqual(['n2', 'n3']);
});

test('the next leader loads a changed configuration once the changes have stopped', () => {
  const world = configured();
  world.prepared.length = 0;
  for (const id of ['a', 'b', 'c']) {
    world.configure('n1', { resources: [primitive(id)] });
    world.run(300);
  }
  world.run(3000);
  expect(world.prepared.map(({ node, input }) => [node, input.configuration.resources.length])).toEqual([
    ['n2', 5],
  ]);
});

test.each(['n1', 'n4'])('the input of the failover after the loss of %s is prepared in advance', (victim) => {
  const world = configured();
  const { policy } = world;
  const computed: ClusterInformation[] = [];
  let prepared: ClusterInformation | undefined;
  world.policy = (input) => {
    if (computed.push(input) === 1) prepared = world.prepared.at(-1)?.input;
    return policy(input);
  };
  world.kill(victim, true);
  world.run(3000);
  expect(computed[0]?.status.nodes.find(({ name }) => name === victim)?.crmd).toBe('offline');
  expect({ ...prepared, header: null }).toEqual({ ...computed[0], header: null });
});
