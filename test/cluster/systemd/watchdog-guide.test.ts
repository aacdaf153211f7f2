// @module-tag soak
// @module-tag exclusive

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { buildUpgradeRoot } from '../../harness/containers/postgres-root.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import { ShopDatabase, shopSkipReason } from './shop-database.ts';

const reason = shopSkipReason();
if (reason) console.warn(`the tutorial with watchdogs: skipped, ${reason}`);

const PAGE = 'first-cluster.md';
/** Longer than the timeout with which the daemons arm their watchdogs. */
const EXPIRY_MS = 12_000;

describe.skipIf(reason)('three hosts with watchdogs and no fence device', { timeout: 600_000 }, () => {
  const shop = new ShopDatabase();
  const { cluster, reader } = shop;
  const resets = () => cluster.power.executed.map(({ machine }) => machine);
  const armed = () => cluster.machines.map((each) => cluster.watchdogs?.get(each)?.isArmed);
  const unplug = (node: string) => cluster.machine(node).type('mv /dev/watchdog0 /dev/unplugged');
  const plug = (node: string) => cluster.machine(node).type('mv /dev/unplugged /dev/watchdog0');

  beforeAll(async () => {
    buildUpgradeRoot();
    await cluster.open({ gigabytes: 6, watchdogs: true });
    await reader.onAll('systemctl enable --now postgresql');
    reader.replacements.set('192.0.2.20', addressOf('public', 120));
  }, 1_800_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await shop.explain();
  });

  test('a host without a watchdog creates no cluster', async () => {
    await unplug('m1');
    await expect(shop.holdfast('cluster init --watchdog emulated')).rejects.toThrow(
      /there is no hardware or emulated watchdog.*add a watchdog/s,
    );
    await cluster.machine('m1').type('test ! -e /etc/holdfast/holdfast.json');
    await plug('m1');
  });

  test('at most five commands create a database that survives a pulled plug', async () => {
    await reader.follow(PAGE, 'Create the cluster');
    await shop.startClient(await reader.follow(PAGE, 'Create a database'));
    await reader.follow(PAGE, 'Check the cluster');
    expect(reader.commands).toBeLessThanOrEqual(5);
    expect(await shop.primary()).toBe('m1');
    await cluster.powerOff(cluster.machine('m1'));
    await reader.follow(PAGE, 'Pull the plug');
    await shop.expectCommits();
    const gaps = shop.commits.map(({ atMs }, at) => atMs - (shop.commits[at - 1]?.atMs ?? atMs));
    console.log(`no commit for ${Math.round(Math.max(...gaps))} ms after the pulled plug`);
    await cluster.boot(cluster.machine('m1'));
    await until('the return of m1', 120_000, () => shop.healthy());
    expect([armed(), resets()]).toEqual([[true, true, true], []]);
  });

  test('a daemon that is killed, upgraded or restarted resets no host', async () => {
    const primary = cluster.machine(await shop.primary());
    await shop.expectNoFailure(async () => {
      await primary.type('systemctl kill --kill-whom=main --signal=KILL holdfastd');
      await pause(EXPIRY_MS);
    });
    for (const machine of cluster.machines) {
      await machine.type('dpkg -i /mnt/shared/holdfast.deb && systemctl restart holdfastd');
      await until('its return', 120_000, () => shop.healthy());
    }
    await shop.expectCommits();
    expect([armed(), resets()]).toEqual([[true, true, true], []]);
  });

  test('maintenance disarms the watchdogs, so that even a frozen daemon resets no host', async () => {
    await shop.holdfast('maintenance on');
    await until('disarmed watchdogs', 30_000, () => !armed().includes(true));
    expect(await shop.holdfast('cluster watchdog emulated')).toContain('m2: the watchdog will be armed when');
    const signal = (name: string) =>
      cluster.machine('m2').type(`systemctl kill --kill-whom=main --signal=${name} holdfastd`);
    await shop.expectNoFailure(async () => {
      await signal('STOP');
      await pause(EXPIRY_MS);
      await signal('CONT');
      await shop.holdfast('status --wait m2=online --within 1min');
    });
    await shop.holdfast('maintenance off');
    await until('armed watchdogs', 30_000, () => !armed().includes(false));
    expect(resets()).toEqual([]);
  });

  test('one node without a device keeps watchdog fencing off, until it has one', async () => {
    expect(await shop.holdfast('cluster watchdog off')).toContain('m3: no watchdog is armed');
    expect(armed()).toEqual([false, false, false]);
    await unplug('m3');
    await expect(shop.holdfast('cluster watchdog emulated')).rejects.toThrow(
      /on m3, there is no hardware or/,
    );
    expect(await shop.holdfast('configure show')).not.toContain('watchdog');
    await plug('m3');
    await reader.follow('fencing.md', 'Watchdog');
    expect(armed()).toEqual([true, true, true]);
  });

  test('a node that starts without its device is reported, and arms it once it is there', async () => {
    await unplug('m3');
    await cluster.machine('m3').type('systemctl restart holdfastd');
    await shop.shows('cluster check; true', /PROBLEM +watchdog +cannot be armed: on m3/);
    await plug('m3');
    await until('the watchdog of m3', 30_000, () => !armed().includes(false));
    await shop.healthy();
  });

  test('the test of fencing passes only if the watchdog resets the host', async () => {
    const node = (await shop.primary()) === 'm3' ? 'm2' : 'm3';
    expect(await shop.holdfast(`cluster check --fence ${node} --yes`)).toContain(`fencing of ${node} works`);
    expect(resets()).toEqual([node]);
    await shop.healthy();
    cluster.watchdogs!.get(cluster.machine(node))!.isPaused = true;
    await expect(shop.holdfast(`cluster check --fence ${node} --yes`)).rejects.toThrow('has not reset it');
    await shop.shows('status', new RegExp(`no watchdog is armed\\s+on\\s+${node}`));
    await shop.expectCommits();
  });
});
