import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { NodeInput } from '@holdfast/node';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];

function start(names = NAMES, world = new InMemoryWorld()): InMemoryWorld {
  bootCluster(world, names);
  world.configure('n1', { resources: [fenceDevice(), primitive('a')] });
  world.run(8000);
  expect(world.leader()?.name).toBe('n1');
  return world;
}

/** Returns the list to which a node's gossip is added from now on. It is lost while `isLost` returns true. */
function gossipOf(world: InMemoryWorld, name: string, isLost = () => false): unknown[] {
  const node = world.host(name).node!;
  const step = node.step.bind(node);
  const payloads: unknown[] = [];
  node.step = (input: NodeInput) => {
    if (input.kind !== 'gossip') return step(input);
    payloads.push(input.payload);
    return isLost() ? [] : step(input);
  };
  return payloads;
}

function shownAt(world: InMemoryWorld, name: string): Partial<StatusReport> {
  const { appliedIndex, resources, failures, warnings, fencing, forecast } = world.host(name).node!.status()!;
  return { appliedIndex, resources, failures, warnings, fencing, ...(forecast && { forecast }) };
}

const namesNodes = (payload: unknown) => JSON.stringify(payload).includes('peer-n2');

test.each([
  { names: NAMES, isGossiped: false },
  { names: NAMES.slice(0, 3), isGossiped: true },
])('a node that missed a change shows its old status as old, and then gets a whole one (%j)', (each) => {
  const world = start(each.names);
  let isLost = true;
  gossipOf(world, 'n3', () => isLost);
  const ofBystander = gossipOf(world, 'n2');
  const before = shownAt(world, 'n3');
  world.configure('n1', { resources: [fenceDevice(), primitive('a'), primitive('b')] });
  world.run(3000);
  expect(shownAt(world, 'n2')).toEqual(shownAt(world, 'n1'));
  isLost = false;
  world.decode = (_to, envelope) => ({
    ...envelope,
    parts: envelope.parts.filter(({ kind }) => kind !== 'statusAsk'),
  });
  world.run(6000);
  expect(shownAt(world, 'n3')).toEqual(before);
  expect(world.host('n3').node?.status()?.ageMs).toBeGreaterThanOrEqual(9000);
  expect(ofBystander.some(namesNodes)).toBe(false);
  world.decode = (_to, envelope) => envelope;
  world.run(5500);
  expect(shownAt(world, 'n3')).toEqual(shownAt(world, 'n1'));
  expect(ofBystander.some(namesNodes)).toBe(each.isGossiped);
});

test('all nodes show the status of the leader after a restart, and after the loss of the leader', () => {
  const world = start();
  world.kill('n3', true);
  world.boot('n3');
  world.run(4000);
  expect(shownAt(world, 'n3')).toEqual(shownAt(world, 'n1'));
  world.kill('n1', true);
  world.run(10_000);
  for (const name of NAMES.slice(1))
    expect(shownAt(world, name)).toEqual(shownAt(world, world.leader()!.name));
});

test('without a majority, the status shows which survivor has the longer log', () => {
  const world = start();
  world.decode = (to, envelope) => ({
    ...envelope,
    parts: envelope.parts.filter(({ kind }) => to.name !== 'n5' || kind !== 'consensus'),
  });
  world.configure('n1', { resources: [fenceDevice(), primitive('a'), primitive('b')] });
  world.run(400);
  for (const name of NAMES.slice(0, 3)) world.kill(name, true);
  world.run(10_000);
  const [current, behind] = ['n4', 'n5'].map((name) => world.host(name).node?.status()?.lastLogEntry?.index);
  expect(current).toBeGreaterThan(behind ?? Number.NaN);
});
