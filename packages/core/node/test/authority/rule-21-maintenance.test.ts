// @module-tag system

import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { clusterWith, configure, POWER, resets, serviceOn, shutDown } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const WATCHDOG = 'property fencing-watchdog-timeout=2s';
const CLUSTER_WIDE = {
  'maintenance-mode': 'property maintenance-mode=true',
  'maintenance-mode by a date rule': 'property window: rule date gt 2020-01-01 maintenance-mode=true',
  'maintenance of every node': ['n1', 'n2', 'n3']
    .map((name) => `node ${name} attributes maintenance=on`)
    .join('\n'),
  'is-managed=false as a default': 'rsc_defaults is-managed=false',
};
const OF_DB = {
  ...CLUSTER_WIDE,
  'node maintenance': 'node n2 attributes maintenance=on',
  'resource maintenance': serviceOn('db', 'n2', 'meta maintenance=true'),
  'is-managed=false': serviceOn('db', 'n2', 'meta is-managed=false'),
};

function cutAll(world: InMemoryWorld): void {
  for (const name of world.hosts.keys()) world.isolate(name);
}

describe('rule 21: a daemon that is stopped with an armed watchdog', () => {
  test.each(Object.entries(OF_DB))('leaves the host and its service running under %s', (_, statement) => {
    const world = clusterWith(3, serviceOn('db', 'n2'), serviceOn('web', 'n1'), WATCHDOG);
    configure(world, statement);
    world.run(1000);
    shutDown(world, 'n2');
    world.run(20_000);
    expect(world.host('n2').exit?.clean).toBe(true);
    expect([resets(world), world.where('db')]).toEqual([[], ['n2']]);
  });

  test('exits promptly although a monitor was running when it sent its last report', () => {
    const world = clusterWith(3, serviceOn('db', 'n2'), WATCHDOG);
    // The monitor is running nearly all the time, and so also when maintenance mode cancels it.
    world.slow.set('n2 monitor db', 15_000);
    world.run(12_000);
    configure(world, 'property maintenance-mode=true');
    world.run(16_000);
    shutDown(world, 'n2');
    world.run(3000);
    expect(world.host('n2').exit?.clean).toBe(true);
  });

  test('resets no host when the whole cluster stops and the leader keeps an unmanaged service', () => {
    const world = clusterWith(3, serviceOn('db', 'n1'), serviceOn('web', 'n2'), WATCHDOG);
    configure(world, serviceOn('db', 'n1', 'meta is-managed=false'));
    world.request('n1', { kind: 'stopAll', origin: 'test' });
    world.run(20_000);
    expect([resets(world), world.where('db')]).toEqual([[], ['n1']]);
    world.boot('n2');
    world.boot('n3');
    world.run(5000);
    configure(world, serviceOn('db', 'n1', 'meta is-managed=true'));
    world.run(60_000);
    expect(world.where('db')).toEqual(['n1']);
  });
});

