import { EMPTY_CONFIGURATION, type FencingLevel, type Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { type FenceHost, FenceScheduler, fenceDevices, levelsFor, rankHosts } from '../src/index.ts';

function device(id: string, type: string, params: Record<string, string> = {}): Primitive {
  const pairs = Object.entries(params).map(([name, value]) => ({ name, value }));
  const meta = [{ rules: [], pairs: [{ name: 'provides', value: 'power' }] }];
  const parts = { meta, params: [{ rules: [], pairs }], utilization: [], operations: [] };
  return { kind: 'primitive', id, class: 'stonith', type, ...parts };
}

const devicesOf = (...resources: Primitive[]) => fenceDevices({ ...EMPTY_CONFIGURATION, resources });
const none = new Map<string, string>();

function order(target: string, action: 'off' | 'on' | 'reboot' = 'reboot') {
  return { id: 'o', target, targetIncarnation: 1, action, delayMs: 0, requestedBy: 'n1', reason: 'lost' };
}

/** Returns a scheduler whose devices can be reached only from the nodes in `reach`, which may change. */
function schedulerOf(
  devices: ReturnType<typeof devicesOf>,
  reach: readonly string[],
  levels: FencingLevel[] = [],
) {
  const scheduler = new FenceScheduler({ random: () => 0, hostsOf: () => ['n1', 'n3', 'n4', 'n2'] });
  scheduler.configure(devices, levels);
  const runs: string[] = [];
  const go = (nowMs: number) => {
    for (let rounds = 0; rounds < 20; rounds++) {
      for (const { attemptId, host, device: each, agentAction } of scheduler.takeAttempts(nowMs)) {
        runs.push(`${host} ${each.id} ${agentAction}`);
        scheduler.handleResult(attemptId, reach.includes(host), 'no route to host', nowMs);
      }
    }
    return scheduler.takeOutcomes();
  };
  return { desk: scheduler, runs, go };
}

describe('choosing the node that runs a fence agent', () => {
  test('tries each node in turn until one reaches the device', () => {
    const { desk: scheduler, runs, go } = schedulerOf(devicesOf(device('d', 'fence_x')), ['n4']);
    scheduler.request(order('n2'), none, 0);
    expect(go(0)).toMatchObject([{ ok: true, method: 'reset' }]);
    expect(runs).toEqual(['n1 d reboot', 'n3 d reboot', 'n4 d reboot']);
  });

  test("does not accept a target's own report that it has fenced itself", () => {
    const { desk: scheduler, runs, go } = schedulerOf(devicesOf(device('d', 'fence_x')), ['n2']);
    scheduler.request(order('n2'), none, 0);
    expect(go(0)).toMatchObject([{ ok: false, reason: 'n2 is still responding' }]);
    expect(runs.at(-1)).toBe('n2 d reboot');
  });

  test('ranks nodes by monitor results, excludes banned nodes and puts the target last', () => {
    const [d] = devicesOf(device('d', 'fence_x'));
    const host = (name: string, reaches?: boolean, banned = false): FenceHost => ({ name, reaches, banned });
    const hosts = [host('n1', false), host('n2', true), host('n3'), host('n4', true), host('n5', true, true)];
    if (!d) throw new Error('no device');
    expect(rankHosts({ device: d, action: 'reboot', target: 'n2', hosts })).toEqual(['n4', 'n3', 'n1', 'n2']);
  });

  test('runs unfencing on the target itself if the agent requires that', () => {
    const [scsi, san] = devicesOf(device('s', 'fence_scsi'), device('b', 'fence_brocade'));
    const hosts = ['n1', 'n2'].map((name) => ({ name, reaches: undefined, banned: false }));
    if (!scsi || !san) throw new Error('no device');
    expect(rankHosts({ device: scsi, action: 'on', target: 'n2', hosts })).toEqual(['n2']);
    expect(rankHosts({ device: scsi, action: 'on', target: 'n9', hosts })).toEqual([]);
    expect(rankHosts({ device: san, action: 'on', target: 'n2', hosts })).toEqual(['n1', 'n2']);
  });
});

describe('fence agent capabilities', () => {
  test('without a reboot action, a power device is switched off and on, and a fabric device only off', () => {
    const traits = {
      effect: 'power',
      reboots: false,
      switchesOn: true,
      unfences: false,
      onTarget: false,
    } as const;
    const resources = [device('p', 'fence_old')];
    const plain = fenceDevices({ ...EMPTY_CONFIGURATION, resources }, { traitsOf: () => traits });
    const power = schedulerOf(plain, ['n1']);
    power.desk.request(order('n2'), none, 0);
    expect(power.go(0)).toMatchObject([{ ok: true, method: 'off', powerOn: ['p'] }]);
    expect(power.runs).toEqual(['n1 p off']);
    const fabric = schedulerOf(devicesOf(device('s', 'fence_scsi')), ['n1']);
    fabric.desk.request(order('n2'), none, 0);
    expect(fabric.go(0)).toMatchObject([{ ok: true, method: 'fabric' }]);
    expect(fabric.runs).toEqual(['n1 s off']);
    const mapped = schedulerOf(devicesOf(device('k', 'fence_kdump', { pcmk_reboot_action: 'dump' })), ['n1']);
    mapped.desk.request(order('n2'), none, 0);
    mapped.go(0);
    expect(mapped.runs).toEqual(['n1 k dump']);
  });

  test('a heuristic agent cannot confirm fencing alone, but may come first in a level', () => {
    const devices = devicesOf(device('ping', 'fence_heuristics_ping'), device('p', 'fence_x'));
    const alone = schedulerOf(devices.slice(0, 1), ['n1']);
    alone.desk.request(order('n2'), none, 0);
    expect(alone.go(0)).toMatchObject([{ ok: false }]);
    expect(alone.runs).toEqual([]);
    const both = schedulerOf(devices, ['n1'], [{ index: '1', devices: 'ping,p', target: 'N2' }]);
    both.desk.request(order('n2', 'off'), none, 0);
    expect(both.go(0)).toMatchObject([{ ok: true, method: 'off' }]);
    expect(both.runs).toEqual(['n1 ping off', 'n1 p off']);
  });

  test("the cluster's fencing timeout applies if the device has none", () => {
    const resources = [
      device('a', 'fence_x', { pcmk_off_timeout: '9s' }),
      device('b', 'fence_x', { 'stonith-timeout': '5' }),
    ];
    const devices = fenceDevices({ ...EMPTY_CONFIGURATION, resources }, { timeoutMs: 120_000 });
    const times = devices.map(({ actions }) => [actions.off.timeoutMs, actions.reboot.timeoutMs]);
    expect(times).toEqual([
      [9000, 120_000],
      [5000, 5000],
    ]);
  });
});

describe('a fencing topology', () => {
  const devices = devicesOf(
    ...['a', 'b', 'c', 's'].map((id) => device(id, id === 's' ? 'fence_scsi' : 'fence_x')),
  );
  const ids = (target: string, levels: FencingLevel[], action: 'off' | 'on' = 'off') =>
    levelsFor({ target, attributes: new Map([['rack', '1']]), levels, devices, action }).map((level) =>
      level.map(({ id }) => id).join('+'),
    );

  test('matches the target name case-insensitively, in preference to any pattern', () => {
    const levels = [
      { index: '1', devices: 'a', targetPattern: 'node.*' },
      { index: '2', devices: 'b', target: 'Node1' },
    ];
    expect(ids('node1', levels)).toEqual(['b']);
    expect(ids('node2', levels)).toEqual(['a']);
  });

  test('supports POSIX patterns, and uses all levels of the first one that matches', () => {
    const levels = [
      { index: '2', devices: 'a', targetPattern: '^n[[:digit:]]+$' },
      { index: '1', devices: 'b', targetPattern: '^n' },
      { index: '1', devices: 'c', targetPattern: '^n[[:digit:]]+$' },
      { index: '1', devices: 'b', targetAttribute: 'rack', targetValue: '1' },
    ];
    expect(ids('n12', levels)).toEqual(['c', 'a']);
    expect(ids('x', levels)).toEqual(['b']);
  });

  test('is ignored for unfencing', () => {
    expect(ids('n1', [{ index: '1', devices: 'a', target: 'n1' }], 'on')).toEqual(['s']);
  });
});
