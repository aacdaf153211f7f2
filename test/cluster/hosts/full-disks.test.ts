// @module-tag soak

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { warningsOf } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { run } from '../../harness/run-command.ts';
import { pause, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`full disks: skipped, ${reason}`);

const NAMES = ['m1', 'm2', 'm3'];
const MAKE_DISK = 'mkfs.ext4 -q -b 4096 -m 0 "$0.img" 64M && mount -o loop "$0.img" "$0"';
/** Takes every block, and again whenever one becomes free, as a runaway log does. */
const FILL =
  'for size in 1M 1k; do dd if=/dev/zero bs=$size >> "$0/filler" 2> /dev/null; sync -f "$0"; done; true';

describe.skipIf(reason).each(['watchdogs', 'a fence device'])(
  'the state disks of a cluster with %s',
  (fencing) => {
    const hasWatchdogs = fencing === 'watchdogs';
    const cluster = new NamespaceCluster();
    const watchdogs: WatchdogDevice[] = [];
    const diskOf = (name: string) => join(cluster.directory, name, 'state');
    const onDisks = (script: string, names = NAMES) =>
      Promise.all(names.map((name) => run('sh', ['-c', script, diskOf(name)])));
    const holder = async () =>
      cluster.machine((await until('the address', 60_000, () => cluster.holderOf('vip'))) ?? '');
    let notes = 0;

    /** Updates an attribute on each node, and returns the nodes that a warning then names. */
    async function warnedOf(code: string, machines: readonly Machine[] = cluster.machines): Promise<string> {
      for (const { client, name } of machines)
        await client.attribute({
          node: name,
          name: 'note',
          value: `${notes++}`.repeat(500),
          lifetime: 'reboot',
        });
      const warnings = warningsOf(await cluster.status()).filter((each) => each.code === code);
      return warnings
        .flatMap(({ nodes }) => nodes)
        .sort()
        .join();
    }

    async function expectUndisturbed(on: Machine): Promise<void> {
      const { nodes, failures } = await cluster.status();
      expect([await holder(), failures, cluster.power.executed]).toEqual([on, [], []]);
      expect(nodes.map(({ state, incarnation }) => [state, incarnation])).toEqual(
        NAMES.map(() => ['online', 1]),
      );
      expect(watchdogs.filter(({ hasFired }) => hasFired)).toEqual([]);
    }

    beforeAll(async () => {
      for (const name of NAMES) mkdirSync(diskOf(name), { recursive: true });
      await onDisks(MAKE_DISK);
      cluster.equip = async (machine) => {
        if (!hasWatchdogs) return;
        watchdogs.find((each) => each.machine === machine)?.stop();
        const device = new WatchdogDevice(machine, () => cluster.powerOff(machine));
        watchdogs.unshift(device);
        await device.install();
      };
      await cluster.open(3, hasWatchdogs ? { watchdog: WatchdogDevice.path } : {});
      const [, device = '', address = ''] = baseConfiguration(cluster).split('\n');
      const watchdog = `property fencing-watchdog-timeout=${WatchdogDevice.timeoutMs / 1000}s`;
      await cluster.configure(`${hasWatchdogs ? watchdog : device}\n${address}\nproperty incident-delay=1s`);
      await until('armed watchdogs', 60_000, () => watchdogs.every(({ isArmed }) => isArmed));
      await holder();
    });

    afterAll(async () => {
      for (const each of watchdogs) each.stop();
      for (const machine of cluster.machines) await cluster.powerOff(machine);
      await onDisks('umount --lazy "$0"');
      await cluster.close();
    });

    test('interrupt nothing while all refuse writes, name the cause, and recover', async () => {
      const before = await holder();
      await onDisks('chattr -R +i "$0/store"');
      await until('the warnings', 60_000, async () => (await warnedOf('DISK_STALLED')) === NAMES.join());
      await pause(100_000);
      expect((await cluster.status()).warnings.join()).toMatch(
        /The disk of m2 refuses writes \(.*not permitted/,
      );
      await onDisks('chattr -R -i "$0/store"');
      await until('the recovery', 60_000, async () => (await warnedOf('DISK_STALLED')) === '');
      await cluster.configure('rsc_defaults resource-stickiness=1');
      await expectUndisturbed(before);
    });

    test('carry a failover and a boot while all are full', async () => {
      const before = await holder();
      await until('the warnings', 60_000, async () => {
        await onDisks(FILL);
        return (await warnedOf('DISK_FULL')) === NAMES.join();
      });
      await until('an incident', 30_000, async () =>
        (await cluster.status()).incidents?.some(({ code }) => code === 'DISK_FULL'),
      );
      await cluster.configure('primitive later ocf:heartbeat:Dummy params state=/run/later');
      await expectUndisturbed(before);
      await onDisks(FILL);
      await cluster.powerOff(before);
      await until(
        'the failover',
        90_000,
        async () => ![undefined, before.name].includes(await cluster.holderOf('vip')),
      );
      await onDisks(FILL);
      await cluster.boot(before);
      await cluster.settled(90_000);
      await onDisks('rm "$0/filler"');
      await until('the recovery', 60_000, async () => (await warnedOf('DISK_FULL')) === '');
      expect(await before.holdfast('configure show later')).toContain('primitive later');
    });
  },
);
