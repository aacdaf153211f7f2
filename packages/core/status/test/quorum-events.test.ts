import { bootCluster, fenceDevice, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(): { world: InMemoryWorld; leader: string; followers: string[] } {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice()] });
  world.run(3000);
  const leader = world.leader()?.name ?? '';
  return { world, leader, followers: NAMES.filter((name) => name !== leader) };
}

/** Returns the messages of the nodes' events whose names match. */
function logged(world: InMemoryWorld, names: readonly string[], event: RegExp): string[] {
  return names
    .flatMap((name) => world.host(name).logs)
    .map((line) => line.split(' '))
    .filter(([, , name = '']) => event.test(name))
    .map((words) => words.slice(3).join(' '));
}

const LOSSES = /^(quorum|leader)-lost$/;

test('the last node logs the loss of the leader and of quorum once, and then the return of quorum', () => {
  const { world, leader, followers } = running();
  const [other = '', last = ''] = followers;
  for (const name of [leader, other]) world.kill(name, true);
  world.run(10_000);
  expect(logged(world, [last], /^leader-lost$/)).toEqual([`the leader ${leader} was lost`]);
  expect(logged(world, [last], /^quorum-lost$/)).toEqual([
    `${last} lost quorum: no contact with ${NAMES.filter((name) => name !== last).join(', ')}`,
  ]);
  expect(logged(world, [last], /^quorum-reached$/)).toHaveLength(1);
  for (const name of [leader, other]) world.boot(name);
  expect(world.run(30_000, () => logged(world, [last], /^quorum-reached$/).length === 2)).toBe(true);
});

test('a loss of quorum is logged although the last node, which seems isolated, still only suspects the others', () => {
  const { world, leader, followers } = running();
  const [other = '', last = ''] = followers;
  for (const name of [leader, other]) world.kill(name, true);
  world.run(3000);
  expect(logged(world, [last], /^peer-lost$/)).toEqual([]);
  expect(logged(world, [last], /^quorum-lost$/)).toHaveLength(1);
});

test('the loss of the leader alone is no loss of quorum', () => {
  const { world, leader, followers } = running();
  world.kill(leader, true);
  world.run(5000);
  expect(new Set(logged(world, followers, LOSSES))).toEqual(new Set([`the leader ${leader} was lost`]));
});

test('a start and a stop of the whole cluster log no loss', () => {
  const { world } = running();
  world.request('n1', { kind: 'stopAll', origin: 'test' });
  expect(world.run(20_000, () => NAMES.every((name) => world.host(name).node === null))).toBe(true);
  expect(logged(world, NAMES, LOSSES)).toEqual([]);
});

test('a leader that shuts down cleanly is not logged as lost', () => {
  const { world, leader } = running();
  world.feed(world.host(leader), { kind: 'shutdown', timeoutMs: 10_000 });
  expect(world.run(20_000, () => world.host(leader).node === null)).toBe(true);
  world.run(5000);
  expect(logged(world, NAMES, LOSSES)).toEqual([]);
});
