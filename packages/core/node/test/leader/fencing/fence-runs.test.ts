// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function cluster(names = NAMES, options: Record<string, string> = {}): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  const pairs = Object.entries({ 'fencing-enabled': 'true', ...options }).map(([name, value]) => ({
    name,
    value,
  }));
  const resources: Primitive[] = [fenceDevice(), primitive('web')];
  world.configure('n1', { resources, options: [{ id: 'o', rules: [], pairs }] });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(2000);
  return world;
}

/** Returns the fence agent runs as `executor action target`, without timestamps. */
const runs = (world: InMemoryWorld) => world.fenceRuns.map((line) => line.replace(/^\S+ /, ''));

describe('fencing', () => {
  test('is executed by a follower if only that node reaches the device', () => {
    const world = cluster();
    const leader = world.leader()?.name ?? '';
    const [target = '', other = ''] = NAMES.filter((name) => name !== leader);
    world.fenceReach = new Set([other]);
    world.kill(target, true);
    const { boots } = world.host(target);
    expect(world.run(4000, () => world.host(target).boots > boots)).toBe(true);
    expect(runs(world).at(-1)).toBe(`${other} reboot ${target}`);
  });

  test('continues on another node when the node that ran the fence agent is lost', () => {
    const world = cluster(['n1', 'n2', 'n3', 'n4', 'n5']);
    const leader = world.leader()?.name ?? '';
    const [target = '', first = '', second = ''] = ['n1', 'n2', 'n3', 'n4', 'n5'].filter(
      (name) => name !== leader,
    );
    world.fenceReach = new Set([first]);
    world.fenceMs = { power: 30_000, answer: 0 };
    world.kill(target, true);
    const { boots } = world.host(target);
    expect(world.run(5000, () => runs(world).includes(`${first} reboot ${target}`))).toBe(true);
    world.fenceReach = new Set([second]);
    world.fenceMs = { power: 20, answer: 0 };
    world.kill(first, true);
    expect(world.run(5000, () => world.host(target).boots > boots)).toBe(true);
    expect(runs(world)).toContain(`${second} reboot ${target}`);
  });

  test('is retried only at the recheck interval after its maximum attempts, despite configuration changes', () => {
    const world = cluster(NAMES, { 'cluster-recheck-interval': '120s', 'fencing-max-attempts': '3' });
    const leader = world.leader()?.name ?? '';
    const target = NAMES.find((name) => name !== leader && world.where('web')[0] !== name) ?? '';
    world.fenceWorks = false;
    world.kill(target, true);
    world.run(20_000);
    const before = world.fenceRuns.length;
    for (let change = 0; change < 10; change++) {
      const pairs = [{ name: 'batch-limit', value: String(change) }];
      world.configure(leader, { options: [{ id: `p${change}`, rules: [], pairs }] });
      world.run(500);
    }
    world.run(60_000);
    expect(world.fenceRuns.length).toBe(before);
    world.fenceWorks = true;
    const { boots } = world.host(target);
    expect(world.run(60_000, () => world.host(target).boots > boots)).toBe(true);
  });

  // Regression test: one network switch carried both the cluster links and the fence device, and it restarted.
  test.each([
    [12_000, 0],
    [13_300, 0],
    [14_700, 0],
    [6200, 3000],
    [8000, 3000],
    [12_000, 3000],
  ])(
    'spares a node after an outage of %i ms if its links return %i ms after the device',
    (outageMs, laterMs) => {
      const world = cluster();
      const leader = world.leader()?.name ?? '';
      const target = NAMES.find((name) => name !== leader && world.where('web')[0] !== name) ?? '';
      const { boots } = world.host(target);
      const isBack = () => world.host(target).node?.inspect().authority === true;
      for (const _again of [1, 2]) {
        world.fenceWorks = false;
        world.isolate(target);
        world.run(outageMs);
        expect(runs(world)).toContain(`${leader} reboot ${target}`);
        world.fenceWorks = true;
        world.run(laterMs);
        world.cuts.clear();
        expect(world.run(20_000, isBack)).toBe(true);
        expect(world.host(target).boots).toBe(boots);
        world.run(3000);
      }
    },
  );

  // Regression test: the incarnation being fenced was admitted at once, then lost, then fenced again.
  test('is not repeated for a node that comes back while it is in progress', () => {
    const world = cluster();
    const leader = world.leader()?.name ?? '';
    const target = NAMES.find((name) => name !== leader && world.where('web')[0] !== name) ?? '';
    world.fenceWorks = false;
    world.kill(target, true);
    world.run(5000);
    world.fenceWorks = true;
    world.fenceMs = { power: 1000, answer: 0 };
    world.rebootMs = 1500;
    const before = world.fenceRuns.length;
    expect(world.run(60_000, () => world.fenceRuns.length > before)).toBe(true);
    world.boot(target);
    const isBack = () => world.host(target).node?.inspect().authority === true;
    world.run(1500);
    expect(world.run(20_000, isBack)).toBe(true);
    world.run(5000);
    expect(world.fenceRuns.length).toBe(before + 1);
  });

  test('of a leader is executed once, by the next leader', () => {
    const world = cluster();
    const leader = world.leader()?.name ?? '';
    const { boots } = world.host(leader);
    const move = (to: string) => ({
      kind: 'location' as const,
      id: 'on',
      resource: 'web',
      node: to,
      score: 'INFINITY',
      sets: [],
      rules: [],
    });
    world.configure(leader, { constraints: [move(leader)] });
    expect(world.run(5000, () => world.where('web').join() === leader)).toBe(true);
    world.rebootMs = 5000;
    world.faults.set(`${leader} stop web`, 1);
    const other = NAMES.find((name) => name !== leader) ?? '';
    world.configure(leader, { constraints: [move(other)] });
    expect(world.run(8000, () => world.where('web').join() === other)).toBe(true);
    world.run(10_000);
    expect(world.host(leader).boots).toBe(boots + 1);
    expect(world.fenceRuns).toHaveLength(1);
  });

  test('started by an earlier leader is awaited by the next one, which records the confirmation', () => {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const world = cluster(names);
    const leader = world.leader()?.name ?? '';
    const [target = '', runner = ''] = names.filter((name) => name !== leader);
    world.fenceReach = new Set([runner]);
    world.fenceMs = { power: 5000, answer: 1000 };
    world.kill(target, true);
    const { boots } = world.host(target);
    expect(world.run(5000, () => runs(world).includes(`${runner} reboot ${target}`))).toBe(true);
    world.kill(leader, true);
    world.run(15_000);
    expect(world.host(target).boots).toBe(boots + 1);
    expect(runs(world).filter((run) => run === `${runner} reboot ${target}`)).toHaveLength(1);
    expect(
      world
        .host(runner)
        .logs.concat(...names.map((name) => world.host(name).logs))
        .join('\n'),
    ).toContain(`${target} was fenced by power`);
  });

  test('is not ordered again while the confirmation is being committed', () => {
    const world = cluster();
    const leader = world.leader()?.name ?? '';
    const target = NAMES.find((name) => name !== leader) ?? '';
    const { boots } = world.host(target);
    for (const atMs of [0, 10, 20.5]) {
      world.after(atMs, () =>
        world.request(leader, { kind: 'fence', node: target, action: 'reboot', origin: 'a' }),
      );
    }
    world.run(60);
    expect(world.fenceRuns).toHaveLength(1);
    expect(world.host(target).boots).toBe(boots + 1);
  });
});
