// @module-tag system

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

let directory: string;
let host: TestExecutor;
const processes: ChildProcess[] = [];

const monitor = async () => (await host.run('systemd:web', 'monitor', { intervalMs: 10_000 })).rcCode;
const expectReports = (count: number) =>
  expect.poll(() => host.exitedProcesses, { interval: 5 }).toHaveLength(count);

function show(state: string, pid = 0, job = ''): void {
  const shown = `LoadState=loaded\nActiveState=${state}\nMainPID=${pid}\nJob=${job}\n`;
  writeFileSync(join(directory, 'next'), shown);
  renameSync(join(directory, 'next'), join(directory, 'shown'));
}

/** Starts a main process, and lets a monitor find it. */
async function activeUnit(): Promise<ChildProcess> {
  const main = spawn('sleep', ['100']);
  processes.push(main);
  show('active', main.pid);
  expect(await monitor()).toBe(0);
  return main;
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-systemd-'));
  const systemctl = join(directory, 'systemctl');
  writeFileSync(systemctl, `#!/bin/sh\n[ "$1" != show ] || cat ${directory}/shown\n`, { mode: 0o755 });
  const unitDirectory = join(directory, 'missing');
  host = new TestExecutor({ systemctl, unitDirectory, runFolder: join(directory, 'run') });
  await host.start({ asks: true });
});

afterEach(async () => {
  for (const each of processes.splice(0)) each.kill('SIGKILL');
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test('the exit of a main process triggers a monitor, which waits until systemd has handled it', async () => {
  (await activeUnit()).kill('SIGKILL');
  await expectReports(1);
  const result = monitor();
  await sleep(200);
  show('deactivating');
  await sleep(200);
  show('failed');
  expect(await result).toBe(7);
  expect(host.exitedProcesses).toHaveLength(1);
});

test('a unit that remains active without its main process passes the monitor within its timeout', async () => {
  (await activeUnit()).kill('SIGKILL');
  await expectReports(1);
  show('active');
  const result = await host.run('systemd:web', 'monitor', { intervalMs: 10_000, timeoutMs: 3000 });
  expect(result).toMatchObject({ rcCode: 0, opStatus: 0 });
});

test('a main process that is replaced is no failure, and its successor is watched', async () => {
  (await activeUnit()).kill('SIGKILL');
  await expectReports(1);
  const successor = await activeUnit();
  await sleep(200);
  expect(host.exitedProcesses).toHaveLength(1);
  successor.kill('SIGKILL');
  await expectReports(2);
});

test('a unit that is inactive between the two halves of `systemctl restart` has not failed', async () => {
  (await activeUnit()).kill('SIGKILL');
  await expectReports(1);
  show('inactive', 0, '412');
  const result = monitor();
  await sleep(200);
  show('active', process.pid);
  expect(await result).toBe(0);
});

test('a unit without a main process, or one that the cluster stops, triggers no monitor', async () => {
  show('active');
  expect(await monitor()).toBe(0);
  await sleep(100);
  const main = await activeUnit();
  show('inactive');
  await host.run('systemd:web', 'stop');
  main.kill('SIGKILL');
  await sleep(200);
  expect(host.exitedProcesses).toEqual([]);
});
