// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

let cluster: LoopbackCluster;

/** Starts `holdfast` on the node with this index. */
function start(index: number, ...args: string[]) {
  const child = spawn(HOLDFAST, args, {
    env: { ...process.env, HOLDFAST_SOCKET: cluster.record.members[index]!.socket },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => {
      output[name] += text;
    });
  const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, ...output }));
  return { child, output, ended };
}
const holdfast = (index: number, ...args: string[]) => start(index, ...args).ended;
const drain = (index: number, ...command: string[]) => start(index, 'node', 'drain', '--', ...command);
const status = () => clientOf(cluster.record.members[0]!).status();

beforeAll(async () => {
  cluster = await startLoopbackCluster();
  const words = ['primitive', 'web', 'ocf:holdfast:service', 'params', 'command=exec sleep 100000'];
  expect(await holdfast(0, 'configure', ...words)).toMatchObject({ code: 0 });
});
afterAll(() => cluster?.close());

test('three drains that start together run their commands one at a time', async () => {
  const trail = join(cluster.directory, 'trail');
  const script = 'echo in >> "$0"; sleep 0.5; echo out >> "$0"; printf %s "$1"';
  const results = await Promise.all(
    [0, 1, 2].map((index) => drain(index, 'sh', '-c', script, trail, '--a $b').ended),
  );
  expect(results).toMatchObject(Array.from({ length: 3 }, () => ({ code: 0, stdout: '--a $b' })));
  expect(readFileSync(trail, 'utf8')).toBe('in\nout\n'.repeat(3));
});

test('a failed command stops later drains until it is cleared', async () => {
  expect(await drain(1, 'sh', '-c', 'exit 3').ended).toMatchObject({ code: 1 });
  const ran = join(cluster.directory, 'ran');
  const later = await drain(2, 'touch', ran).ended;
  expect(later.code).toBe(1);
  expect(later.stderr).toContain('the drain of n2 failed: the command exited with code 3');
  expect(existsSync(ran)).toBe(false);
  await until('the warning', 10_000, async () => (await status()).warnings.join().includes('drain --clear'));
  expect((await holdfast(0, 'node', 'online', 'n2')).stderr).toContain('n2 is in a drain');
  expect(await holdfast(0, 'node', 'drain', '--clear')).toMatchObject({ code: 0 });
  await until('no standby', 10_000, async () => (await status()).nodes.every(({ standby }) => !standby));
});

test('a drain waits during maintenance and can be interrupted, and the maintenance ends by itself', async () => {
  // The maintenance must outlast the start of two commands on a busy host.
  expect(await holdfast(0, 'maintenance', 'on', '--for', '20s')).toMatchObject({ code: 0 });
  const waiting = drain(0, 'true');
  await until('the reason', 10_000, () => waiting.output.stderr.includes('in maintenance mode'));
  waiting.child.kill('SIGINT');
  expect(await waiting.ended).toMatchObject({ code: 130 });
  const warnings = async () => (await status()).warnings.join('\n');
  await until('the countdown', 20_000, async () => /of the cluster ends in \d s/.test(await warnings()));
  await until('the end', 15_000, async () => !/maintenance mode/i.test(await warnings()));
});

test('a backup from a timed maintenance that has ended does not end a later one', async () => {
  const expired = ['maintenance-mode=true', 'maintenance-until=2020-01-01T00:00:00Z'];
  expect(await holdfast(0, 'maintenance', 'on')).toMatchObject({ code: 0 });
  expect((await holdfast(0, 'configure', 'property', ...expired)).stdout).toContain('lies in the past');
  const { stdout } = await holdfast(0, 'configure', 'show');
  expect(stdout).toContain('maintenance-mode=true');
  expect(stdout).not.toContain('maintenance-until');
});
