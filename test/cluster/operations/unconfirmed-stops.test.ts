// @module-tag soak

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ClusterStop } from '../../../packages/programs/cli/src/commands/cluster/stop.ts';
import { Configure } from '../../../packages/programs/cli/src/commands/configure/index.ts';
import { NodeMaintenance } from '../../../packages/programs/cli/src/commands/node/maintenance.ts';
import { ResourceStop } from '../../../packages/programs/cli/src/commands/resource/stop.ts';
import { Ticket } from '../../../packages/programs/cli/src/commands/ticket.ts';
import { type Runnable, runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { until } from '../../harness/timing.ts';

let cluster: LoopbackCluster;

const member = (index: number) => cluster.record.members[index]!;
const status = () => clientOf(member(0)).status();
const run = (command: Runnable, ...argv: string[]) => runAt(member(0).socket, command, argv);
const isRunning = (name: string) => cluster.supervisor.pidOf(name) !== undefined;

beforeEach(async () => {
  cluster = await startLoopbackCluster({ restartDelayMs: 600_000 });
});
afterEach(async () => {
  process.exitCode = 0;
  await cluster?.close();
});

async function configure(...words: string[]): Promise<void> {
  expect(await run(Configure, ...words)).toMatchObject({ code: 0 });
}

/** Starts a service whose stop lasts until the returned function is called, and begins to stop the cluster. */
async function beginSlowStop(flagOfStop = '--all') {
  const flag = join(cluster.directory, 'may-stop');
  const command = `command=trap 'until [ -e ${flag} ]; do sleep 0.1; done; exit 0' TERM; while :; do sleep 0.1; done`;
  await configure(
    'primitive',
    'slow',
    'ocf:holdfast:service',
    'params',
    command,
    'stop_timeout=50s',
    'op',
    'stop',
    'timeout=60s',
  );
  await until('the service', 30_000, async () => (await status()).resources[0]?.role === 'Started');
  const outcome = run(ClusterStop, '--yes', flagOfStop);
  await until('the stop', 30_000, async () => (await status()).resources[0]?.role === 'Stopping');
  return { outcome, finish: () => writeFileSync(flag, '') };
}

test('commands that wait for a stop fail, and name the lost node that still runs a clone instance', async () => {
  const change = { granted: 'true', expires: String(Math.floor(Date.now() / 1000) + 3600) };
  await clientOf(member(0)).siteTicket({ id: 'main', change });
  await configure('primitive', 'app', 'ocf:holdfast:service', 'params', 'command=sleep 600');
  await configure('clone', 'apps', 'app');
  await configure('rsc_ticket', 'needs', 'main:', 'apps', 'loss-policy=stop');
  await until('all instances', 30_000, async () => {
    const { resources, tickets } = await status();
    return (
      resources[0]?.copies?.filter(({ role }) => role === 'Started').length === 3 && tickets?.[0]?.usedBy[0]
    );
  });
  expect((await run(NodeMaintenance, 'n3')).err).toContain('needs ticket main, which has an expiry');
  expect((await run(Ticket, 'grant', 'main', '--force')).err).toContain('main still expires');
  await cluster.cut(cluster.machine('n3'));
  await until('the loss', 30_000, async () => (await status()).nodes[2]?.state === 'unclean');
  const err = expect.stringContaining('not confirmed stopped on n3');
  expect(await run(Ticket, 'revoke', 'main', '--force', '--wait', '1m')).toMatchObject({ code: 1, err });
  for (const attempt of ['first', 'repeated'])
    expect(await run(ResourceStop, 'apps'), attempt).toMatchObject({ code: 1, err });
  expect(await run(ClusterStop, '--all', '--yes')).toMatchObject({
    code: 1,
    err: expect.stringContaining('may still be running on n3'),
  });
});

test('a daemon that starts during cluster stop --all stops with the others', async () => {
  await clientOf(member(2)).leave({ timeoutMs: 30_000 });
  await until('the exit of n3', 30_000, () => !isRunning('n3'));
  const { outcome, finish } = await beginSlowStop();
  cluster.supervisor.start(member(2));
  await until('the admission of n3', 30_000, async () => (await status()).nodes[2]?.incarnation === 2);
  finish();
  expect(await outcome).toMatchObject({ code: 0, out: expect.stringContaining('the cluster has stopped') });
  await until('the exit of all daemons', 20_000, () => !['n1', 'n2', 'n3'].some(isRunning));
});

test('cluster stop --wait succeeds once the daemon has left', async () => {
  const { outcome, finish } = await beginSlowStop('--wait=1min');
  finish();
  expect(await outcome).toMatchObject({ code: 0, out: expect.stringContaining('the daemon has exited') });
});

test.each(['--all', '--wait=1min'])('cluster stop %s fails if the local daemon is killed', async (flag) => {
  const { outcome, finish } = await beginSlowStop(flag);
  killNode(cluster.record, 'n1');
  expect(await outcome).toMatchObject({ code: 1, err: expect.stringContaining('without confirming') });
  finish();
});
