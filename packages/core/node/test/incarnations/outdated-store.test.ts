import { bootCluster, InMemoryWorld, joinNode } from '@holdfast/in-memory-cluster';
import type { StoredEntry } from '@holdfast/ports';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(names = NAMES): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.run(5000);
  return world;
}

interface StoreBackup {
  readonly records: Map<string, unknown>;
  readonly entries: readonly StoredEntry[];
}

function backupOf(world: InMemoryWorld, name: string): StoreBackup {
  const { records, entries } = world.host(name);
  return { records: new Map(structuredClone([...records])), entries: structuredClone(entries) };
}

function restore(world: InMemoryWorld, name: string, { records, entries }: StoreBackup): void {
  const host = world.host(name);
  world.kill(name, false);
  host.records.clear();
  for (const [key, value] of records) host.records.set(key, value);
  host.entries.splice(0, host.entries.length, ...entries);
}

function write(world: InMemoryWorld, name: string, count: number): void {
  for (let at = 0; at < count; at++) {
    world.request(name, {
      kind: 'attribute',
      node: 'n1',
      name: `x${at}`,
      value: '1',
      lifetime: 'forever',
      origin: 'test',
    });
    world.run(300);
  }
}

/** Returns the name of the last follower. */
function follower(world: InMemoryWorld): string {
  const leader = world.leader()?.name;
  return NAMES.filter((name) => name !== leader).at(-1) ?? '';
}

function restart(world: InMemoryWorld, name: string): void {
  world.kill(name, false);
  world.boot(name);
  world.run(10_000, () => world.host(name).node?.inspect().authority === true);
}

const isOutdated = (world: InMemoryWorld, name: string) => () =>
  world.host(name).exit?.reason === 'STORE_OUTDATED';

describe('rule 16: a store rolled back to before what its node has acknowledged', () => {
  test('is detected even if the node starts with an incarnation number that no peer has seen', () => {
    const world = running();
    const name = follower(world);
    const backup = backupOf(world, name);
    write(world, world.leader()?.name ?? '', 5);
    restore(world, name, backup);
    world.boot(name);
    expect(world.run(2000, isOutdated(world, name))).toBe(true);
    expect(world.host(name).logs.join()).toContain('the node had acknowledged log entry');
  });

  test('is detected if the node reuses an incarnation number', () => {
    const world = running();
    const name = follower(world);
    const backup = backupOf(world, name);
    restart(world, name);
    restore(world, name, backup);
    world.boot(name);
    expect(world.run(2000, isOutdated(world, name))).toBe(true);
    expect(world.host(name).logs.join()).toContain('incarnation 2 in the store differs');
  });

  test('is detected even after isolated restarts have raised the incarnation past the lost ones', () => {
    const world = running();
    const name = follower(world);
    const backup = backupOf(world, name);
    restart(world, name);
    restore(world, name, backup);
    world.isolate(name);
    for (let restarts = 0; restarts < 5; restarts++) restart(world, name);
    expect(world.host(name).exit).toBeUndefined();
    world.cuts.clear();
    expect(world.run(2000, isOutdated(world, name))).toBe(true);
  });

  test('is detected by the only remaining peer, even if that peer has restarted in the meantime', () => {
    const world = running();
    const name = follower(world);
    const backup = backupOf(world, name);
    write(world, world.leader()?.name ?? '', 5);
    world.run(3000);
    const [witness = '', other = ''] = NAMES.filter((each) => each !== name);
    world.kill(name, false);
    restart(world, witness);
    world.kill(other, true);
    restore(world, name, backup);
    world.boot(name);
    expect(world.run(2000, isOutdated(world, name))).toBe(true);
  });

  test('is marked as outdated, so that the daemon exits at every later start before sending anything', () => {
    const world = running();
    const name = follower(world);
    const backup = backupOf(world, name);
    write(world, world.leader()?.name ?? '', 5);
    restore(world, name, backup);
    world.boot(name);
    world.run(2000, isOutdated(world, name));
    world.kill(name, true);
    world.isolate(name);
    world.boot(name);
    expect(world.host(name).exit?.reason).toBe('STORE_OUTDATED');
  });

  test('costs the node its vote, and the node can rejoin under the same name', () => {
    const world = running();
    const leader = world.leader()?.name ?? '';
    const name = follower(world);
    const backup = backupOf(world, name);
    write(world, leader, 5);
    restore(world, name, backup);
    world.boot(name);
    world.run(2000, isOutdated(world, name));
    const voters = () => world.host(leader).node?.inspect().voters ?? [];
    expect(world.run(2000, () => !voters().includes(name))).toBe(true);
    expect(world.host(leader).node?.status()?.warnings.join()).toContain(`The store of ${name} is outdated`);
    const confirm = { kind: 'confirmFenced', node: name, operator: 'me', reason: 'it is off' } as const;
    world.run(3000);
    world.request(leader, confirm);
    world.run(1000);
    world.hosts.delete(name);
    joinNode(world, leader, name, NAMES, `peer-${name}-new`);
    world.run(5000, () => world.host(name).exit !== undefined);
    world.boot(name, `peer-${name}-new`);
    expect(world.run(10_000, () => voters().includes(name))).toBe(true);
    expect(world.host(leader).node?.status()?.warnings.join()).not.toContain('is outdated');
  });

  test('is accepted if it still contains everything that was acknowledged', () => {
    const world = running();
    const name = follower(world);
    world.run(5000);
    const backup = backupOf(world, name);
    world.run(5000);
    restore(world, name, backup);
    restart(world, name);
    expect(world.host(name).node?.inspect().authority).toBe(true);
  });

  test('from when its node was the sole voter is detected before the node becomes leader again', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1']);
    joinNode(world, 'n1', 'n2', ['n1', 'n2']);
    const backup = backupOf(world, 'n1');
    const newest = backup.entries.filter(({ kind }) => kind === 'voters').at(-1)?.payload;
    expect(newest).toMatchObject({ members: { voters: [{ name: 'n1' }], learners: ['n2'] } });
    world.run(10_000, () => world.host('n2').node?.inspect().voters.length === 2);
    write(world, 'n1', 5);
    restore(world, 'n1', backup);
    world.boot('n1');
    let led = false;
    const noticed = world.run(3000, () => {
      led ||= world.host('n1').node?.inspect().role === 'leader';
      return isOutdated(world, 'n1')();
    });
    expect([noticed, led]).toEqual([true, false]);
  });
});

describe('a node with a newer member list', () => {
  test('updates a node whose log still has the old identity of the current leader', () => {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const world = running(names);
    world.isolate('n5');
    world.kill('n4', true);
    world.run(3000);
    world.request('n1', { kind: 'confirmFenced', node: 'n4', operator: 'me', reason: 'it is off' });
    world.run(1000);
    world.hosts.delete('n4');
    joinNode(world, world.leader()?.name ?? '', 'n4', names, 'peer-n4-new');
    world.isolate('n5');
    world.run(5000, () => world.host('n4').exit !== undefined);
    world.boot('n4', 'peer-n4-new');
    world.run(10_000, () => world.host('n4').node?.inspect().authority === true);
    for (let turn = 0; turn < 30 && world.leader()?.name !== 'n4'; turn++)
      restart(world, world.leader()?.name ?? 'n1');
    expect(world.leader()?.name).toBe('n4');
    world.cuts.clear();
    expect(world.run(15_000, () => world.host('n5').node?.inspect().leader === 'n4')).toBe(true);
    expect(world.run(10_000, () => world.host('n5').node?.inspect().authority === true)).toBe(true);
  });
});
