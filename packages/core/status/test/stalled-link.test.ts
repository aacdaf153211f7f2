import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { livenessPartsOf, type PeerMessage, warningsOf } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const RESOURCES = [fenceDevice(), primitive('web')];

function start(names: readonly string[]) {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.configure('n1', { resources: RESOURCES });
  world.run(9000);
  const leader = world.leader()!.name;
  const stalls = () =>
    warningsOf(world.host(leader).node!.status()!).filter(({ code }) => /^(DISK|LINK)_STALLED/.test(code));
  const follower = names.find((name) => name !== leader)!;
  return { world, leader, follower, stalls };
}

test.each([
  [['n1', 'n2', 'n3'], 'to'],
  [['n1', 'n2', 'n3'], 'from'],
  [['n1', 'n2'], 'to'],
  [['n1', 'n2'], 'from'],
])('among %j, a stuck stream %s a follower is blamed on the MTU and costs no node', (names, direction) => {
  const { world, leader, follower, stalls } = start(names);
  world[direction === 'to' ? 'decode' : 'encode'] = ({ name }, envelope) =>
    name === follower ? (livenessPartsOf(envelope) ?? { ...envelope, parts: [] }) : envelope;
  world.configure(leader, { resources: [...RESOURCES, primitive('late')] });
  world.run(30_000);
  expect(stalls()).toMatchObject([
    { code: 'LINK_STALLED', nodes: [follower], text: expect.stringContaining('MTU') },
  ]);
  world.encode = world.decode = (_host, envelope) => envelope;
  expect(world.run(4000, () => stalls().length === 0 && world.where('late').length === 1)).toBe(true);
  expect([world.fenceRuns, world.leader()?.name]).toEqual([[], leader]);
});

test('the resources of a node whose reports are stuck are not shown as running', () => {
  const { world, leader } = start(['n1', 'n2', 'n3']);
  const [node] = world.where('web');
  expect(node).not.toBe(leader);
  world.encode = ({ name }, envelope) =>
    name === node ? (livenessPartsOf(envelope) ?? { ...envelope, parts: [] }) : envelope;
  world.host(node!).active.delete('web');
  world.run(20_000);
  const { resources } = world.host(leader).node!.status()!;
  expect(resources.find(({ id }) => id === 'web')?.role).toBe('Unknown');
});

test('a follower that gets heartbeats but no status names the MTU itself', () => {
  const { world, follower } = start(['n1', 'n2']);
  const { node } = world.host(follower);
  const step = node!.step.bind(node);
  node!.step = (input) => (input.kind === 'gossip' ? [] : step(input));
  const texts = () =>
    warningsOf(node!.status()!).flatMap(({ code, text }) => (code === 'LINK_STALLED' ? text : []));
  world.run(8000);
  expect(texts()).toEqual([]);
  world.run(10_000);
  expect(texts()).toEqual([expect.stringContaining('MTU')]);
});

test('a follower whose reports do not arrive is named, although it stores every entry', () => {
  const { world, leader, follower, stalls } = start(['n1', 'n2', 'n3']);
  const passes = ({ kind }: PeerMessage) => kind !== 'report';
  world.encode = ({ name }, envelope) =>
    name === follower ? { ...envelope, parts: envelope.parts.filter(passes) } : envelope;
  world.configure(leader, { resources: [...RESOURCES, primitive('late')] });
  world.run(8000);
  expect(stalls()).toMatchObject([{ code: 'LINK_STALLED', nodes: [follower] }]);
  world.encode = (_host, envelope) => envelope;
  expect(world.run(4000, () => stalls().length === 0 && world.where('late').length === 1)).toBe(true);
  expect(world.fenceRuns).toEqual([]);
});
