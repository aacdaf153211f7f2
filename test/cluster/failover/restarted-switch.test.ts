// @module-tag soak

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { randomNumbers } from '../random/random-numbers.ts';

const ROUNDS = Number(process.env.HOLDFAST_SWITCHES ?? 20);
const LINKS = ['link0', 'link1'] as const;
/** Maximum time between the first and the last switch port coming back up. Milliseconds. */
const PORT_SPREAD_MS = 3000;

const reason = namespacesSkipReason();
if (reason) console.warn(`restarted switches: skipped, ${reason}`);

describe.skipIf(reason).each([3, 5, 2])('%i nodes and their fence device on one switch', (count) => {
  const cluster = new NamespaceCluster();
  const seed = Number(process.env.HOLDFAST_SEED ?? Date.now() % 1_000_000);
  const random = randomNumbers(seed);

  beforeAll(async () => {
    await cluster.open(count, SHIPPED_TIMING);
    // The fence device fails along with the switch. Stickiness keeps other resources from moving as a result.
    await cluster.configure(`${baseConfiguration(cluster)}\nrsc_defaults resource-stickiness=1`);
    await until('the virtual IP', 60_000, () => cluster.holderOf('vip'));
    await cluster.settled();
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(`seed ${seed}`, cluster.logs(60));
  });

  afterAll(() => cluster.close());

  /** Runs a repair after a random delay. */
  async function later(happen: () => Promise<void> | void): Promise<void> {
    await pause(random() * PORT_SPREAD_MS);
    await happen();
  }

  test(
    `the switch restarts ${ROUNDS} times, and no node is fenced`,
    async () => {
      for (let round = 1; round <= ROUNDS; round++) {
        // A node that has just reconnected may not have a status yet, so ask the leader.
        const runner = (await cluster.settled()).resources.find(({ id }) => id === 'vip')?.nodes[0];
        const beganMs = Date.now();
        cluster.power.dead = true;
        await Promise.all(cluster.machines.map((machine) => cluster.network.cut(machine, LINKS)));
        await pause(2000 + random() * 10_000);
        const ports = cluster.machines.map((machine) => later(() => cluster.network.heal(machine, LINKS)));
        const power = later(() => {
          cluster.power.dead = false;
        });
        await Promise.all([...ports, power]);
        await cluster.settled();
        expect(cluster.power.executed, `round ${round}`).toEqual([]);
        expect(viewSince(cluster.observer!, beganMs).servedBy).toEqual([runner]);
      }
    },
    ROUNDS * 90_000,
  );
});
