// @module-tag system

import { NODES, PowerCluster, powerDevice, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const WEB = `${service('web')}\nlocation home web 50: n2`;
const warningsOf = (cluster: PowerCluster) => cluster.status().warningDetails?.map(({ code }) => code);
const actionsOf = (cluster: PowerCluster) => cluster.orders.map((order) => order.slice(3));

test.each([2, 3])(
  'a host with a dead mainboard fails over at once, and causes a warning (%i nodes)',
  (count) => {
    const cluster = new PowerCluster(`${powerDevice()}\n${WEB}`, NODES.slice(0, count));
    cluster.dead.add('n2');
    cluster.losePower('n2');
    expect(cluster.run(2000, () => cluster.where('web').length === 1)).toBe(true);
    cluster.run(200_000);
    expect(warningsOf(cluster)).toContain('POWER_ON_FAILED');
    // A later leader does not start a host that somebody may be repairing.
    const orders = [...cluster.orders];
    cluster.restartFromSnapshot([cluster.leader()?.name ?? '']);
    cluster.run(60_000);
    expect(cluster.orders).toEqual(orders);
    expect(warningsOf(cluster)).toContain('POWER_ON_FAILED');
    cluster.off.clear();
    cluster.boot('n2');
    cluster.run(10_000);
    expect(warningsOf(cluster)).not.toContain('POWER_ON_FAILED');
  },
);

test.each([
  ['one device', 2, powerDevice()],
  ['one device', 3, powerDevice()],
  ['two power supplies', 3, `${powerDevice('', 'a')}\n${powerDevice('', 'b')}\nfencing_topology n1: a,b`],
])('a leader that is reset through %s is switched on by its successor (%i nodes)', (_, count, devices) => {
  const cluster = new PowerCluster(`${devices}\n${WEB}`, NODES.slice(0, count));
  expect(cluster.leader()?.name).toBe('n1');
  const request = cluster.request('n2', { kind: 'fence', node: 'n1', action: 'reboot', origin: 'ann' });
  cluster.run(40_000);
  expect(cluster.answers.get(request)).toMatchObject({ ok: true });
  expect(cluster.host('n1').boots).toBe(2);
  expect(cluster.host('n1').node?.inspect().authority).toBe(true);
});

test('the power-on is completed if the leader fails after the confirmation', () => {
  const cluster = new PowerCluster(`${powerDevice()}\n${WEB}`, NODES);
  cluster.hang('n2');
  cluster.run(10_000, () => cluster.off.has('n2'));
  cluster.refused.add('n2');
  cluster.run(500);
  cluster.kill('n1', false);
  cluster.refused.clear();
  cluster.boot('n1');
  expect(cluster.run(40_000, () => cluster.host('n2').node?.inspect().authority === true)).toBe(true);
});

test.each([
  ['', ['off n2', 'on n2']],
  ['pcmk_reboot_action=reboot', ['reboot n2']],
  ['method=cycle', ['reboot n2']],
  ['network_fencing=on', ['reboot n2']],
  ['pcmk_reboot_action=off', ['off n2']],
])('a device with "%s" gets the orders %j', (settings, expected) => {
  const cluster = new PowerCluster(`${powerDevice(settings)}\n${WEB}`, NODES);
  cluster.hang('n2');
  cluster.run(30_000);
  expect(actionsOf(cluster)).toEqual(expected);
});

test('a level of two devices does not switch on the one with pcmk_reboot_action=off', () => {
  const devices = `${powerDevice('pcmk_reboot_action=off', 'a')}\n${powerDevice('', 'b')}`;
  const cluster = new PowerCluster(`${devices}\nfencing_topology n2: a,b\n${WEB}`, NODES);
  cluster.hang('n2');
  cluster.run(30_000);
  expect(actionsOf(cluster)).toEqual(['off n2', 'off n2', 'on n2']);
});

test('the status has the error of a level while the next level is still at work', () => {
  const levels = 'fencing_topology n2: a b';
  const cluster = new PowerCluster(
    `${powerDevice('', 'a')}\n${powerDevice('pcmk_delay_base=30s', 'b')}\n${levels}\n${WEB}`,
    NODES,
  );
  cluster.refused.add('n2');
  cluster.hang('n2');
  cluster.run(5000);
  expect(cluster.status().fencing.pending).toMatchObject([{ error: expect.stringContaining('exit code 1') }]);
});

test('a node whose reset costs the cluster its quorum is switched on without a leader', () => {
  const cluster = new PowerCluster(`${powerDevice()}\n${WEB}`, NODES);
  cluster.dead.add('n3');
  cluster.losePower('n3');
  cluster.run(200_000);
  cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'ann' });
  expect(cluster.run(5000, () => cluster.off.has('n2'))).toBe(true);
  expect(cluster.run(30_000, () => cluster.host('n2').node?.inspect().authority === true)).toBe(true);
});

