// @module-tag soak
// @module-tag slow

import { describe, expect, onTestFinished, test } from 'vitest';
import { warningsOf } from '../../../packages/libraries/client/src/index.ts';
import { viewSince } from '../../harness/clients/client-view.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { bmcSkipReason } from '../../harness/rack/bmc.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason() ?? bmcSkipReason();
if (reason) console.warn(`two nodes with BMCs: skipped, ${reason}`);

/** Well below the 90 s for which the waiting node of a tie waits if it has no evidence. */
const LIMIT_MS = 30_000;
/** A node trusts the silence of its peer only after a few seconds of contact. */
const CONTACT_MS = 3000;

/** Starts a cluster that has never fenced. At the end of the test, the address must never have had two holders. */
async function openPair() {
  const detectionMs = GENEROUS_TIMING.detectionTimeoutMs;
  const cluster = new HoldfastCluster({
    nodes: 2,
    detectionMs,
    vip: 'vip',
    dummies: 0,
    fencing: 'ipmi',
    holdfast: { keepsTolerance: true },
  });
  onTestFinished(() => cluster.close());
  cluster.power.keepsOff.clear();
  cluster.bootMs = 0;
  await cluster.open();
  const observer = cluster.observe();
  onTestFinished(() => expect(observer.overlapsSince(0)).toEqual([]));
  await pause(CONTACT_MS);
  const active = await until(
    'the address',
    LIMIT_MS,
    () => observer.arp.length > 0 && [...cluster.watcher.holders][0],
  );
  const idle = cluster.machines.find((each) => each !== active) as Machine;
  const servedBy = () => viewSince(observer, 0).servedBy;
  const switchedOff = () => cluster.power.executed.map(({ machine }) => machine);
  return {
    cluster,
    active,
    idle,
    servedBy,
    switchedOff,
    awaitTakeover: () => until('the takeover', LIMIT_MS, () => servedBy().includes(idle.name)),
    async awaitReturn(node: Machine) {
      await until('the power-on', LIMIT_MS, () => cluster.running.has(node));
      await node.awaitDaemon();
      await cluster.settled(LIMIT_MS);
    },
  };
}

describe.skipIf(reason)('two nodes with BMCs and the unchanged fence_ipmilan', () => {
  test.each([
    ['a power loss', 'powerOff'],
    ['a hang', 'hang'],
  ] as const)('after %s, the address moves and the host comes back', async (_, fault) => {
    const { cluster, active, switchedOff, awaitTakeover, awaitReturn } = await openPair();

    await cluster[fault](active);

    await awaitTakeover();
    // A hung host is silent, so only the watcher can tell whether it still had the address.
    expect(cluster.watcher.holders.has(active)).toBe(false);
    await awaitReturn(active);
    expect(switchedOff()).toEqual(fault === 'hang' ? [active.name] : []);
  });

  test('a host with a dead mainboard fails over, and the status warns that it stays off', async () => {
    const { cluster, active, idle, awaitTakeover } = await openPair();
    await idle.holdfast(`resource param fence-${active.name} set pcmk_on_timeout 4s`);
    await cluster.settled();
    cluster.bmcs.get(active)!.hasDeadMainboard = true;

    await cluster.powerOff(active);

    await awaitTakeover();
    await until('the warning', LIMIT_MS, async () =>
      warningsOf(await cluster.status()).some(({ code }) => code === 'POWER_ON_FAILED'),
    );
    expect(active.poweredOn).toBe(false);
  });

  test('a cut cluster link resets only the idle node', async () => {
    const { cluster, active, idle, servedBy, switchedOff, awaitReturn } = await openPair();

    await cluster.cut(idle);

    await until('the reset', LIMIT_MS, () => switchedOff().length > 0);
    await awaitReturn(idle);
    expect(switchedOff()).toEqual([idle.name]);
    expect(servedBy()).toEqual([active.name]);
  });

  test('`node fence` breaks a tie in maintenance', async () => {
    const { cluster, active, idle, servedBy, switchedOff, awaitReturn } = await openPair();
    await active.holdfast('maintenance on');
    await cluster.cut(idle);
    await until('the tie', LIMIT_MS, async () => !(await active.client.status({ timeoutMs: 1000 })).quorate);
    expect(switchedOff()).toEqual([]);

    await active.holdfast(`node fence ${idle.name}`, LIMIT_MS);

    await awaitReturn(idle);
    expect(switchedOff()).toEqual([idle.name]);
    expect(servedBy()).toEqual([active.name]);
  });
});
