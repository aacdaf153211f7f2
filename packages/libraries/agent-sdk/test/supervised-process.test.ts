import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findProcess, SupervisedProcess } from '../src/index.ts';

let directory = '';
let supervised: SupervisedProcess;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'supervised-'));
  supervised = new SupervisedProcess({ pidFile: join(directory, 'pid') });
});

afterEach(async () => {
  await supervised.stop({ signal: 'SIGKILL', graceMs: 0 });
  rmSync(directory, { recursive: true, force: true });
});

const start = (script: string) =>
  supervised.start({
    command: '/bin/sh',
    args: ['-c', script],
    env: process.env,
    logFile: join(directory, 'log'),
  });

const pidFrom = async (name: string) => {
  await expect
    .poll(() => existsSync(join(directory, name)) && readFileSync(join(directory, name), 'utf8'))
    .toMatch(/\d+/);
  return Number(readFileSync(join(directory, name), 'utf8'));
};

test('a program runs in the background, logs to its file, and is stopped with all its descendants', async () => {
  expect(supervised.find()).toBeUndefined();
  await start(
    `echo hello; setsid sh -c "trap '' TERM; echo \\$\\$ > ${directory}/child; while :; do sleep 0.1; done" & sleep 60`,
  );
  expect(supervised.find()).toBeDefined();
  const child = await pidFrom('child');
  expect(readFileSync(join(directory, 'log'), 'utf8')).toBe('hello\n');
  await supervised.stop({ graceMs: 200 });
  expect(supervised.find()).toBeUndefined();
  expect(findProcess(child)).toBeUndefined();
  expect(existsSync(join(directory, 'pid'))).toBe(false);
});

test('a program runs until its last thread has exited', async () => {
  const program = [
    'import ctypes, threading, time',
    'threading.Thread(target=time.sleep, args=[60]).start()',
    'ctypes.CDLL(None).pthread_exit(None)',
  ].join('; ');
  await start(`echo $$ > ${directory}/main; exec python3 -c '${program}'`);
  const pid = await pidFrom('main');
  await expect.poll(() => readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^State:\s+Z/m);
  expect(supervised.find()).toMatchObject({ pid });
  await supervised.stop({ graceMs: 200 });
  await expect.poll(() => existsSync(`/proc/${pid}`)).toBe(false);
});

test('a program is found by its environment marker if the pid file is lost', async () => {
  await start('sleep 60; true');
  const before = supervised.find();
  rmSync(join(directory, 'pid'));
  // Poll, because start returns during the exec, before the kernel exposes the new environment.
  await expect.poll(() => supervised.find()?.pid).toBe(before!.pid);
  expect(existsSync(join(directory, 'pid'))).toBe(true);
});

test('a process that reused the pid is neither mistaken for the program nor killed', async () => {
  writeFileSync(join(directory, 'pid'), `${process.ppid}\nanother time\n`);
  expect(supervised.find()).toBeUndefined();
  await supervised.stop({ graceMs: 100 });
  expect(findProcess(process.ppid)).toBeDefined();
});

test('a pid file from an earlier boot is ignored, even if its pid and start time match', async () => {
  const [ticks] = findProcess(process.ppid)!.startedAt.split(' ');
  writeFileSync(join(directory, 'pid'), `${process.ppid}\n${ticks} 00000000-0000-0000-0000-000000000000\n`);
  expect(supervised.find()).toBeUndefined();
  expect(supervised.strays()).toEqual([]);
});

test('leftover processes are found and killed after the program itself has exited', async () => {
  await start(`setsid sleep 60 & echo $! > ${directory}/child; exit 0`);
  const child = await pidFrom('child');
  await expect.poll(() => supervised.strays()).toEqual([child]);
  await supervised.stop({ graceMs: 200 });
  expect(findProcess(child)).toBeUndefined();
});

test('a program that cannot be run is an error', async () => {
  const command = { command: '/no/such/program', args: [], env: {}, logFile: join(directory, 'log') };
  await expect(supervised.start(command)).rejects.toThrow('cannot run /no/such/program');
});
