// @module-tag system
// @module-tag exclusive

import { describe, expect, onTestFinished, test } from 'vitest';
import { crash } from '../../harness/products/crash.ts';
import {
  BAD_LINK,
  expiredLeases,
  FAULTS,
  type Fault,
  LOSS,
  loss,
  NO_COST,
  SETUPS,
  targetsOf,
  trial,
} from '../../harness/products/faults.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import type { Setup } from '../../harness/products/product-cluster.ts';
import { productSkipReason } from '../../harness/products/products.ts';

const reason = productSkipReason('holdfast');
if (reason) console.warn(`the silence tolerance: skipped, ${reason}`);

/** Without watchdogs, a node that is not tolerated is fenced within this time. */
const WATCH_MS = 7000;

async function open(setup: Setup): Promise<HoldfastCluster> {
  const cluster = new HoldfastCluster(setup);
  onTestFinished(() => cluster.close());
  await cluster.open();
  return cluster;
}

test.skipIf(reason)(
  'three nodes survive a pause and a killed daemon, and do not wait for a node that is off',
  async () => {
    const cluster = await open(SETUPS.holdfast['3 nodes']);
    expect(await trial(cluster, FAULTS['Pause, 5 s'], 'active leader', WATCH_MS)).toEqual(NO_COST);
    expect(await trial(cluster, FAULTS['Daemon killed and restarted'], 'active follower', WATCH_MS)).toEqual(
      NO_COST,
    );

    // With this tolerance, only the fence device's report can end the wait in time.
    const victim = await cluster.placeOn('follower');
    await victim.holdfast('cluster timing --tolerance 60s');
    const { crashedMs, repliedMs } = await crash(cluster, victim);
    expect(cluster.records('peer-off', 0)[0]).toMatchObject({ peer: victim.name });
    expect(repliedMs - crashedMs).toBeLessThan(50_000);
  },
);

for (const [shift, [name, setup]] of Object.entries<Setup>(SETUPS.holdfast).entries())
  describe.skipIf(reason)(name, { tags: 'soak' }, () => {
    for (const [at, [title, fault]] of Object.entries<Fault>({ ...FAULTS, [LOSS]: loss(60_000) }).entries()) {
      // The targets take turns. The benchmark tries all of them.
      const targets = targetsOf(fault, setup);
      const target = targets[(at + shift) % targets.length];
      if (target)
        test(`${title} (${target}): no reset and no interruption`, async () => {
          expect(await trial(await open(setup), fault, target)).toEqual(NO_COST);
        });
    }

    test(`${BAD_LINK}: no lease expires`, async () => {
      const cluster = await open({ ...setup, links: ['link0', 'link1'] });
      const beganMs = Date.now();
      expect(await trial(cluster, loss(30_000), 'active follower')).toEqual(NO_COST);
      expect(expiredLeases(cluster, beganMs)).toBe(0);
    });
  });
