// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { once } from 'node:events';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { reason, restartWith } from './mixed-suite.ts';
import { buildReleased, LAST_RELEASE } from './released-version.ts';

const STORE_PORT = 9000;
const CONFIGURATION = `property fencing-watchdog-timeout=5s
primitive address ocf:holdfast:vip params ip=${VIRTUAL_IP} cidr_netmask=24 op monitor interval=10s`;

type ThirdVote = 'a witness' | 'an S3 tiebreaker';

/** Forms a pair of the released version, as its manual describes it. */
async function form(cluster: NamespaceCluster, vote: ThirdVote): Promise<void> {
  const first = cluster.machine('m1');
  await first.holdfast('cluster init --name shop --machines 0');
  for (const machine of cluster.machines.slice(1)) {
    const printed = await first.holdfast(`cluster token ${machine.name === 'm3' ? '--witness' : ''}`);
    await machine.holdfast(`cluster join ${/hf1\.\S+/.exec(printed)?.[0]}`);
  }
  await cluster.settled();
  await cluster.configure(CONFIGURATION);
  if (vote === 'a witness') return;
  const server = join(ROOT, 'test/harness/rack/object-server.mjs');
  const store = cluster.spawnClient(process.execPath, server, CLIENT_ADDRESS, String(STORE_PORT));
  onTestFinished(() => void store.kill());
  await once(store.stdout!, 'data');
  await first.holdfast(`cluster tiebreaker http://${CLIENT_ADDRESS}:${STORE_PORT}/shop/ha`);
}

describe.skipIf(reason)('the rolling upgrade of a pair with watchdogs', { timeout: 600_000 }, () => {
  test.each<ThirdVote>(['a witness', 'an S3 tiebreaker'])('and %s resets no host', async (vote) => {
    const cluster = new NamespaceCluster();
    const watchdogs = new Map<Machine, WatchdogDevice>();
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') console.error(cluster.logs(60));
      for (const each of watchdogs.values()) each.stop();
      await cluster.close();
    });
    cluster.equip = async (machine) => {
      const device = new WatchdogDevice(machine, () => cluster.powerOff(machine));
      watchdogs.set(machine, device);
      await device.install();
      await device.makeAdjustable();
    };
    const settings = { ...SHIPPED_TIMING, watchdog: WatchdogDevice.path };
    await cluster.open(vote === 'a witness' ? 3 : 2, settings, buildReleased(LAST_RELEASE), () =>
      form(cluster, vote),
    );
    const awaitWatchdogs = () =>
      until('armed watchdogs', 60_000, () => [...watchdogs.values()].every(({ isArmed }) => isArmed));
    const choose = (machine: Machine) =>
      machine.script(`HOLDFAST_SOCKET=${machine.socket} ${HOLDFAST} cluster watchdog emulated 2>&1`);
    await awaitWatchdogs();

    for (const machine of cluster.machines.toReversed()) {
      await restartWith(machine, ROOT);
      await cluster.settled();
      await awaitWatchdogs();
      await until('the address', 60_000, () => cluster.holderOf('address'));
      if (machine.name === 'm2') await expect(choose(machine)).rejects.toThrow('m1 runs an earlier version');
    }
    expect(await choose(cluster.machine('m1'))).toContain('watchdog fencing is on');
    const { nodes, votes } = await cluster.status();
    expect(nodes.filter(({ watchdogMs }) => watchdogMs === undefined)).toEqual([]);
    expect(votes.total + Number(votes.object !== undefined)).toBe(3);
    expect([...watchdogs.values()].filter(({ hasFired }) => hasFired)).toEqual([]);

    // The watchdogs and the third vote still do their work.
    const holder = cluster.machine(await until('the address', 60_000, () => cluster.holderOf('address')));
    const beganMs = Date.now();
    await cluster.powerOff(holder);
    await until('the failover', 90_000, () => {
      const { servedBy, isAway } = viewSince(cluster.observer!, beganMs);
      return !isAway && servedBy.length > 0 && servedBy.at(-1) !== holder.name;
    });
  });
});
