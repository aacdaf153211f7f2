// @module-tag soak

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { downtimeOf, incidentsIn } from '@holdfast/admin';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ControlClient } from '../../../packages/libraries/client/src/index.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

describe('an outage of the whole cluster', () => {
  let cluster: LoopbackCluster;
  let client: ControlClient;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      example: join(ROOT, 'examples/first-cluster'),
      restartDelayMs: 3_600_000,
    });
    client = new ControlClient({ socketPath: cluster.machine('n1').socket });
    await settled();
  });
  afterAll(() => cluster?.close());

  const events = async () => (await client.history({ sinceMs: 0, untilMs: Date.now() })).events;
  const outages = async () => incidentsIn(await events()).filter(({ code }) => code === 'CLUSTER_OUTAGE');

  /** Waits until everything runs, and then until every node has recorded that. */
  async function settled(): Promise<void> {
    await until('all nodes and resources', 120_000, async () => {
      const { nodes, resources } = await client.status();
      const isRunning = resources.length > 0 && resources.every(({ role }) => role === 'Started');
      return isRunning && nodes.every(({ state }) => state === 'online');
    });
    await pause(8000);
  }

  test('a loss of power is reported once, with its downtime', async () => {
    expect(await outages()).toEqual([]);
    const lostMs = Date.now();
    await Promise.all(cluster.machines.map((node) => cluster.powerOff(node)));
    // A real host also loses the agents' runtime files. With them, `data`, which has no process, would still run.
    for (const { agentsDirectory } of cluster.record.members) rmSync(agentsDirectory, { recursive: true });
    await pause(10_000);
    for (const node of cluster.machines) await cluster.boot(node);
    await settled();
    const [outage, ...others] = await outages();
    expect(others).toEqual([]);
    expect(outage?.resources.toSorted()).toEqual(['data', 'endpoint', 'visitors', 'web']);
    expect(Math.abs((outage?.sinceMs ?? 0) - lostMs)).toBeLessThan(35_000);
    const downtime = downtimeOf(await events(), undefined, { sinceMs: 0, untilMs: Date.now() });
    expect(downtime.filter(({ totalMs }) => totalMs > 10_000)).toHaveLength(4);
    const history = await cluster.machine('n1').holdfast('history');
    expect(history).toMatch(/! .*The whole cluster was down for about/);
  });

  test('a rolling loss of power and a clean stop are not reported', async () => {
    for (const node of cluster.machines) {
      const other = new ControlClient({ socketPath: cluster.machines.find((each) => each !== node)!.socket });
      await cluster.powerOff(node);
      await until(`the fencing of ${node.name}`, 60_000, async () =>
        (await other.status()).nodes.some(({ name, state }) => name === node.name && state === 'fenced'),
      );
      await cluster.boot(node);
      await settled();
    }
    await client.stopAll();
    await until('the stop', 60_000, () =>
      cluster.machines.every(({ name }) => !cluster.supervisor.pidOf(name)),
    );
    for (const node of cluster.machines) await cluster.boot(node);
    await settled();
    expect(await outages()).toHaveLength(1);
  });
});
