import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { type AttributeBlock, type Constraint, changeToJson } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
/** Keeps `web` away from n1, which bootstrapped the cluster and is the leader. */
const PREFERS: Constraint = {
  kind: 'location',
  id: 'prefers',
  resource: 'web',
  node: 'n3',
  score: '100',
  sets: [],
  rules: [],
};

function timeout(value: string): AttributeBlock {
  const pairs = [
    { id: 'wd', name: 'fencing-watchdog-timeout', value },
    { id: 'nq', name: 'no-quorum-policy', value: 'freeze' },
  ];
  return { id: 'cib-bootstrap-options', rules: [], pairs };
}

function setTimeout(world: InMemoryWorld, value: string): void {
  const operations = [{ kind: 'put' as const, entity: { kind: 'options' as const, value: timeout(value) } }];
  world.request('n1', { kind: 'change', change: changeToJson({ operations }), origin: 'test' });
}

function running(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [primitive('web')], constraints: [PREFERS], options: [timeout('2s')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(3000);
  return world;
}

describe('rule 11: watchdog fencing', () => {
  test('an armed watchdog is recorded in the log, and is fed while the node is healthy', () => {
    const world = running();
    world.run(20_000);
    expect(NAMES.every((name) => world.host(name).node !== null)).toBe(true);
  });

  test('the status does not warn about missing fencing if every node has a watchdog', () => {
    const world = running();
    const warnings = () => world.leader()?.node?.status()?.warnings.join('\n');
    expect(warnings()).not.toContain('No fencing');
    setTimeout(world, '0');
    world.run(10_000);
    expect(warnings()).toContain('No fencing is configured');
  });

  test('the status of a sole voter with a watchdog does not warn about missing fencing', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1']);
    world.configure('n1', { resources: [primitive('web')], options: [timeout('2s')] });
    world.run(8000);
    expect(world.host('n1').node?.status()?.warnings.join('\n')).not.toContain('No fencing');
  });

  test('an isolated node is reset by its watchdog before the majority recovers its resources', () => {
    const world = running();
    const [victim = ''] = world.where('web');
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('web').length);
    };
    // The stop fails, so only the watchdog can terminate the service on the victim.
    world.faults.set(`${victim} stop web`, 1);
    world.isolate(victim);
    expect(world.run(15_000, () => world.where('web').some((name) => name !== victim))).toBe(true);
    expect(maxActive).toBe(1);
    expect(world.host(victim).node).toBeNull();
  });

  test('a lost node does not count as fenced until the lease and twice the timeout have passed', () => {
    const world = running();
    const [victim = ''] = world.where('web');
    world.kill(victim, true);
    expect(world.run(4800, () => world.where('web').length === 1)).toBe(false);
    expect(world.run(3000, () => world.where('web').length === 1)).toBe(true);
  });

  // Regression test: the watchdog was disarmed while the log still had the old timeout, on which other nodes rely.
  test.each(['0', '20s'])(
    'a node keeps the old timeout until it learns that the log has withdrawn it (new value: %s)',
    (value) => {
      const world = running();
      const [victim = ''] = world.where('web');
      expect(world.leader()?.name).not.toBe(victim);
      let maxActive = 0;
      world.onActive = () => {
        maxActive = Math.max(maxActive, world.where('web').length);
      };
      // The victim applies the new configuration, but is isolated before the leader receives its announcement.
      for (const name of NAMES) if (name !== victim) world.cuts.add(`${victim}>${name}`);
      setTimeout(world, value);
      world.run(300);
      world.isolate(victim);
      expect(world.run(15_000, () => world.where('web').some((name) => name !== victim))).toBe(true);
      expect(maxActive).toBe(1);
    },
  );

  test('a new timeout is armed once the log has withdrawn the old one', () => {
    const world = running();
    setTimeout(world, '4s');
    world.run(3000);
    expect(NAMES.map((name) => world.host(name).watchdogMs)).toEqual([4000, 4000, 4000]);
    const [victim = ''] = world.where('web');
    world.kill(victim, true);
    expect(world.run(8800, () => world.where('web').length === 1)).toBe(false);
    expect(world.run(4000, () => world.where('web').length === 1)).toBe(true);
  });

  test('the watchdog is disarmed when its timeout is set to 0', () => {
    const world = running();
    setTimeout(world, '0');
    world.run(3000);
    expect(NAMES.map((name) => world.host(name).watchdogMs)).toEqual([0, 0, 0]);
  });

  test('a node that leaves cleanly disarms its watchdog, and the host is not reset', () => {
    const world = running();
    world.feed(world.host('n2'), { kind: 'shutdown', timeoutMs: 60_000 });
    world.run(10_000);
    expect(world.host('n2').exit?.clean).toBe(true);
    expect(world.host('n2').watchdogMs).toBe(0);
    expect(world.host('n2').boots).toBe(1);
  });

  // Regression test: the previous incarnation's services were still running, and the new one knew of none.
  test('an incarnation whose probes are not yet recorded does not feed the watchdog without a lease', () => {
    const world = running();
    const [victim = ''] = world.where('web');
    world.kill(victim, false);
    for (const name of NAMES) world.slow.set(`${name} monitor web`, 60_000);
    world.run(500);
    world.boot(victim);
    expect(world.run(5000, () => world.host(victim).watchdogOwner === world.host(victim).generation)).toBe(
      true,
    );
    world.run(1000);
    expect(world.where('web')).toEqual([victim]);
    world.isolate(victim);
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('web').length);
    };
    world.slow.clear();
    world.run(20_000, () => world.where('web').some((name) => name !== victim));
    expect(world.where('web')).not.toContain(victim);
    expect(maxActive).toBe(1);
  });
});
