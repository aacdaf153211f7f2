// @module-tag soak

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Configure } from '../../../packages/programs/cli/src/commands/configure/index.ts';
import { runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

let cluster: LoopbackCluster;

/** Returns the leader and the state of the resource `slow`, from the first node that responds. */
const slow = async () => {
  const answers = cluster.record.members.map((member) => clientOf(member).status({ timeoutMs: 2000 }));
  const { leader, resources } = await Promise.any(answers);
  return { leader, ...resources.find(({ id }) => id === 'slow') };
};
/** The role is also Started between the commit of a stop and the start of the stop action. */
const runs = async () => {
  const { role, disabled } = await slow();
  return role === 'Started' && disabled === false;
};

/** Starts `resource restart` and returns its process once it is waiting for the service to stop. */
async function startRestart(member = cluster.record.members[0]!): Promise<ChildProcess> {
  await until('the service', 30_000, runs);
  const program = HOLDFAST;
  const child = spawn(program, ['resource', 'restart', 'slow', '--wait', '10'], {
    env: { ...process.env, HOLDFAST_SOCKET: member.socket },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  await until('the stop', 20_000, async () => (await slow()).disabled === true);
  return child;
}

beforeAll(async () => {
  cluster = await startLoopbackCluster();
  const stubborn = `command=trap 'sleep 4; exit 0' TERM; while :; do sleep 0.1; done`;
  const words = ['primitive', 'slow', 'ocf:holdfast:service', 'params', stubborn, 'stop_timeout=30s'];
  const { code } = await runAt(cluster.record.members[0]!.socket, Configure, [
    ...words,
    'op',
    'stop',
    'timeout=40s',
  ]);
  expect(code).toBe(0);
});
afterAll(() => cluster?.close());

test('a restart interrupted by Ctrl-C is rolled back and reports that', async () => {
  const child = await startRestart();
  const stderrChunks: string[] = [];
  child.stderr!.setEncoding('utf8').on('data', (text: string) => stderrChunks.push(text));
  child.kill('SIGINT');
  expect(await once(child, 'close')).toEqual([130, null]);
  expect(stderrChunks.join('')).toContain('interrupted: slow will start again');
  // A node's status lags slightly behind the commit. The stop would expire by itself only after 40 s.
  await until('the end of the stop', 15_000, async () => (await slow()).disabled === false);
  await until('the service again', 30_000, runs);
});

test('the cluster completes a restart whose command was killed', async () => {
  const child = await startRestart();
  child.kill('SIGKILL');
  await once(child, 'close');
  await until('the stopped service', 30_000, async () => (await slow()).role === 'Stopped');
  await until('the service again', 90_000, runs);
});

test('a restart completes when the leader and the connection are lost midway', async () => {
  const { leader } = await slow();
  const child = await startRestart(cluster.record.members.find(({ name }) => name === leader));
  killNode(cluster.record, leader!);
  const [code] = await once(child, 'close');
  expect(code).not.toBe(null);
  await until('the service again', 90_000, runs);
});