describe('rule 21: a cut link', () => {
  test.each(Object.entries(CLUSTER_WIDE))(
    'causes no fencing in a two-node cluster under %s',
    (_, statement) => {
      const world = clusterWith(2, POWER, serviceOn('web', 'n1'), serviceOn('db', 'n2'));
      configure(world, statement);
      world.run(1000);
      cutAll(world);
      world.run(60_000);
      expect([world.fenceRuns, world.where('web'), world.where('db')]).toEqual([[], ['n1'], ['n2']]);
      expect(world.host('n1').node?.status()?.warnings.join()).toContain(
        'n2 is not fenced in maintenance mode',
      );
    },
  );

  test('causes no fencing even immediately after maintenance mode is acknowledged', () => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
    world.policyMs = 500;
    configure(world, CLUSTER_WIDE['maintenance-mode']);
    cutAll(world);
    world.run(60_000);
    expect(world.fenceRuns).toEqual([]);
  });

  test('is resolved by fencing again after maintenance mode is turned off', () => {
    const world = clusterWith(2, POWER, serviceOn('db', 'n2'), 'property maintenance-mode=true');
    configure(world, 'property maintenance-mode=false');
    world.run(3000);
    cutAll(world);
    world.run(20_000);
    expect([resets(world), world.where('db')]).toEqual([['n1'], ['n2']]);
  });

  test.each(Object.entries(OF_DB))('stops nothing with no-quorum-policy=stop under %s', (_, statement) => {
    const world = clusterWith(3, POWER, serviceOn('db', 'n2'), 'property no-quorum-policy=stop');
    configure(world, statement);
    world.run(1000);
    cutAll(world);
    world.run(20_000);
    expect([resets(world), world.where('db')]).toEqual([[], ['n2']]);
  });

  test('still stops the managed resources on a node that also has an unmanaged one', () => {
    const world = clusterWith(
      3,
      POWER,
      serviceOn('db', 'n2'),
      serviceOn('web', 'n2'),
      'property no-quorum-policy=stop',
    );
    configure(world, OF_DB['is-managed=false']);
    world.run(1000);
    cutAll(world);
    world.run(20_000);
    expect([world.where('db'), world.where('web')]).toEqual([['n2'], []]);
  });

  test.each([WATCHDOG, `${WATCHDOG} no-quorum-policy=fence`, 'property unsafe-recovery=true'])(
    'resets no node with "%s", and no second instance starts after maintenance',
    (option) => {
      const world = clusterWith(3, serviceOn('db', 'n2'), option);
      configure(world, CLUSTER_WIDE['maintenance-mode']);
      world.run(1000);
      world.isolate('n2');
      world.run(20_000);
      configure(world, 'property maintenance-mode=false');
      world.run(30_000);
      expect([resets(world), world.where('db')]).toEqual([[], ['n2']]);
    },
  );

  test('lets the watchdog reset a node with an unmanaged service, because the other nodes rely on that', () => {
    const world = clusterWith(3, serviceOn('db', 'n2'), serviceOn('web', 'n1'), WATCHDOG);
    configure(world, OF_DB['is-managed=false']);
    world.run(1000);
    world.isolate('n2');
    world.run(20_000);
    configure(world, serviceOn('db', 'n2', 'meta is-managed=true'));
    world.run(5000);
    expect(resets(world)).toEqual(['n2']);
    expect(world.where('db')).toHaveLength(1);
  });
});

describe('rule 21: the watchdog', () => {
  test('is disarmed while its node is in maintenance, and armed again afterwards', () => {
    const world = clusterWith(3, serviceOn('db', 'n2'), WATCHDOG);
    const timeouts = () => [...world.hosts.values()].map(({ watchdogMs }) => watchdogMs);
    configure(world, OF_DB['node maintenance']);
    world.run(1000);
    expect(timeouts()).toEqual([2000, 0, 2000]);
    expect(world.leader()?.node?.status()?.warnings.join()).not.toContain('No fencing');
    configure(world, 'node n2 attributes maintenance=off');
    world.run(1000);
    expect(timeouts()).toEqual([2000, 2000, 2000]);
  });

  test.each([
    ['maintenance has begun', 'property maintenance-mode=true'],
    ['the option was switched off', 'property fencing-watchdog-timeout=0'],
  ])('is disarmed by the successor of a killed daemon if %s meanwhile', (_, statement) => {
    const world = clusterWith(3, serviceOn('db', 'n2'), 'property fencing-watchdog-timeout=20s');
    const name = ['n2', 'n3'].find((each) => each !== world.leader()?.name) ?? '';
    world.kill(name, false);
    configure(world, statement);
    world.boot(name);
    world.run(30_000);
    expect(resets(world)).toEqual([]);
    expect(world.host(name).watchdogMs).toBe(0);
  });

  test('is armed again when a maintenance window ends by its date rule', () => {
    const world = clusterWith(3, serviceOn('db', 'n2'), WATCHDOG);
    const end = new Date(1_900_000_000_000 + world.nowMs + 30_000).toISOString().slice(0, 19);
    configure(world, `property window: rule date lt ${end}Z maintenance-mode=true`);
    world.run(20_000);
    expect(world.host('n2').watchdogMs).toBe(0);
    world.run(15_000);
    expect(world.host('n2').watchdogMs).toBe(2000);
  });
});
