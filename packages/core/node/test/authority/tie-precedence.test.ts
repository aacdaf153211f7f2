// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

interface Setting {
  readonly resources?: readonly Primitive[];
  readonly options?: Record<string, string>;
}

function running({ resources = [primitive('web')], options = {} }: Setting = {}): InMemoryWorld {
  const world = new InMemoryWorld();
  world.rebootMs = 3000;
  bootCluster(world, ['n1', 'n2']);
  const sticky = { id: 'stick', rules: [], pairs: [{ id: 's', name: 'resource-stickiness', value: '100' }] };
  const pairs = Object.entries(options).map(([name, value]) => ({ id: `o-${name}`, name, value }));
  const block: AttributeBlock = { id: 'cib-bootstrap-options', rules: [], pairs };
  world.configure('n1', {
    resources: [fenceDevice(), ...resources],
    options: [block],
    resourceDefaults: [sticky],
  });
  world.run(5000, () => resources.every(({ id }) => world.where(id).length === 1));
  world.run(4000);
  return world;
}

function other(name: string): string {
  return name === 'n1' ? 'n2' : 'n1';
}

function withPriority(id: string, value: string): Primitive {
  const pairs = [{ id: `${id}-p`, name: 'priority', value }];
  return { ...primitive(id), meta: [{ id: `${id}-m`, rules: [], pairs }] };
}

function boots(world: InMemoryWorld): Record<string, number> {
  return Object.fromEntries([...world.hosts.values()].map(({ name, boots: count }) => [name, count]));
}

describe('rule 14: a cut link gets only one of two nodes fenced', () => {
  test.each([100, 1500, 5000, 20_000])(
    'with a fence device that takes %i ms and has never been used',
    (power) => {
      for (const leads of [true, false]) {
        const world = running();
        const [runner = ''] = world.where('web');
        // Test both cases: the service runs on the leader, and it runs on the follower.
        if ((world.leader()?.name === runner) !== leads) {
          const leader = world.leader()?.name ?? '';
          world.kill(leader, false);
          world.boot(leader);
          world.run(10_000);
          expect(world.leader()?.name).not.toBe(leader);
        }
        world.fenceMs = { power, answer: 0 };
        const before = boots(world);
        const from = world.trail.length;
        world.cut('n1', 'n2');
        world.run(60_000, () => boots(world)[other(runner)] !== before[other(runner)]);
        world.run(2000);
        world.cuts.clear();
        world.run(40_000);
        expect(boots(world)[runner]).toBe(before[runner]);
        expect(boots(world)[other(runner)]).toBe((before[other(runner)] ?? 0) + 1);
        expect(world.where('web')).toEqual([runner]);
        expect(world.trail.slice(from)).toEqual([]);
      }
    },
  );

  test('the survivor does not wait for a peer that is off', () => {
    const world = running();
    const [runner = ''] = world.where('web');
    world.kill(runner, true);
    world.run(60_000, () => world.where('web').length === 1);
    world.boot(runner);
    world.run(20_000);
    const [second = ''] = world.where('web');
    world.kill(second, true);
    const sinceMs = world.nowMs;
    expect(world.run(60_000, () => world.where('web').length === 1)).toBe(true);
    expect(world.nowMs - sinceMs).toBeLessThan(5000);
  });

  test('the node with the higher total priority wins, not the one with more services', () => {
    const resources = [withPriority('db', '10'), withPriority('a', '2'), withPriority('b', '2')];
    const world = running({ resources });
    const [important = ''] = world.where('db');
    world.cut('n1', 'n2');
    world.run(60_000, () => world.host(other(important)).boots > 1);
    expect(world.host(important).boots).toBe(1);
  });

  test('the node with less to lose waits for the configured priority-fencing-delay', () => {
    const world = running({ options: { 'priority-fencing-delay': '400s' } });
    const [runner = ''] = world.where('web');
    world.kill(runner, false);
    world.run(399_000);
    expect(world.where('web')).toEqual([runner]);
    expect(world.run(5000, () => world.where('web')[0] === other(runner))).toBe(true);
  });

  test('the node that reaches its clients wins, even if the other one runs the service', () => {
    const world = running({ resources: [primitive('web'), { ...primitive('reach'), type: 'ping' }] });
    const [runner = ''] = world.where('web');
    const cutOff = { node: runner, name: 'pingd', value: '0', lifetime: 'reboot', origin: 'agent' } as const;
    world.request(runner, { kind: 'attribute', ...cutOff });
    world.run(2000);
    world.cut('n1', 'n2');
    world.run(90_000, () => world.host(runner).boots > 1);
    expect(boots(world)).toEqual({ [runner]: 2, [other(runner)]: 1 });
    expect(world.run(10_000, () => world.where('web')[0] === other(runner))).toBe(true);
  });

  test('a fenced node that reboots while the link is still cut does not fence its peer', () => {
    const world = running();
    const [runner = ''] = world.where('web');
    world.cut('n1', 'n2');
    world.run(120_000);
    expect(world.host(runner).boots).toBe(1);
    expect(world.host(other(runner)).boots).toBe(2);
    world.cuts.clear();
    world.run(20_000);
    expect(world.host(other(runner)).node?.inspect().authority).toBe(true);
    expect(world.where('web')).toEqual([runner]);
  });
});

