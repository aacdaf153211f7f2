// @module-tag system

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SpawnReport } from '../../src/spawner/spawn-protocol.ts';
import { type ProgramRun, SpawnerClient } from '../../src/spawner/spawner-client.ts';

const LIMITS = { timeoutMs: 20_000, graceMs: 300, killWaitMs: 2000, maxOutputBytes: 4096 };

let directory = '';
let client: SpawnerClient;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortage-'));
  client = new SpawnerClient({ baseEnvironment: { PATH: '/usr/bin:/bin' }, logger: { log: () => {} } });
  client.start();
  await run('true').report;
});

afterEach(async () => {
  await client.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Runs a script that first adds a line to the file `runs`. */
function run(script: string, more: Partial<ProgramRun> = {}) {
  const program = { file: '/bin/sh', args: ['-c', `echo >> runs; ${script}`], env: {}, cwd: directory };
  const { promise: report, resolve } = Promise.withResolvers<SpawnReport>();
  rmSync(join(directory, 'runs'), { force: true });
  return { id: client.run({ ...program, ...LIMITS, ...more }, resolve), report };
}

function runs(): number {
  const file = join(directory, 'runs');
  return existsSync(file) ? readFileSync(file).length : 0;
}

/** Makes every spawn of a process fail with EMFILE. Returns the function that ends the shortage. */
function exhaust(pid: number): () => void {
  const limit = /open files\s+(\d+)/.exec(readFileSync(`/proc/${pid}/limits`, 'utf8'))![1];
  execFileSync('prlimit', [`--pid=${pid}`, '--nofile=8:']);
  return () => void execFileSync('prlimit', [`--pid=${pid}`, `--nofile=${limit}:`]);
}

test('during a shortage, a run waits and then runs once, can be cancelled, or fails at its timeout', async () => {
  const restore = exhaust(client.pid!);
  const [patient, cancelled, brief] = [run('exit 7'), run('true'), run('true', { timeoutMs: 700 })];
  expect(await brief.report).toMatchObject({ error: 'EMFILE' });
  client.cancel(cancelled.id);
  expect(await cancelled.report).toMatchObject({ cancelled: true });
  restore();
  expect(await patient.report).toMatchObject({ code: 7 });
  expect(runs()).toBe(1);
});

test('runs outlast a time in which no spawner can be started', async () => {
  const lost = run('exec sleep 30');
  await expect.poll(runs).toBe(1);
  const { execPath } = process;
  // Node.js throws this error like ENOMEM, instead of emitting it.
  process.execPath = '/dev/null/node';
  try {
    process.kill(client.pid!, 'SIGKILL');
    await expect.poll(() => client.pid).toBeUndefined();
    const waiting = run('exit 7');
    await sleep(700);
    process.execPath = execPath;
    expect(await waiting.report).toMatchObject({ code: 7 });
    expect(await lost.report).toMatchObject({ cutShort: true });
    expect(runs()).toBe(1);
  } finally {
    process.execPath = execPath;
  }
});

test.each([
  ['aborts', 'kill -KILL $$'],
  ['hangs', 'exec sleep 30'],
])('an agent that %s while it loads is started again', async (_, fault) => {
  const script = `printf '\\002' >&2; [ -e tried ] || { : > tried; ${fault}; }; printf '\\006ok' >&2`;
  expect(await run(script).report).toMatchObject({ code: 0, stderr: 'ok' });
  expect(runs()).toBe(2);
});

test('an action that has begun is neither taken for hung nor repeated', async () => {
  const { report } = run(`printf '\\002\\006' >&2; sleep 1.2; : > slept; kill -KILL $$`);
  expect(await report).toMatchObject({ signal: 'SIGKILL' });
  expect([runs(), existsSync(join(directory, 'slept'))]).toEqual([1, true]);
});

test('a shell that cannot fork is run again only if it merely observes', async () => {
  const script = '[ -e can-fork ] || { echo "agent: 12: Cannot fork" >&2; exit 2; }';
  expect(await run(script).report).toMatchObject({ code: 2 });
  const monitor = run(script, { isRepeatable: true });
  await expect.poll(runs).toBeGreaterThan(1);
  writeFileSync(join(directory, 'can-fork'), '');
  expect(await monitor.report).toMatchObject({ code: 0 });
});
