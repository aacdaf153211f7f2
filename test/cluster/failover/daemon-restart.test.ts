// @module-tag system

import { join } from 'node:path';
import type { StatusReport } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, failResource, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

describe('a daemon that is killed and restarts before its node is declared lost', () => {
  let cluster: LoopbackCluster;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      example: join(ROOT, 'examples/first-cluster'),
      restartDelayMs: 100,
      // Failure detection is slow enough for the daemon to restart in time on a busy host.
      settings: { heartbeatIntervalMs: 500, detectionTimeoutMs: 15_000 },
    });
  });

  afterAll(async () => {
    await cluster?.close();
  });

  const statusFrom = (name: string): Promise<StatusReport> =>
    clientOf(cluster.record.members.find((member) => member.name === name)!).status({ timeoutMs: 2000 });

  /** Returns the node of the healthy service in an idle cluster. A failed service is "Started" until it stops. */
  const homeOf = (status: StatusReport): string | undefined => {
    const web = status.resources.find((resource) => resource.id === 'web');
    const isIdle = status.transition?.state === 'idle';
    return isIdle && web?.role === 'Started' && !web.failed ? web.nodes[0] : undefined;
  };

  /** Returns the fail count of the service on a node. */
  const failCount = (status: StatusReport, node: string): number =>
    status.failures
      .filter((failure) => failure.resource === 'web' && failure.node === node)
      .reduce((sum, failure) => sum + failure.failCount, 0);

  test('keeps its fail counts and its running services, and causes no fencing', async () => {
    const first = cluster.record.members[0]!.name;
    const home = await until('the service', 30_000, async () => homeOf(await statusFrom(first)));
    const witness = cluster.record.members.find((member) => member.name !== home)!.name;
    failResource(cluster.record, 'web');
    await until('a failure that was dealt with', 30_000, async () => {
      const status = await statusFrom(witness);
      return failCount(status, home) === 1 && homeOf(status) === home;
    });
    const before = cluster.supervisor.pidOf(home);
    await pause(1000);
    killNode(cluster.record, home);
    await until('the daemon again', 30_000, () => {
      const pid = cluster.supervisor.pidOf(home);
      return pid !== undefined && pid !== before;
    });
    const after = await until('the member with authority and its service', 60_000, async () => {
      const status = await statusFrom(witness);
      const node = status.nodes.find(({ name }) => name === home);
      return node?.state === 'online' && node.incarnation === 2 && homeOf(status) === home && status;
    });
    expect(failCount(after, home)).toBe(1);
    expect(after.fencing.history).toEqual([]);
  });
});
