// @module-tag soak

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { freeze } from '../../harness/rack/freeze.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { buildSteppedClock } from '../../harness/rack/stepped-clock.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { pause, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a resumed guest: skipped, ${reason}`);

/** A guest that waited for its lease to expire, or for a connection to time out, would fail the test. */
const DETECTION_MS = 10_000;

/** Hosts that can be paused as by a hypervisor, which stops their clocks and their watchdogs too. */
class Guests extends NamespaceCluster {
  readonly #watchdogs = new Map<Machine, WatchdogDevice>();

  protected override async switchOn(machine: Machine, connect: () => Promise<void>): Promise<void> {
    await machine.powerOn();
    await connect();
    const watchdog = new WatchdogDevice(machine, () => this.reset(machine));
    onTestFinished(() => watchdog.stop());
    this.#watchdogs.set(machine, watchdog);
    await watchdog.install();
    await watchdog.makeAdjustable();
    this.#setLag(machine, 0);
    await buildSteppedClock(join(machine.disk, 'clock.so'), '/srv/clock-offset', { stepsMonotonic: true });
    machine.startDaemon(undefined, ['env', 'LD_PRELOAD=/srv/clock.so']);
  }

  get areArmed(): boolean {
    return this.#watchdogs.values().every(({ isArmed }) => isArmed);
  }

  async whilePaused(machine: Machine, meanwhile: () => Promise<void>): Promise<void> {
    const watchdog = this.#watchdogs.get(machine) as WatchdogDevice;
    watchdog.isPaused = true;
    const pausedMs = performance.now();
    await this.hang(machine);
    await meanwhile();
    await this.heal(machine, NETWORKS);
    // Rounded down, because a monotonic clock must not go back.
    this.#setLag(machine, Math.floor((performance.now() - pausedMs) / 1000 - 0.2));
    freeze(machine.pid, 'SIGCONT');
    watchdog.isPaused = false;
  }

  #setLag(machine: Machine, seconds: number): void {
    // The daemon has mapped the file, so it must not be truncated.
    const flag = seconds === 0 ? 'w' : 'r+';
    writeFileSync(join(machine.disk, 'clock-offset'), BigInt64Array.of(BigInt(-seconds)), { flag });
  }
}

test.skipIf(reason).for(['leader', 'follower'])(
  'a %s that was paused beyond the failover gives up its address at once',
  { timeout: 300_000 },
  async (role) => {
    const cluster = new Guests();
    onTestFinished(() => cluster.close());
    await cluster.open(3, { detectionTimeoutMs: DETECTION_MS, watchdog: WatchdogDevice.path });
    onTestFailed(() => console.log(cluster.logs(60)));
    const { leader } = await cluster.status();
    const stale = cluster.machines.find(({ name }) => (name === leader) === (role === 'leader')) as Machine;
    await cluster.configure(`property fencing-watchdog-timeout=10s
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP}
location home vip 100: ${stale.name}`);
    await until('the address', 30_000, async () => (await cluster.holderOf('vip')) === stale.name);
    await until('the watchdogs', 30_000, () => cluster.areArmed);
    const holds = async (machine: Machine) => (await machine.exec('ip', 'address')).includes(VIRTUAL_IP);
    const others = cluster.machines.filter((each) => each !== stale);

    await cluster.whilePaused(stale, async () => {
      await until('the failover', 150_000, async () => (await Promise.all(others.map(holds))).includes(true));
      // The others have given up their connections by then.
      await pause(2 * DETECTION_MS);
    });
    const resumedMs = performance.now();
    const { term } = await (others[0] as Machine).client.status();
    await until('the stop of the stale address', 120_000, async () => !(await holds(stale)));
    const overlapMs = performance.now() - resumedMs;
    console.log(`the resumed ${role} kept its address for ${Math.round(overlapMs)} ms`);
    expect(overlapMs).toBeLessThan(DETECTION_MS / 2);
    expect(await (others[0] as Machine).client.status()).toMatchObject({ term, quorate: true });
    expect(cluster.power.executed).toEqual([]);
  },
);