test.each(['n1', 'n2'])('%s of two nodes comes back from a reset in maintenance', (node) => {
  const cluster = new PowerCluster(`${powerDevice()}\n${WEB}`);
  cluster.maintenance(true);
  cluster.request(node === 'n1' ? 'n2' : 'n1', { kind: 'fence', node, action: 'reboot', origin: 'ann' });
  expect(cluster.run(5000, () => cluster.off.has(node))).toBe(true);
  expect(cluster.run(30_000, () => cluster.host(node).node?.inspect().authority === true)).toBe(true);
});

test.each([
  ['at once', ['off n2', 'on n2'], 0],
  ['an hour later', ['off n2'], 3_600_000],
])(
  'a daemon that dies while it fences its peer, and returns %s, gives the orders %j',
  (_, expected, awayMs) => {
    const cluster = new PowerCluster(`${powerDevice()}\n${WEB}`);
    cluster.offMs = 20_000;
    cluster.hang('n2');
    cluster.run(10_000, () => cluster.orders.length > 0);
    cluster.run(500);
    cluster.kill('n1', false);
    cluster.run(awayMs);
    cluster.boot('n1');
    cluster.run(120_000);
    expect(actionsOf(cluster)).toEqual(expected);
    expect(cluster.leader() !== undefined).toBe(awayMs === 0);
  },
);

