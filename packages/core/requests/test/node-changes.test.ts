import { bootCluster, fenceDevice, InMemoryWorld, joinNode, primitive } from '@holdfast/in-memory-cluster';
import type { ApiResponse } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import type { Leadership } from '../../node/src/leader/leadership.ts';
import type { NodeContext } from '../../node/src/node-context.ts';
import { NodeChanges } from '../src/node-changes.ts';

const NAMES = ['n1', 'n2', 'n3', 'n4'];

function withWebOnN4(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', {
    resources: [primitive('web'), fenceDevice()],
    constraints: [
      { kind: 'location', id: 'there', resource: 'web', node: 'n4', score: '100', sets: [], rules: [] },
    ],
  });
  expect(world.run(5000, () => world.where('web').join() === 'n4')).toBe(true);
  world.run(1000);
  return world;
}

function remove(world: InMemoryWorld, node: string): ApiResponse | undefined {
  const request = world.request('n1', { kind: 'removeMember', node, origin: 'ann' });
  world.run(3000, () => world.answers.has(request));
  return world.answers.get(request);
}

function votersOf(world: InMemoryWorld): readonly string[] | undefined {
  return world.leader()?.node?.inspect().voters;
}

describe('a node that is removed', () => {
  test('leaves the cluster first, and then disappears from the voter list and the status', () => {
    const world = withWebOnN4();
    expect(remove(world, 'n4')).toEqual({ ok: true, value: { state: 'leaving' } });
    expect(world.run(5000, () => world.host('n4').node === null)).toBe(true);
    expect(remove(world, 'n4')).toEqual({ ok: true, value: { state: 'removed' } });
    world.run(2000);
    expect(votersOf(world)).toEqual(['n1', 'n2', 'n3']);
    const nodes = world
      .leader()
      ?.node?.status()
      ?.nodes.map(({ name }) => name);
    expect(nodes).toEqual(['n1', 'n2', 'n3']);
    expect(world.where('web')).toHaveLength(1);
    expect(world.fenceRuns).toEqual([]);
  });

  test('inherits neither the old vote nor the old log position if it rejoins immediately', () => {
    const world = withWebOnN4();
    remove(world, 'n4');
    expect(world.run(5000, () => world.host('n4').node === null)).toBe(true);
    world.run(1000);
    // Stopping the cluster freezes the voter list, so the old entry is still in it when the new node joins.
    for (const name of NAMES) world.slow.set(`${name} stop web`, 8000);
    world.request('n1', { kind: 'stopAll', origin: 'ann' });
    expect(remove(world, 'n4')).toEqual({ ok: true, value: { state: 'removed' } });
    joinNode(world, 'n1', 'n4', NAMES, 'peer-n4-new');
    world.run(2000);
    const actions = world
      .leader()
      ?.node?.audits()
      .map(({ action }) => action);
    expect(actions).toBeDefined();
    expect(actions).not.toContain('outdated-store');
  });

  test('remains a member until it is confirmed to be off', () => {
    const world = withWebOnN4();
    world.fenceWorks = false;
    world.kill('n4', false);
    world.run(5000);
    const refused = remove(world, 'n4');
    expect(refused?.ok === false && refused.error.code).toBe('MEMBER_STAYS');
    world.fenceWorks = true;
    world.request('n1', { kind: 'confirmFenced', node: 'n4', operator: 'ann', reason: 'seen' });
    world.run(2000);
    expect(remove(world, 'n4')).toEqual({ ok: true, value: { state: 'removed' } });
  });

  test('is not reported as removed if it returns before the removal is committed', () => {
    const members = new Map([['n4', { status: 'left', incarnation: 1 }]]);
    const replica = {
      state: { featureLevel: 2, members, removed: { names: [] }, mayBeInUse: () => false },
      propose: (_: unknown, done: (outcomes: unknown) => void) => done([{ ok: true, value: 'void' }]),
    };
    const changes = new NodeChanges({ replica } as unknown as NodeContext);
    const answers: ApiResponse[] = [];
    const request = { kind: 'removeMember', node: 'n4', origin: 'ann' } as const;
    changes.handle({} as Leadership, request, { atMs: 0 }, (answer) => answers.push(answer));
    expect(answers).toMatchObject([{ ok: false, error: { code: 'MEMBER_STAYS' } }]);
  });

  test('makes the next node of the same name start with a higher incarnation', () => {
    const world = withWebOnN4();
    remove(world, 'n4');
    world.run(5000, () => world.host('n4').node === null);
    remove(world, 'n4');
    world.run(2000);
    joinNode(world, 'n1', 'n4', NAMES, 'peer-new');
    // The new node learns the last incarnation used under its name, exits and is restarted.
    expect(world.run(5000, () => world.host('n4').node === null)).toBe(true);
    world.boot('n4', 'peer-new');
    expect(world.run(10_000, () => world.host('n4').node?.inspect().authority === true)).toBe(true);
    expect(world.host('n4').node?.inspect().incarnation).toBeGreaterThan(1);
  });
});

test("a node's new address is propagated to all other nodes", () => {
  const world = withWebOnN4();
  const addresses = ['10.0.0.9:7420'];
  const request = world.request('n1', { kind: 'memberAddresses', node: 'n4', addresses, origin: 'ann' });
  world.run(2000, () => world.answers.has(request));
  world.run(1000);
  for (const name of ['n1', 'n2', 'n3'])
    expect(world.host(name).peers.find((peer) => peer.name === 'n4')?.addresses).toEqual(addresses);
});
