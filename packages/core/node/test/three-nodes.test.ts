// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(resources = ['web']): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const change = world.configure('n2', { resources: [fenceDevice(), ...resources.map(primitive)] });
  world.run(5000, () => world.answers.has(change) && resources.every((id) => world.where(id).length === 1));
  return world;
}

describe('a three-node cluster', () => {
  test('elects a leader, admits its nodes, commits a configuration and starts a resource', () => {
    const world = running();
    const voters = NAMES.map((name) => world.host(name).node?.inspect().voters);
    expect(voters).toEqual([NAMES, NAMES, NAMES]);
    expect(world.where('web')).toHaveLength(1);
    const hashes = NAMES.map((name) => world.host(name).node?.inspect().stateHash);
    expect(new Set(hashes).size).toBe(1);
  });

  test('fences a killed node and recovers its resource within 1.5 s', () => {
    const world = running();
    world.run(3000);
    const [victim = ''] = world.where('web');
    const killedMs = world.nowMs;
    world.kill(victim, true);
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    const tookMs = world.nowMs - killedMs;
    expect(tookMs).toBeLessThan(1500);
    expect(world.where('web')).not.toContain(victim);
  });

  test('restarts a resource whose monitor fails', () => {
    const world = running();
    world.run(3000);
    const [where = ''] = world.where('web');
    world.host(where).active.delete('web');
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  });

  test('computes one transition per recheck interval while idle', () => {
    const world = running();
    world.run(5000);
    const { policy } = world;
    let transitions = 0;
    world.policy = (input) => {
      transitions++;
      return policy(input);
    };
    const before = world.steps;
    world.run(31 * 60_000);
    expect(transitions).toBe(2);
    expect(world.steps - before).toBeLessThan(31 * 60 * 100);
  });

  test('does not spin while a new leader cannot commit an entry of its term', () => {
    const world = running();
    world.run(3000);
    world.encode = (_, envelope) => ({
      ...envelope,
      parts: envelope.parts.filter(
        (part) => part.kind !== 'consensus' || (part.body as { readonly type: string }).type !== 'append',
      ),
    });
    world.kill('n1', true);
    expect(world.run(5000, () => world.leader() !== undefined)).toBe(true);
    const limit = world.steps + 10_000;
    world.run(300, () => world.steps > limit);
    // The end of the dampening is a deadline that this leader cannot act on.
    const attribute = { name: 'load', value: '1', lifetime: 'reboot', dampenMs: 500 } as const;
    for (const node of ['n2', 'n3'])
      world.request(node, { kind: 'attribute', node, ...attribute, origin: 'agent' });
    expect(world.run(10_000, () => world.steps > limit)).toBe(false);
  });

  test('admits a returning node with a new incarnation and restores its authority', () => {
    const world = running();
    world.run(1000);
    world.kill('n3', true);
    world.run(3000);
    world.boot('n3');
    expect(world.run(5000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
    expect(world.host('n3').node?.inspect().incarnation).toBe(2);
  });

  test('moves resources away from a node that leaves', () => {
    const world = running();
    world.run(1000);
    for (const name of ['n1', 'n2']) {
      world.feed(world.host(name), { kind: 'shutdown', timeoutMs: 20_000 });
      world.run(20_000, () => world.host(name).node === null);
      expect(world.host(name).exit).toEqual({ clean: true, reason: 'left the cluster' });
      world.run(2000, () => world.where('web').length === 1);
      expect(world.where('web')).not.toContain(name);
    }
    expect(world.where('web')).toEqual(['n3']);
  });
});
