import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Constraint, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function block(id: string, values: Record<string, string>): AttributeBlock {
  return { id, rules: [], pairs: Object.entries(values).map(([name, value]) => ({ id: name, name, value })) };
}

function on(node: string, score: string): Constraint {
  return { kind: 'location', id: 'place', resource: 'vm', node, score, sets: [], rules: [] };
}

function machine(): Primitive {
  return { ...primitive('vm'), meta: [block('vm-meta', { 'allow-migrate': 'true' })] };
}

/** Returns a cluster with a virtual machine on n3 that is ready to migrate to n2. */
function moving(options: Record<string, string>, devices: readonly Primitive[]): InMemoryWorld {
  const world = new InMemoryWorld();
  // The target's clock is ahead, so its old probe result appears newer than the migration.
  world.wallOffsets.set('n2', 3_600_000);
  const all = [block('o', options)];
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [machine(), ...devices], constraints: [on('n3', '100')], options: all });
  world.run(5000, () => world.where('vm').length === 1);
  world.run(2000);
  expect(world.where('vm')).toEqual(['n3']);
  world.slow.set('n3 migrate_to vm', 500);
  return world;
}

function move(world: InMemoryWorld, options: Record<string, string>, devices: readonly Primitive[]): void {
  const all = [block('o', options)];
  world.configure('n1', { resources: [machine(), ...devices], constraints: [on('n2', '200')], options: all });
}

function watch(world: InMemoryWorld): { most: number } {
  const seen = { most: world.where('vm').length };
  world.onActive = () => {
    seen.most = Math.max(seen.most, world.where('vm').length);
  };
  return seen;
}

