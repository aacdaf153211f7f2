// @module-tag soak

import { join } from 'node:path';
import type { StatusReport } from '@holdfast/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Maintenance } from '../../../packages/programs/cli/src/commands/maintenance.ts';
import { runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { ServicePoller } from '../../../packages/programs/lab/src/service-poller.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

let cluster: LoopbackCluster;
let poller: ServicePoller;

beforeAll(async () => {
  cluster = await startLoopbackCluster({ example: join(ROOT, 'examples/first-cluster') });
  // The timeout is long, so that only a response that never arrives counts as lost.
  poller = new ServicePoller({ endpoint: cluster.record.endpoint, intervalMs: 50, timeoutMs: 5000 });
});

afterAll(async () => {
  await poller?.stop();
  await cluster?.close();
});

/** Excludes fence devices. In maintenance a restarted daemon does not start them, but can still use them. */
const servicesOf = ({ resources }: StatusReport) =>
  resources.filter(({ agent }) => !agent.startsWith('stonith:'));

const incarnationOf = ({ nodes }: StatusReport, name: string) =>
  nodes.find((node) => node.name === name)?.incarnation ?? 0;

/** Waits until every node is online, every service is running and the cluster is idle. */
async function awaitSettled(): Promise<StatusReport> {
  return until('a cluster at rest', 60_000, async () => {
    const status = await clientOf(cluster.record.members[0]!).status({ timeoutMs: 5000 });
    const absent = status.nodes.filter(({ state, voter }) => state !== 'online' || !voter);
    const idle = servicesOf(status).filter(({ role }) => role !== 'Started');
    if (absent.length + idle.length === 0 && status.transition?.state === 'idle') return status;
    throw new Error(JSON.stringify({ absent, idle, transition: status.transition }));
  });
}

test('a rolling restart of the daemons in maintenance fails no request of a client that polls every 50 ms', async () => {
  const maintain = async (state: 'on' | 'off') => {
    const outcome = await runAt(cluster.record.members[0]!.socket, Maintenance, [state, '--yes']);
    expect(outcome).toMatchObject({ code: 0 });
  };
  const homes = (status: StatusReport) => servicesOf(status).map(({ id, nodes }) => `${id} ${nodes.join()}`);
  const before = await awaitSettled();
  poller.start();
  await until('the first answer', 20_000, () => poller.lastResponse !== undefined);
  const first = poller.samples.length;
  await maintain('on');
  await awaitSettled();
  for (const member of cluster.record.members) {
    const pid = cluster.supervisor.pidOf(member.name)!;
    process.kill(pid, 'SIGTERM');
    await until(
      `the end of ${member.name}`,
      60_000,
      () => cluster.supervisor.pidOf(member.name) === undefined,
    );
    // The supervisor does not restart a daemon that exited with code 0.
    await pause(200);
    expect(cluster.supervisor.pidOf(member.name)).toBeUndefined();
    cluster.supervisor.start(member);
    // A follower's last status report may predate the exit and still show the old incarnation as online.
    await until(`the next incarnation of ${member.name}`, 60_000, async () => {
      const status = await clientOf(cluster.record.members[0]!).status({ timeoutMs: 5000 });
      return incarnationOf(status, member.name) > incarnationOf(before, member.name);
    });
    await awaitSettled();
  }
  await maintain('off');
  // Wait until every monitor has run.
  await pause(6000);
  const after = await awaitSettled();
  await poller.stop();
  const answers = poller.samples.slice(first);
  expect(answers.length).toBeGreaterThan(100);
  expect(answers.filter(({ identity }) => identity === null)).toEqual([]);
  expect(new Set(answers.map(({ identity }) => identity?.startId)).size).toBe(1);
  expect(homes(after)).toEqual(homes(before));
  expect(after.fencing.history).toEqual([]);
  expect(after.failures).toEqual([]);
});
