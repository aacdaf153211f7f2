import { bootCluster, fenceDevice, InMemoryWorld, joinNonVoter } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

/** Returns three voters and three non-voters. */
function cluster(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES.slice(0, 3));
  for (const name of NAMES.slice(3)) joinNonVoter(world, name, NAMES.slice(0, 3));
  world.configure('n1', { resources: [fenceDevice()] });
  world.run(15_000);
  return world;
}

function linked(world: InMemoryWorld, name: string): string {
  return world
    .host(name)
    .peers.flatMap((peer) => (peer.role === 'member' && !peer.contact ? peer.name : []))
    .join();
}

function complaints(world: InMemoryWorld, name: string, about: RegExp): string[] {
  return world
    .host(name)
    .logs.filter((line) => /peer-(suspected|lost|unreachable)|link-down/.test(line) && about.test(line));
}

function vote(world: InMemoryWorld, node: string, voter: boolean): number {
  const request = world.request('n2', { kind: 'memberVote', node, voter, origin: 'ann' });
  world.run(500);
  return request;
}

test('a non-voter that only the leader cannot reach is probed through the voters', () => {
  const world = cluster();
  const helpers = new Set<string>();
  world.decode = (to, envelope) => {
    if (JSON.stringify(envelope).includes('"target":"n6"') && to.name !== 'n1') helpers.add(to.name);
    return envelope;
  };
  world.cut('n1', 'n6');
  world.run(3000);
  expect(complaints(world, 'n1', /n6: peer-(unreachable|lost)/)).toEqual([
    expect.stringContaining('unreachable'),
  ]);
  expect([...helpers].sort()).toEqual(['n2', 'n3']);
});

test('a leader that has just got its vote waits for its links to the non-voters', () => {
  const world = cluster();
  world.cut('n4', 'n6');
  vote(world, 'n4', true);
  for (const name of ['n2', 'n3', 'n1']) vote(world, name, false);
  world.run(8000);
  expect(world.leader()?.name).toBe('n4');
  expect(world.fenceRuns).toEqual([]);
  world.run(15_000);
  expect(world.fenceRuns).toEqual([expect.stringContaining('reboot n6')]);
});

test('a voter that is shut down is still monitored by the non-voters, and none of them is promoted', () => {
  const world = cluster();
  world.request('n3', { kind: 'leave', timeoutMs: 10_000 });
  world.run(5000);
  expect(world.leader()?.node?.inspect().voters).toEqual(['n1', 'n2']);
  expect(linked(world, 'n6')).toBe('n1,n2,n3');
  world.boot('n3');
  world.run(5000);
  expect(world.leader()?.node?.inspect().voters).toEqual(['n1', 'n2', 'n3']);
});

test('a non-voter does not search for other voters while it receives the heartbeats of its own', () => {
  const world = cluster();
  const searched = () => world.host('n6').peers.filter(({ contact }) => contact === 'brief');
  // The voters are too busy to read anything, so there is neither a leader nor two-way contact.
  world.decode = (to, envelope) => (to.name < 'n4' ? { ...envelope, parts: [] } : envelope);
  world.run(30_000);
  expect(searched()).toEqual([]);
  for (const name of NAMES.slice(0, 3)) world.kill(name, false);
  world.run(15_000);
  expect(searched()).not.toEqual([]);
});

test("a non-voter's advice on a forced recovery allows for the non-voters that it cannot see", () => {
  const world = cluster();
  for (const name of NAMES.slice(0, 3)) world.kill(name, false);
  world.run(610_000);
  expect(world.host('n6').node?.status()?.warnings.join()).toContain('stop the daemon on all nodes but one');
});
