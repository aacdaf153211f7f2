// @module-tag system

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { killService, processOf } from './kill-service.ts';

/** The interval is so long that no recurring monitor runs during this test. */
const CONFIGURATION = `
property fencing-enabled=false
primitive sleeper ocf:holdfast:service params command="exec sleep 1000" op monitor interval=10min timeout=30s
`;

/** Delays between entering maintenance mode and killing the process. */
const DELAYS_MS = [0, 10, 30, 100, 300];

describe('a service whose process is killed', () => {
  let cluster: LoopbackCluster;
  const client = () => clientOf(cluster.record.members[0]!);
  const recovered = () =>
    until('the end of its recovery', 60_000, async () => {
      const { transition } = await client().status({ timeoutMs: 1000 });
      return transition?.state === 'idle';
    });

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 1, restartDelayMs: 100 });
    await loadConfiguration(client(), CONFIGURATION, 'killed-service.crm');
    await until('the monitor of the service', 60_000, async () => {
      const { resources } = await client().status();
      return resources.some(({ id, role }) => id === 'sleeper' && role === 'Started');
    });
  });

  afterAll(async () => {
    await cluster?.close();
  });

  test('is recovered long before its next monitor, and counted as failed', async () => {
    await killService(cluster, 'sleeper');
    const { failures } = await client().status();
    expect(failures).toMatchObject([{ resource: 'sleeper', failCount: 1 }]);
  });

  test('is also recovered early after a restart of the daemon', async () => {
    // The previous test returns before the start has finished, and an interrupted start is a different case.
    await recovered();
    const { node } = processOf(cluster, 'sleeper')!;
    const before = cluster.supervisor.pidOf(node);
    killNode(cluster.record, node);
    await until('the daemon again', 30_000, () => cluster.supervisor.pidOf(node) !== before);
    await until('the service under its care', 60_000, async () => {
      const { nodes, resources } = await client().status({ timeoutMs: 1000 });
      return nodes[0]?.incarnation === 2 && resources.some(({ role }) => role === 'Started');
    });
    await killService(cluster, 'sleeper');
  });

  // Depending on the delay, the monitor is being cancelled, is running because of the exit, or is gone.
  test('is reported but not recovered in maintenance mode, however soon after entering it', async () => {
    const happened = (what: string, sinceMs: number, fields: Readonly<Record<string, unknown>> = {}) =>
      until(what, 30_000, async () => {
        const { events } = await client().history({ sinceMs, untilMs: Date.now() });
        const matches = (eventFields: object) =>
          Object.entries(fields).every(
            ([name, value]) => (eventFields as Record<string, unknown>)[name] === value,
          );
        return events.some((each) => each.event === what && each.atMs >= sinceMs && matches(each.fields));
      });
    const maintain = (on: boolean) =>
      loadConfiguration(client(), `property fencing-enabled=false maintenance-mode=${on}`, 'maintenance.crm');
    for (const delayMs of DELAYS_MS) {
      await maintain(false);
      const { pid } = await until('the service', 30_000, () => processOf(cluster, 'sleeper'));
      await recovered();
      await maintain(true);
      await pause(delayMs);
      const killedMs = Date.now();
      process.kill(pid, 'SIGKILL');
      await Promise.any([
        happened('process-ended', killedMs),
        happened('operation-ended', killedMs, { resource: 'sleeper', failed: true }),
      ]);
      await until('its end', 30_000, () => processOf(cluster, 'sleeper') === undefined);
    }
  });
});