test('a fencing test against one of two voters reports success and resets the node once', () => {
  for (const asked of ['n1', 'n2']) {
    const world = running();
    const [runner = ''] = world.where('web');
    const idle = other(runner);
    world.fenceMs = { power: 1000, answer: 0 };
    const request = world.request(asked, { kind: 'fence', node: idle, action: 'reboot', origin: 'ann' });
    world.run(60_000);
    if (asked === runner) expect(world.answers.get(request)).toMatchObject({ ok: true });
    expect(boots(world)).toEqual({ [runner]: 1, [idle]: 2 });
    expect(world.where('web')).toEqual([runner]);
    expect(world.host(idle).node?.inspect().authority).toBe(true);
    world.run(5000);
    world.kill(runner, true);
    expect(world.run(6000, () => world.where('web')[0] === idle)).toBe(true);
  }
});

describe('a network switch that restarts', () => {
  test('interrupts both the links and the fence device, and no node is fenced when it returns', () => {
    for (const linkDelayMs of [0, 500, 1500]) {
      const world = running();
      const before = boots(world);
      const from = world.trail.length;
      world.fenceWorks = false;
      world.cut('n1', 'n2');
      world.run(12_000);
      world.fenceWorks = true;
      world.run(linkDelayMs);
      world.cuts.clear();
      world.run(90_000);
      expect(boots(world)).toEqual(before);
      expect(world.trail.slice(from)).toEqual([]);
      expect(world.leader()).toBeDefined();
    }
  });
});

describe("rule 9: an operator's fencing confirmation", () => {
  test.each([true, false])(
    'lets the survivor take over, and the other node can rejoin (fence device: %s)',
    (has) => {
      const world = running(has ? {} : { options: { 'fencing-enabled': 'false' } });
      world.fenceWorks = false;
      const [runner = ''] = world.where('web');
      const survivor = other(runner);
      world.kill(runner, true);
      world.run(30_000);
      expect(world.where('web')).toEqual([]);
      const confirmation = {
        kind: 'confirmFenced',
        node: runner,
        operator: 'ann',
        reason: 'no light',
      } as const;
      const request = world.request(survivor, confirmation);
      expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
      expect(world.answers.get(request)?.ok).toBe(true);
      world.boot(runner);
      expect(world.run(20_000, () => world.host(runner).node?.inspect().authority === true)).toBe(true);
      expect(world.run(20_000, () => world.host(runner).node?.inspect().voters.length === 2)).toBe(true);
      expect(world.where('web')).toEqual([survivor]);
    },
  );

  test('is refused on a node that may lack changes that its peer committed alone', () => {
    const world = running();
    world.kill('n1', true);
    world.run(60_000, () => world.where('web')[0] === 'n2');
    world.kill('n2', true);
    world.boot('n1');
    world.run(10_000);
    const request = world.request('n1', {
      kind: 'confirmFenced',
      node: 'n2',
      operator: 'ann',
      reason: 'off',
    });
    world.run(1000);
    expect(world.answers.get(request)).toMatchObject({ ok: false, error: { code: 'GO_ON_REFUSED' } });
    expect(world.where('web')).toEqual([]);
  });
});