describe('a virtual machine that migrate_to transfers to the target node', () => {
  // Regression test (seeds 200030 and 200139, wide): the target's old probe was taken as proof that the guest was not
  // there.
  test('is not started twice if the transition is aborted during the migration', () => {
    const fencing = { 'fencing-enabled': 'true' };
    const world = moving(fencing, [fenceDevice()]);
    world.faults.set('n2 migrate_from vm', 1);
    const seen = watch(world);
    move(world, fencing, [fenceDevice()]);
    world.run(400);
    world.request('n1', {
      kind: 'attribute',
      node: 'n2',
      name: 'standby',
      value: 'on',
      lifetime: 'forever',
      origin: 'test',
    });
    world.run(20_000);
    expect(seen.most).toBe(1);
    expect(world.where('vm')).toHaveLength(1);
  });

  // Regression test (seed 120375): each node waited for the other's previous incarnation, so nothing started.
  test('is restarted without fencing after both source and target of a second migration lose power', () => {
    const world = moving({}, []);
    move(world, {}, []);
    world.run(5000, () => world.where('vm').join() === 'n2');
    world.run(1000);
    world.slow.set('n2 migrate_to vm', 500);
    world.configure('n1', { resources: [machine()], constraints: [on('n3', '300')] });
    world.run(300);
    for (const name of ['n2', 'n3']) world.kill(name, true);
    world.run(3000);
    for (const name of ['n2', 'n3']) world.boot(name);
    world.run(20_000, () => world.where('vm').length > 0);
    expect(world.where('vm')).toHaveLength(1);
  });

  // Regression test (seed 200224, wide): the target had executed no operation yet, so it left the guest running without
  // quorum.
  test('is stopped by a target that loses quorum before migrate_from', () => {
    const fencing = { 'fencing-enabled': 'true', 'no-quorum-policy': 'stop' };
    const world = moving(fencing, [fenceDevice()]);
    world.fenceWorks = false;
    move(world, fencing, [fenceDevice()]);
    expect(world.run(5000, () => world.where('vm')[0] === 'n2')).toBe(true);
    world.isolate('n2');
    expect(world.run(10_000, () => world.where('vm').length === 0)).toBe(true);
  });

  test('makes a target without quorum stop feeding its watchdog, however late the guest arrives', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const world = moving(timed, []);
    world.slow.set('n3 migrate_to vm', 2500);
    const seen = watch(world);
    move(world, timed, []);
    world.run(300);
    world.isolate('n2');
    world.run(20_000);
    expect(seen.most).toBe(1);
    expect(world.host('n2').boots).toBe(2);
    expect(world.where('vm')).toHaveLength(1);
  });

  test('makes a target stop feeding its watchdog even if it has lost and regained its lease before', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const world = moving(timed, []);
    world.slow.set('n3 migrate_to vm', 5000);
    const seen = watch(world);
    move(world, timed, []);
    world.run(300);
    const hasAuthority = () => world.host('n2').node?.inspect().authority === true;
    world.isolate('n2');
    expect(world.run(1000, () => !hasAuthority())).toBe(true);
    world.cuts.clear();
    expect(world.run(2000, hasAuthority)).toBe(true);
    world.isolate('n2');
    world.run(20_000);
    expect([seen.most, world.host('n2').boots, world.where('vm').length]).toEqual([1, 2, 1]);
  });

  // Regression test (seed 202042, wide): the guest arrived on a node without a lease while the others took over without
  // fencing.
  test('is stopped and started instead of migrated if unsafe-recovery is enabled', () => {
    const unsafe = { 'unsafe-recovery': 'true' };
    const world = moving(unsafe, []);
    move(world, unsafe, []);
    expect(world.run(5000, () => world.where('vm')[0] === 'n2')).toBe(true);
    expect(world.trail.filter((line) => line.includes('migrate'))).toEqual([]);
    expect(world.trail.some((line) => line.includes('n3 stop vm'))).toBe(true);
  });

  // Regression test (seed 205283, wide): `migrate_to` outlasted the fencing of its target and reached the rebooted
  // host.
  test('is not transferred to a node that was fenced during the migration', () => {
    const fencing = { 'fencing-enabled': 'true' };
    const world = moving(fencing, [fenceDevice()]);
    world.slow.set('n3 migrate_to vm', 8000);
    const seen = watch(world);
    move(world, fencing, [fenceDevice()]);
    world.run(300);
    world.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
    world.run(20_000);
    expect(world.host('n2').boots).toBe(2);
    expect(seen.most).toBe(1);
    expect(world.where('vm')).toEqual(['n3']);
    expect(world.trail.some((line) => line.includes('n2 lost vm'))).toBe(false);
  });

  // The target would keep feeding its watchdog, while the other nodes treat its watchdog timeout as fencing.
  test('is not transferred to a target that was isolated before it learned of the migration', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const world = moving(timed, []);
    world.isolate('n2');
    move(world, timed, []);
    world.run(20_000);
    expect(world.where('vm')).toEqual(['n3']);
    // No guest can be migrating to the target, so the idle node is not reset.
    expect(world.host('n2').boots).toBe(1);
  });

  test('is not transferred to a target that was isolated before live migration was enabled', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const all = [block('o', timed)];
    const world = moving(timed, []);
    world.configure('n1', { resources: [primitive('vm')], constraints: [on('n3', '100')], options: all });
    world.run(1000);
    world.isolate('n2');
    move(world, timed, []);
    world.run(20_000);
    expect(world.where('vm')).toEqual(['n3']);
    expect(world.host('n2').boots).toBe(1);
  });

  // Regression test: a restarted daemon did not track a guest that was migrating to its previous incarnation.
  test('makes an isolated target stop feeding its watchdog even after a daemon restart and a probe', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const world = moving(timed, []);
    world.slow.set('n3 migrate_to vm', 4800);
    const seen = watch(world);
    move(world, timed, []);
    world.run(300);
    // The new leader does not know of the transition in progress, and probes the target's new incarnation.
    for (const name of ['n1', 'n2']) world.kill(name, false);
    for (const name of ['n1', 'n2']) world.boot(name);
    world.run(4200);
    expect(world.where('vm')).toEqual(['n3']);
    world.isolate('n2');
    expect(world.run(600, () => world.where('vm').join() === 'n2')).toBe(true);
    world.run(20_000);
    expect(world.host('n2').boots).toBe(2);
    expect(seen.most).toBe(1);
    expect(world.where('vm')).toHaveLength(1);
  });

  // Regression test (seed 208035, wide): the guest arrived after the watchdog had reset the target, but before that was
  // confirmed.
  test('is not transferred to a node that is lost and may have been reset', () => {
    const timed = { 'fencing-watchdog-timeout': '2s' };
    const world = moving(timed, []);
    world.slow.set('n3 migrate_to vm', 4000);
    const seen = watch(world);
    move(world, timed, []);
    world.run(300);
    world.isolate('n2');
    world.run(20_000);
    expect(world.host('n2').boots).toBe(2);
    expect(seen.most).toBe(1);
    expect(world.where('vm')).toEqual(['n3']);
  });

  test('is recovered by a leader that was elected during the migration', () => {
    const fencing = { 'fencing-enabled': 'true' };
    const world = moving(fencing, [fenceDevice()]);
    world.slow.set('n3 migrate_to vm', 4000);
    const seen = watch(world);
    move(world, fencing, [fenceDevice()]);
    world.run(300);
    // The guest is to stay on n3 after all, and the only node that knows of the migration is killed.
    const all = [block('o', fencing)];
    world.configure('n1', {
      resources: [machine(), fenceDevice()],
      constraints: [on('n3', '300')],
      options: all,
    });
    world.run(100);
    world.kill('n1', true);
    world.run(3000);
    expect(world.where('vm')).toEqual(['n3']);
    expect(world.run(3000, () => world.where('vm')[0] === 'n2')).toBe(true);
    expect(world.run(5000, () => world.where('vm')[0] === 'n3')).toBe(true);
    expect(seen.most).toBe(1);
  });
});
