// @module-tag system

import {
  bootCluster,
  fenceDevice,
  forecastLoss,
  InMemoryWorld,
  primitive,
} from '@holdfast/in-memory-cluster';
import type { FenceCommand, LossForecast, StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { DeviceHealth } from '../../../src/leader/fencing/device-health.ts';

const HOUR_MS = 3_600_000;

/** A cluster with one fence device that records the fence messages exchanged between its nodes. */
class FenceDeviceWorld extends InMemoryWorld {
  readonly sent: (FenceCommand & { readonly to: string; readonly atMs: number })[] = [];

  constructor(names: readonly string[]) {
    super();
    this.forecaster = forecastLoss;
    this.decode = (to, envelope) => {
      for (const part of envelope.parts)
        if (part.kind === 'fence') this.sent.push({ ...part, to: to.name, atMs: this.nowMs });
      return envelope;
    };
    bootCluster(this, names);
  }

  /** Configures the device so that only the leader monitors and reaches it. Returns the leader's name. */
  configureDevice(more: readonly string[] = []): string {
    const leader = this.leader()?.name ?? '';
    if (more.length === 0) this.fenceReach = new Set([leader]);
    this.fenceProblem = 'no route to host';
    const power = { ...fenceDevice(), operations: primitive('power').operations };
    const home = { kind: 'location', id: 'home', resource: 'power', node: leader, score: '100' } as const;
    const others = more.map((id) => ({ ...power, id, params: [], operations: primitive(id).operations }));
    const resources = [power, ...others, primitive('web')];
    this.configure(leader, { resources, constraints: [{ ...home, rules: [], sets: [] }] });
    expect(this.run(9000, () => this.where('web').length === 1 && this.forecast !== undefined)).toBe(true);
    return leader;
  }

  get status(): StatusReport | undefined {
    return this.leader()?.node?.status();
  }

  get forecast(): readonly LossForecast[] | undefined {
    return this.status?.forecast;
  }

  confirmationOf(member: string): boolean | undefined {
    return this.forecast?.find((each) => each.member === member)?.proof;
  }
}

describe('a node that does not monitor a fence device', () => {
  test('health-checks the device, and is not counted as able to fence while the check fails', () => {
    const world = new FenceDeviceWorld(['n1', 'n2']);
    const watcher = world.configureDevice();
    const other = watcher === 'n1' ? 'n2' : 'n1';
    expect(world.confirmationOf(watcher)).toBe(true);
    expect(world.run(10_000, () => world.confirmationOf(watcher) === false)).toBe(true);
    expect(world.forecast).toMatchObject([{ quorum: watcher !== 'n1' }, { quorum: watcher !== 'n2' }]);
    expect(world.status?.fencing.unreached).toEqual([
      { member: other, device: 'power', problem: 'no route to host' },
    ]);
    world.fenceReach = undefined;
    expect(world.run(HOUR_MS / 5, () => world.confirmationOf(watcher) === true)).toBe(true);
    expect(world.status?.fencing.unreached).toBeUndefined();
    expect(world.fenceRuns).toEqual([]);
    expect(world.host(other).logs.join()).not.toContain('fence-run-ended');
  });

  test('checks the device once, then hourly, and at once after a device change or its own restart', () => {
    const world = new FenceDeviceWorld(['n1', 'n2', 'n3']);
    const watcher = world.configureDevice();
    world.fenceReach = undefined;
    world.run(30_000);
    const others = ['n1', 'n2', 'n3'].filter((name) => name !== watcher);
    const checkers = () => world.sent.splice(0).map(({ to }) => to);
    expect([...new Set(checkers())].sort()).toEqual(others);
    world.run(HOUR_MS);
    expect(checkers().sort()).toEqual(others);
    const [params] = fenceDevice().params;
    const changed = { ...params!, pairs: [{ id: 'p', name: 'ipport', value: '2' }] };
    const power = { ...fenceDevice(), params: [changed], operations: primitive('power').operations };
    world.configure(watcher, { resources: [power, primitive('web')] });
    world.run(20_000);
    expect(checkers().sort()).toEqual(others);
    const [again = ''] = others;
    world.kill(again, false);
    world.boot(again);
    world.run(30_000);
    expect(checkers()).toEqual([again]);
  });

  test('checks the device again immediately after a cleanup', () => {
    const world = new FenceDeviceWorld(['n1', 'n2']);
    const watcher = world.configureDevice();
    expect(world.run(10_000, () => world.confirmationOf(watcher) === false)).toBe(true);
    // The next health check hangs, and the device is repaired in the meantime.
    world.sent.length = 0;
    world.deviceCheckMs = 600_000;
    expect(world.run(HOUR_MS / 5, () => world.sent.length > 0)).toBe(true);
    world.deviceCheckMs = 20;
    world.fenceReach = undefined;
    world.request(watcher, { kind: 'cleanup', resource: 'power', origin: 'ann' });
    expect(world.run(10_000, () => world.confirmationOf(watcher) === true)).toBe(true);
  });

  test('reports a hung device within seconds, and still checks the other devices', () => {
    const world = new FenceDeviceWorld(['n1', 'n2', 'n3']);
    const watcher = world.configureDevice(['second', 'third']);
    world.deviceCheckMs = 55_000;
    const hanging = () => world.status?.fencing.unreached?.map(({ device }) => device) ?? [];
    expect(world.run(17_000, () => hanging().length === 1)).toBe(true);
    expect(world.run(35_000, () => new Set(hanging()).size === 3)).toBe(true);
    expect(world.status?.fencing.unreached?.[0]?.problem).toBe('the fence device is not responding');
    expect(world.status?.fencing.unreached?.map(({ member, device }) => `${member} ${device}`)).not.toContain(
      `${watcher} power`,
    );
    // A response that arrives late still counts.
    expect(world.run(HOUR_MS / 6, () => hanging().length === 0)).toBe(true);
  });

  test('is used for fencing without delay, even though its health check has failed', () => {
    const world = new FenceDeviceWorld(['n1', 'n2', 'n3']);
    const watcher = world.configureDevice();
    const [target = '', other = ''] = ['n1', 'n2', 'n3'].filter((name) => name !== watcher);
    expect(world.run(20_000, () => world.status?.fencing.unreached?.length === 2)).toBe(true);
    // Only `other` can reach the device from here on, and no health check has found that out yet.
    world.fenceReach = new Set([other]);
    const { boots } = world.host(target);
    world.sent.length = 0;
    world.kill(target, true);
    expect(world.run(5000, () => world.host(target).boots > boots + 1)).toBe(true);
    expect(world.fenceRuns.at(-1)).toContain(`${other} reboot ${target}`);
    expect(world.sent.map(({ asksOnly }) => asksOnly)).toEqual([undefined]);
  });

  test('cancels its health check when fencing may need the device, which may allow only one session', () => {
    const world = new FenceDeviceWorld(['n1', 'n2', 'n3']);
    const watcher = world.configureDevice();
    world.fenceReach = undefined;
    world.deviceCheckMs = 15_000;
    world.sent.length = 0;
    const checker = () => world.sent.find(({ asksOnly }) => asksOnly)?.to ?? '';
    expect(world.run(30_000, () => checker() !== '')).toBe(true);
    const target = ['n1', 'n2', 'n3'].find((name) => name !== watcher && name !== checker()) ?? '';
    world.kill(target, true);
    expect(world.run(8000, () => world.fenceRuns.length > 0)).toBe(true);
    expect(world.fenceCancels).toEqual([checker()]);
    expect(world.status?.fencing.unreached).toBeUndefined();
    // A lost leader cannot send the cancellation, so the node has to cancel the check itself.
    world.sent.length = 0;
    world.fenceCancels.length = 0;
    world.boot(target);
    expect(world.run(90_000, () => checker() !== '' && checker() !== world.leader()?.name)).toBe(true);
    const asked = checker();
    world.kill(world.leader()?.name ?? '', true);
    expect(world.run(8000, () => world.fenceCancels.includes(asked))).toBe(true);
  });
});

describe('the health of a fence device', () => {
  const silent = { member: 'n2', device: 'power', problem: 'timed out' };

  test('is not changed by a single failed check', () => {
    const answers = new DeviceHealth();
    answers.record(silent, 'life 1', { nowMs: 0 });
    expect([answers.reaches('power', 'n2'), answers.version]).toEqual([undefined, 0]);
    answers.record({ ...silent, problem: '' }, 'life 1', { nowMs: 10 });
    answers.record(silent, 'life 1', { nowMs: 20 });
    expect([answers.reaches('power', 'n2'), answers.version]).toEqual([true, 1]);
    answers.record(silent, 'life 1', { nowMs: 30 });
    expect([answers.reaches('power', 'n2'), answers.version]).toEqual([false, 2]);
  });

  test('stays good for a consistently slow device, because the timeout adapts', () => {
    const answers = new DeviceHealth();
    expect(answers.overdueAfterMs('power', 'n2')).toBe(15_000);
    answers.record({ ...silent, problem: '' }, 'life 1', { nowMs: 0, tookMs: 29_000 });
    expect(answers.overdueAfterMs('power', 'n2')).toBe(58_000);
    answers.markUnresponsive('power', 'n2', 'life 1');
    expect([answers.reaches('power', 'n2'), answers.overdueAfterMs('power', 'n2')]).toEqual([false, 58_000]);
  });

  test('is inherited from the previous leader until a new check, which is due immediately', () => {
    const answers = new DeviceHealth([silent]);
    expect(answers.reaches('power', 'n2')).toBe(false);
    expect(answers.isDue('power', 'n2', 'life 1', 0)).toBe(true);
    answers.record({ ...silent, problem: '' }, 'life 1', { nowMs: 0 });
    expect(answers.reaches('power', 'n2')).toBe(true);
    expect(answers.unreached()).toEqual([]);
  });
});
