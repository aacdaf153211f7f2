import { bootCluster, fenceDevice, InMemoryWorld, joinNode, primitive } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { FIRST_RECORD_KEY, type FirstRecord, forcedRecovery } from '../../src/index.ts';

function running(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(2000);
  return world;
}

function otherThan(name: string): string {
  return name === 'n1' ? 'n2' : 'n1';
}

function votersOf(world: InMemoryWorld, name: string): readonly string[] | undefined {
  return world.host(name).node?.inspect().voters;
}

function stop(world: InMemoryWorld, name: string): void {
  world.feed(world.host(name), { kind: 'shutdown', timeoutMs: 30_000 });
  expect(world.run(10_000, () => world.host(name).node === null)).toBe(true);
  expect(world.host(name).exit).toMatchObject({ clean: true });
}

describe('rule 13: one of two voters leaves', () => {
  for (const who of ['the leader', 'the other one']) {
    test(`${who} is removed from the voter list, and its services move once`, () => {
      const world = running();
      const leader = world.leader()?.name ?? '';
      const leaver = who === 'the leader' ? leader : otherThan(leader);
      const rest = otherThan(leaver);
      const from = world.trail.length;
      const before = world.where('web');
      stop(world, leaver);
      expect(votersOf(world, rest)).toEqual([rest]);
      world.run(10_000);
      expect(world.where('web')).toEqual([rest]);
      expect(world.host(rest).node?.inspect().authority).toBe(true);
      const moves = before[0] === leaver ? 2 : 0;
      expect(world.trail.slice(from).filter((line) => line.endsWith('web'))).toHaveLength(moves);
      expect(world.host(leaver).boots).toBe(1);

      const answer = world.configure(rest, { resources: [fenceDevice(), primitive('web'), primitive('db')] });
      world.run(3000);
      expect(world.answers.get(answer)?.ok).toBe(true);
      world.boot(leaver);
      expect(world.run(10_000, () => votersOf(world, leaver)?.length === 2)).toBe(true);
      expect(world.run(10_000, () => world.host(leaver).node?.inspect().authority === true)).toBe(true);
    });
  }

  test('a node that left does nothing when started alone, and rejoins when its peer is back', () => {
    const world = running();
    stop(world, 'n1');
    world.kill('n2', true);
    world.boot('n1');
    world.run(30_000);
    expect(world.where('web')).toEqual([]);
    expect(world.host('n1').node?.inspect().authority).toBe(false);
    world.boot('n2');
    expect(world.run(15_000, () => world.where('web').length === 1)).toBe(true);
    expect(world.run(15_000, () => votersOf(world, 'n2')?.length === 2)).toBe(true);
  });
});

describe('rule 13: a leader that leaves while flap damping counts the other voter as lost', () => {
  /** Returns the cluster just after the shutdown has begun, and the node that is to stay. */
  function leavingAfterFlaps(): { world: InMemoryWorld; leaver: string; rest: string } {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2']);
    for (let flap = 0; flap < 5; flap++) {
      world.run(flap === 0 ? 2000 : 6000);
      world.cut('n1', 'n2');
      world.run(2500);
      world.cuts.clear();
    }
    expect(world.run(5000, () => world.leader()?.node?.inspect().authority === true)).toBe(true);
    const leaver = world.leader()?.name ?? '';
    world.feed(world.host(leaver), { kind: 'shutdown', timeoutMs: 60_000 });
    return { world, leaver, rest: otherThan(leaver) };
  }

  test('does not take its vote with it', () => {
    const { world, leaver, rest } = leavingAfterFlaps();
    expect(world.run(60_000, () => world.host(leaver).node === null)).toBe(true);
    expect(votersOf(world, rest)).toEqual([rest]);
  });

  test('hands over without waiting for the damping to end', () => {
    const { world, rest } = leavingAfterFlaps();
    expect(world.run(1000, () => world.leader()?.name === rest)).toBe(true);
  });
});

describe('rule 13: a node that is lost before the removal of its vote is committed', () => {
  function lostWhileLeaving(): InMemoryWorld {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2']);
    world.run(2000);
    world.feed(world.host('n2'), { kind: 'shutdown', timeoutMs: 30_000 });
    expect(world.run(5000, () => votersOf(world, 'n1')?.length === 1)).toBe(true);
    world.kill('n2', true);
    world.run(10_000);
    expect(world.leader()).toBeUndefined();
    return world;
  }

  test('is named as the missing vote', () => {
    const warnings = lostWhileLeaving().host('n1').node?.status()?.warnings.join();
    expect(warnings).toContain('1 of 2 votes');
    expect(warnings).toContain('holdfast node confirm n2');
  });

  test('can be confirmed off', () => {
    const world = lostWhileLeaving();
    const id = world.request('n1', {
      kind: 'confirmFenced',
      node: 'n2',
      operator: 'ann',
      reason: 'no power',
    });
    world.run(5000);
    expect(world.answers.get(id)).toMatchObject({ ok: true });
    expect(world.host('n1').node?.inspect().authority).toBe(true);
  });
});

test('rule 10: the status does not suggest a forced recovery that a reachable peer would prevent', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.run(2000);
  for (const name of ['n1', 'n2', 'n3']) stop(world, name);
  world.boot('n1');
  world.boot('n2');
  world.run(610_000);
  for (const name of ['n1', 'n2']) {
    const text = world.host(name).node?.status()?.warnings.join();
    expect(text).toContain('Start ');
    expect(text).not.toContain('--survivor');
    expect(text).toContain(
      `stop the daemon on all but one of n1 and n2, then: holdfast cluster recover --help`,
    );
  }
});

test('rule 10: a node that left and is the only survivor continues after the suggested forced recovery', () => {
  const world = running();
  stop(world, 'n1');
  world.kill('n2', true);
  world.boot('n1');
  world.run(610_000);
  const host = world.host('n1');
  const status = host.node?.status();
  expect(status?.nodes.find(({ name }) => name === 'n1')?.state).toBe('pending');
  expect(status?.warnings.join()).toContain('holdfast cluster recover --survivor n1');
  world.kill('n1', false);
  const first = host.records.get(FIRST_RECORD_KEY) as FirstRecord;
  const batch = forcedRecovery(host, first, { operator: 'ann', reason: 'n2 burnt', atMs: world.nowMs });
  // The in-memory cluster supports only one epoch, so the record with the new cluster UUID is skipped.
  host.write(batch.filter((each) => each.op !== 'put' || each.key !== FIRST_RECORD_KEY));
  world.boot('n1');
  expect(world.run(15_000, () => world.where('web').includes('n1'))).toBe(true);
  expect(votersOf(world, 'n1')).toEqual(['n1']);
});

describe('rule 13: two nodes and a witness', () => {
  function withWitness(): InMemoryWorld {
    const world = running();
    joinNode(world, 'n1', 'w', ['n1', 'n2', 'w'], 'peer-w', true);
    expect(world.run(10_000, () => votersOf(world, 'n1')?.length === 3)).toBe(true);
    world.run(2000);
    return world;
  }

  test('a node that was stopped takes over on restart if its peer has died in the meantime', () => {
    const world = withWitness();
    stop(world, 'n1');
    world.kill('n2', true);
    world.boot('n1');
    expect(world.run(15_000, () => world.where('web').includes('n1'))).toBe(true);
  });

  test('both nodes can stop one after the other without delay, and either can return first', () => {
    for (const first of ['n1', 'n2']) {
      const world = withWitness();
      stop(world, 'n1');
      stop(world, 'n2');
      world.boot(first);
      expect(world.run(15_000, () => world.where('web').includes(first))).toBe(true);
    }
  });
});
