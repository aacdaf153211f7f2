// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { reason, restartWith } from './mixed-suite.ts';
import { buildReleased, LAST_RELEASE as LAST } from './released-version.ts';

const CONFIGURATION = `property fencing-enabled=false
rsc_defaults resource-stickiness=100
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} nic=eth2 op monitor interval=2s meta guarantee=availability
`;

describe.skipIf(reason)('a floating IP on two nodes of the last release, without fencing', () => {
  const cluster = new NamespaceCluster();

  beforeAll(async () => {
    await cluster.open(2, {}, buildReleased(LAST));
    await cluster.configure(CONFIGURATION);
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
  });

  /** Returns the nodes whose kernel has the address. */
  async function holders(): Promise<Machine[]> {
    const lists = await Promise.all(cluster.machines.map((machine) => machine.exec('ip', 'address')));
    return cluster.machines.filter((_, at) => lists[at]?.includes(`${VIRTUAL_IP}/`));
  }

  function soleHolder(): Promise<Machine> {
    return until('one holder that serves the client', 60_000, async () => {
      await cluster.settled();
      const [holder, ...others] = await holders();
      const { servedBy, isAway } = viewSince(cluster.observer!, Date.now() - 500);
      return others.length === 0 && !isAway && servedBy.join() === holder?.name ? holder : undefined;
    });
  }

  /** Restarts the holder's daemon with this version, which hands the address to the other node. */
  async function upgradeHolder(): Promise<void> {
    const holder = await soleHolder();
    const beganMs = Date.now();
    await restartWith(holder, ROOT);
    const next = await soleHolder();
    expect(next.name).not.toBe(holder.name);
    // The address may have left before the client's next request.
    const { servedBy, awayMs } = viewSince(cluster.observer!, beganMs);
    expect([[next.name], [holder.name, next.name]]).toContainEqual(servedBy);
    expect(awayMs).toBeLessThan(5000);
    expect(cluster.observer!.overlapsSince(beganMs)).toEqual([]);
  }

  /** Gives the address to a node, by a standby of the other one. */
  async function moveTo(target: Machine): Promise<void> {
    const other = cluster.machines.find((each) => each !== target)!;
    await other.holdfast(`node standby ${other.name} --wait 30s`);
    await other.holdfast(`node online ${other.name}`);
    expect((await soleHolder()).name).toBe(target.name);
  }

  async function cutOff(holder: Machine): Promise<void> {
    await moveTo(holder);
    await cluster.cut(holder, NETWORKS);
    await until('the takeover', 30_000, async () => (await holders()).some((each) => each !== holder));
    await cluster.heal(holder, NETWORKS);
    await soleHolder();
  }

  test('moves with each restart, and has one holder again after a partition between the versions', async () => {
    await upgradeHolder();
    const old = await soleHolder();
    for (const machine of cluster.machines) await cutOff(machine);
    await moveTo(old);
    await upgradeHolder();
    const { failures, warnings } = await cluster.status();
    expect([failures, warnings.filter((text) => text.includes('feature level'))]).toEqual([[], []]);
  });
});