describe('with a slow device', () => {
  function slowCluster(devices = powerDevice()): PowerCluster {
    const cluster = new PowerCluster(`${devices}\n${WEB}`, NODES);
    cluster.offMs = 20_000;
    return cluster;
  }

  /** Cuts a node off until a device has the order to fence it, and lets it vote again before that takes effect. */
  function cutUntilOrdered(cluster: PowerCluster, node: string): void {
    const { length } = cluster.orders;
    cluster.isolate(node);
    cluster.run(10_000, () => cluster.orders.length > length);
    cluster.cuts.clear();
    cluster.run(2000);
  }

  /** Returns a growing list of the devices through which n2 is switched on. */
  function recordPowerOns(cluster: PowerCluster, beforeOff?: (device: unknown) => void): unknown[] {
    const devices: unknown[] = [];
    const { onOutput } = cluster;
    cluster.onOutput = (host, output) => {
      const run = output.kind === 'runFence' && output.run.target === 'n2' ? output.run : undefined;
      if (run?.action === 'on') devices.push(run.device);
      if (run?.action === 'off') beforeOff?.(run.device);
      onOutput?.(host, output);
    };
    return devices;
  }

  const isWhole = (cluster: PowerCluster) =>
    NODES.every((name) => cluster.host(name).node?.inspect().authority === true);

  test('the nodes do not switch each other off in a circle', () => {
    const cluster = slowCluster();
    cluster.offMs = 40_000;
    for (const node of NODES) cutUntilOrdered(cluster, node);
    expect(cluster.run(200_000, () => cluster.off.size === NODES.length)).toBe(false);
    expect(isWhole(cluster)).toBe(true);
  });

  test('the target of an order that has failed runs fence agents again at once', () => {
    const cluster = slowCluster(`${powerDevice()}\nlocation away power -inf: n3`);
    cluster.refused.add('n2');
    cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'ann' });
    cluster.run(5000);
    cluster.losePower('n1');
    expect(cluster.run(5000, () => cluster.orders.includes('n2 off n1'))).toBe(true);
  });

  /** Leaves n2 off and n1 dead, with n3 as the only node that knows of the reboot. */
  function loseExecutor(cluster: PowerCluster): void {
    cluster.hang('n2');
    cluster.run(60_000, () => cluster.orders.length > 0);
    cluster.run(500);
    cluster.losePower('n1');
    cluster.kill('n3', false);
    cluster.boot('n3');
    cluster.run(120_000);
  }

  test('a third node completes the reboot, even after its own restart', () => {
    const cluster = slowCluster();
    loseExecutor(cluster);
    expect(cluster.orders.slice(0, 2)).toEqual(['n1 off n2', 'n3 on n2']);
  });

  test('a node that is banned from the device does not complete the reboot', () => {
    const cluster = slowCluster(`${powerDevice()}\nlocation away power -inf: n3`);
    loseExecutor(cluster);
    expect(cluster.orders).toEqual(['n1 off n2']);
  });

  test('only the last of two power supplies is switched on without a confirmation', () => {
    // n1 is the executor for both, because it monitors them.
    const devices = ['a', 'b'].map((id) => `${powerDevice('', id)}\nlocation ${id}-home ${id} inf: n1`);
    const cluster = slowCluster(`${devices.join('\n')}\nfencing_topology n2: a,b`);
    const switchedOn = recordPowerOns(cluster);
    cluster.hang('n2');
    cluster.run(60_000, () => cluster.orders.length === 2);
    cluster.run(50);
    cluster.losePower('n1');
    cluster.run(120_000, () => !cluster.off.has('n2'));
    expect(switchedOn).toEqual(['b']);
  });

  test('an `off` that costs the quorum cancels a reboot that has failed', () => {
    const cluster = slowCluster();
    cluster.dead.add('n3');
    cluster.losePower('n3');
    cluster.run(200_000);
    cluster.refused.add('n2');
    cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'ann' });
    cluster.run(10_000);
    cluster.refused.clear();
    cluster.request('n1', { kind: 'fence', node: 'n2', action: 'off', origin: 'ann' });
    cluster.run(120_000);
    expect(cluster.orders.filter((order) => order.endsWith('n2'))).toEqual(['n1 off n2']);
  });

  test('a host that has left the cluster since its reboot has failed is not switched on', () => {
    const cluster = slowCluster();
    cluster.refused.add('n2');
    cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'ann' });
    cluster.run(5000);
    cluster.refused.clear();
    cluster.stopDaemon('n2');
    cluster.losePower('n2');
    cluster.refused.add('n1');
    cluster.hang('n1');
    cluster.run(120_000);
    expect(cluster.host('n3').node?.inspect().authority).toBe(false);
    expect(cluster.orders.filter((order) => order.endsWith('n2'))).toEqual([]);
  });

  test('a reboot is completed through the level that has taken the order', () => {
    const cluster = new PowerCluster(
      `${powerDevice('', 'a')}\n${powerDevice('', 'b')}\nfencing_topology n2: a b\n${WEB}`,
    );
    cluster.offMs = 20_000;
    const switchedOn = recordPowerOns(cluster, (device) => {
      if (device === 'b') cluster.refused.clear();
    });
    cluster.refused.add('n2');
    cluster.hang('n2');
    cluster.run(60_000, () => cluster.orders.length > 0);
    cluster.run(500);
    cluster.kill('n1', false);
    cluster.boot('n1');
    cluster.run(120_000);
    expect(switchedOn).toEqual(['b']);
  });

  test('a node that is switched off after its reboot stays off without a leader', () => {
    const cluster = slowCluster();
    cluster.offMs = 1000;
    cluster.hang('n2');
    cluster.run(5000);
    cluster.run(20_000, () => isWhole(cluster));
    cluster.request('n1', { kind: 'fence', node: 'n2', action: 'off', origin: 'ann' });
    cluster.run(10_000);
    cluster.losePower('n1');
    cluster.run(120_000);
    expect(actionsOf(cluster)).toEqual(['off n2', 'on n2', 'off n2']);
  });
});
