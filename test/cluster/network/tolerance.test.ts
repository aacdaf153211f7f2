// @module-tag soak
// @module-tag exclusive
// @module-tag load

import { expect, test } from 'vitest';
import { crash } from '../../harness/products/crash.ts';
import { FAULTS, NO_COST, SETUPS, trial } from '../../harness/products/faults.ts';
import { open, reason } from './tolerant-cluster.ts';

/** Without watchdogs, a node that is not tolerated is fenced within this time. */
const WATCH_MS = 7000;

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
