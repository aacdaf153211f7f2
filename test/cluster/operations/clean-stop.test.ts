// @module-tag system

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import {
  findOverlappingInstances,
  ServicePoller,
} from '../../../packages/programs/lab/src/service-poller.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

/** The supervisor restarts a daemon after this time, unless it exited with code 0. */
const RESTART_MS = 100;

describe('SIGTERM to the daemon on the node that runs the service', () => {
  let cluster: LoopbackCluster;
  let poller: ServicePoller;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      example: join(ROOT, 'examples/first-cluster'),
      restartDelayMs: RESTART_MS,
    });
    poller = new ServicePoller({ endpoint: cluster.record.endpoint });
    poller.start();
  });

  afterAll(async () => {
    await poller?.stop();
    await cluster?.close();
  });

  const statusFrom = (name: string): Promise<StatusReport> =>
    clientOf(cluster.record.members.find((member) => member.name === name)!).status({ timeoutMs: 1000 });

  const runningOn = (status: StatusReport): string | undefined => {
    const web = status.resources.find((resource) => resource.id === 'web');
    return web?.role === 'Started' ? web.nodes[0] : undefined;
  };

  test('moves the service away first, exits with code 0 and causes no fencing', async () => {
    const first = cluster.record.members[0]!.name;
    const home = await until(
      'the service',
      30_000,
      async () => poller.lastResponse && runningOn(await statusFrom(first)),
    );
    const witness = cluster.record.members.find((member) => member.name !== home)!.name;
    const pid = cluster.supervisor.pidOf(home)!;
    process.kill(pid, 'SIGTERM');
    await until('the end of the daemon', 20_000, () => cluster.supervisor.pidOf(home) === undefined);
    const after = await until('the service elsewhere', 20_000, async () => {
      const status = await statusFrom(witness);
      const now = runningOn(status);
      const hasLeft = status.nodes.find((node) => node.name === home)?.state === 'offline';
      return now !== undefined && now !== home && hasLeft && status;
    });
    expect(after.fencing.history).toEqual([]);
    // The supervisor does not restart a daemon that exited with code 0.
    await pause(5 * RESTART_MS);
    expect(cluster.supervisor.pidOf(home)).toBeUndefined();
    cluster.supervisor.start(cluster.record.members.find((member) => member.name === home)!);
    await until('the return of the member', 20_000, async () => {
      const node = (await statusFrom(witness)).nodes.find((candidate) => candidate.name === home);
      return node?.state === 'online' && node.voter;
    });
    expect(findOverlappingInstances(poller.samples)).toEqual([]);
  });

  test('exits with code 0 while it is still starting', async () => {
    const { supervisor, record } = cluster;
    const member = record.members[2]!;
    const stop = async () => {
      process.kill(supervisor.pidOf(member.name)!, 'SIGTERM');
      await until('the exit of the daemon', 30_000, () => supervisor.pidOf(member.name) === undefined);
    };
    await stop();
    supervisor.start(member);
    // The daemon writes this file after it has opened its store, and before it creates the member.
    const pid = String(supervisor.pidOf(member.name));
    const hasOpenedStore = () =>
      existsSync(member.pidFile) && readFileSync(member.pidFile, 'utf8').trim() === pid;
    for (const endMs = Date.now() + 30_000; !hasOpenedStore() && Date.now() < endMs;) await pause(2);
    await stop();
    // The supervisor would restart a daemon that exited with another code.
    await pause(15 * RESTART_MS);
    expect(supervisor.pidOf(member.name)).toBeUndefined();
    expect(readFileSync(member.logFile, 'utf8')).not.toContain('"level":"fatal"');
  });
});
