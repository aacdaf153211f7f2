// @module-tag soak

import { execFileSync, spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogRecord } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { SpawnReport } from '../../src/spawner/spawn-protocol.ts';
import { type ProgramRun, SpawnerClient } from '../../src/spawner/spawner-client.ts';

const BASE: ProgramRun = {
  file: '/bin/sh',
  args: [],
  env: {},
  timeoutMs: 10_000,
  graceMs: 300,
  killWaitMs: 2000,
  maxOutputBytes: 65_536,
};

let directory = '';
let client: SpawnerClient;
let log: LogRecord[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'spawner-'));
  log = [];
  client = new SpawnerClient({
    baseEnvironment: { PATH: process.env.PATH ?? '/bin:/usr/bin', BASE: 'yes' },
    logger: { log: (record) => void log.push(record) },
  });
  client.start();
});

afterEach(async () => {
  await client.stop();
  rmSync(directory, { recursive: true, force: true });
});

function sh(script: string, more: Partial<ProgramRun> = {}): Promise<SpawnReport> {
  return new Promise((resolve) => {
    client.run({ ...BASE, args: ['-c', script], ...more }, resolve);
  });
}

function isAlive(pid: number): boolean {
  try {
    return !/^State:\s+[ZX]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

async function pidFrom(name: string): Promise<number> {
  const path = join(directory, name);
  await expect.poll(() => existsSync(path) && readFileSync(path, 'utf8').trim() !== '').toBe(true);
  return Number(readFileSync(path, 'utf8'));
}

describe('a program that exits on its own', () => {
  test('is reported with its exit code, stdout, stderr and last exit reason, and receives its environment', async () => {
    const report = await sh(
      'echo "$BASE $MORE"; echo ocf-exit-reason:first >&2; echo ocf-exit-reason:no disk >&2; exit 6',
      {
        env: { MORE: 'more' },
      },
    );
    expect(report).toMatchObject({ code: 6, stdout: 'yes more\n', exitReason: 'no disk' });
    expect(report.timedOut).toBeUndefined();
  });

  test('receives its standard input', async () => {
    const report = await sh('cat', { input: 'action=off\nplug=n1\n' });
    expect(report.stdout).toBe('action=off\nplug=n1\n');
  });

  test('may leave its input unread', async () => {
    const report = await sh('exit 0', { input: 'x'.repeat(1_000_000) });
    expect(report.code).toBe(0);
  });

  test('with 10 MB of output is reported with head, tail and an exit reason from the middle', async () => {
    const report = await sh(
      'echo BEGIN; head -c 5000000 /dev/zero | tr "\\0" a; echo; ' +
        'echo BEGIN >&2; head -c 5000000 /dev/zero | tr "\\0" b >&2; echo >&2; echo ocf-exit-reason:middle >&2; ' +
        'head -c 5000000 /dev/zero | tr "\\0" c >&2; echo END >&2; exit 1',
    );
    expect(report.code).toBe(1);
    expect(report.stderr.length).toBeLessThan(66_000);
    expect(report.stderr).toMatch(/^BEGIN\nb+/);
    expect(report.stderr).toMatch(/bytes omitted/);
    expect(report.stderr).toMatch(/END\n$/);
    expect(report.exitReason).toBe('middle');
    expect(report.stdout.length).toBeLessThan(66_000);
  });

  test('because of a signal is reported with that signal', async () => {
    expect(await sh('kill -SEGV $$')).toMatchObject({ signal: 'SIGSEGV' });
  });

  test('because it cannot be executed is reported with the error code', async () => {
    expect(await sh('', { file: '/nowhere/agent' })).toMatchObject({ error: 'ENOENT' });
    writeFileSync(join(directory, 'plain'), 'no program', { mode: 0o644 });
    expect(await sh('', { file: join(directory, 'plain') })).toMatchObject({ error: 'EACCES' });
  });

  test('is reported immediately even if it leaves a service that holds its output open, and the service survives', async () => {
    const report = await sh(`sleep 30 & echo $! > ${directory}/service`);
    const service = await pidFrom('service');
    expect(report.code).toBe(0);
    expect(report.timedOut).toBeUndefined();
    expect(isAlive(service)).toBe(true);
    process.kill(service, 'SIGKILL');
  });
});

describe('a program that exceeds its timeout', () => {
  test('is terminated with SIGTERM if it honours that signal', async () => {
    const report = await sh('exec sleep 30', { timeoutMs: 200 });
    expect(report).toMatchObject({ timedOut: true, signal: 'SIGTERM' });
    expect(report.killed).toBeUndefined();
  });

  test('is killed together with its child in another process group if both ignore SIGTERM', async () => {
    const child = `trap '' TERM; echo \\$\\$ > ${directory}/child; while :; do sleep 0.1; done`;
    const report = await sh(`trap "" TERM; setsid sh -c "${child}" & while :; do sleep 0.1; done`, {
      timeoutMs: 1000,
    });
    const pid = await pidFrom('child');
    expect(report).toMatchObject({ timedOut: true, killed: true, signal: 'SIGKILL' });
    expect(report.unknown).toBeUndefined();
    expect(isAlive(pid)).toBe(false);
  });

  test('is killed if it honours SIGTERM but its child in another process group does not', async () => {
    const child = `trap '' TERM; echo \\$\\$ > ${directory}/child; while :; do sleep 0.1; done`;
    const report = await sh(`setsid sh -c "${child}" & sleep 30`, { timeoutMs: 1000 });
    const pid = await pidFrom('child');
    expect(report).toMatchObject({ timedOut: true, killed: true });
    expect(isAlive(pid)).toBe(false);
  });

  test('is killed even if it is suspended by SIGSTOP', async () => {
    const report = await sh('kill -STOP $$; sleep 30', { timeoutMs: 300 });
    expect(report.timedOut).toBe(true);
    expect(report.unknown).toBeUndefined();
  });

  test('is killed without affecting a service started by an earlier operation', async () => {
    await sh(`setsid sleep 30 >/dev/null 2>&1 & echo $! > ${directory}/service`);
    const service = await pidFrom('service');
    await sh('sleep 30', { timeoutMs: 200 });
    expect(isAlive(service)).toBe(true);
    process.kill(service, 'SIGKILL');
  });

  test('can be cancelled before the timeout', async () => {
    await sh('true');
    const done = new Promise<SpawnReport>((resolve) => {
      const id = client.run({ ...BASE, args: ['-c', 'exec sleep 30'] }, resolve);
      setTimeout(() => client.cancel(id), 200);
    });
    expect(await done).toMatchObject({ cancelled: true, signal: 'SIGTERM' });
  });
});

describe('the spawner', () => {
  test('is restarted after being killed, and its operations are killed and reported as interrupted', async () => {
    expect(client.pid).toBeUndefined();
    const hanging = sh(`echo $$ > ${directory}/agent; exec sleep 30`);
    const first = client.pid!;
    const agent = await pidFrom('agent');
    await new Promise((resolve) => setTimeout(resolve, 600));
    process.kill(first, 'SIGKILL');
    const report = await hanging;
    expect(report).toMatchObject({ cutShort: true, error: 'SPAWNER_LOST' });
    expect(report.unknown).toBeUndefined();
    expect(isAlive(agent)).toBe(false);
    expect(client.pid).not.toBe(first);
    expect((await sh('exit 7')).code).toBe(7);
    expect(log.map((record) => record.event)).toContain('spawner-lost');
  });

  test('that cannot start fails waiting runs at their timeout, and serves the others once it starts', async () => {
    const broken = join(directory, 'spawner-main.ts');
    writeFileSync(broken, 'process.exit(1);');
    const failing = new SpawnerClient({
      baseEnvironment: { PATH: process.env.PATH ?? '/bin:/usr/bin' },
      logger: { log: () => {} },
      spawnerPath: broken,
      overdueMarginMs: 0,
    });
    failing.start();
    const begin = (timeoutMs: number) =>
      new Promise<SpawnReport>((resolve) =>
        failing.run({ ...BASE, args: ['-c', 'exit 4'], timeoutMs, graceMs: 0, killWaitMs: 0 }, resolve),
      );
    const soon = begin(500);
    const later = begin(20_000);
    expect(await soon).toMatchObject({ error: 'SPAWNER_LOST' });
    expect((await soon).unknown).toBeUndefined();
    const real = new URL('../../src/spawner/spawner-main.ts', import.meta.url).pathname;
    writeFileSync(broken, `await import('${real}');`);
    expect(await later).toMatchObject({ code: 4 });
    await failing.stop();
  });

  test('is not sent a request that is too large', async () => {
    expect(await sh('true', { env: { BIG: 'x'.repeat(3_000_000) } })).toMatchObject({ error: 'E2BIG' });
    expect(await sh('true', { env: { BIG: 'x'.repeat(1_000_000) } })).toMatchObject({ error: 'E2BIG' });
    expect((await sh('exit 3')).code).toBe(3);
  });

  test('is killed and restarted if it hangs, and its overdue operations are killed', async () => {
    const shortMarginClient = new SpawnerClient({
      baseEnvironment: { PATH: process.env.PATH ?? '/bin:/usr/bin' },
      logger: { log: () => {} },
      overdueMarginMs: 500,
    });
    shortMarginClient.start();
    // Warm up first, because the timeout of the first run includes the startup of the spawner.
    await new Promise<SpawnReport>((resolve) =>
      shortMarginClient.run({ ...BASE, args: ['-c', 'true'] }, resolve),
    );
    const hung = shortMarginClient.pid!;
    const run = {
      ...BASE,
      args: ['-c', `echo $$ > ${directory}/agent; kill -STOP ${hung}; exec sleep 30`],
      timeoutMs: 600,
      killWaitMs: 100,
    };
    const done = new Promise<SpawnReport>((resolve) => shortMarginClient.run(run, resolve));
    const agent = await pidFrom('agent');
    expect(await done).toMatchObject({ cutShort: true, error: 'SPAWNER_LOST' });
    expect(isAlive(agent)).toBe(false);
    expect(shortMarginClient.pid).not.toBe(hung);
    await shortMarginClient.stop();
  });

  test('kills in-flight operations but not services when the daemon is killed', async () => {
    const script = new URL('./daemon-with-spawner.ts', import.meta.url).pathname;
    const daemon = spawn(process.execPath, ['--conditions=source', script, directory], { stdio: 'ignore' });
    const service = await pidFrom('service');
    const agent = await pidFrom('agent');
    expect(isAlive(agent)).toBe(true);
    daemon.kill('SIGKILL');
    await expect.poll(() => isAlive(agent)).toBe(false);
    const spawner = Number(readFileSync(join(directory, 'spawner'), 'utf8'));
    await expect.poll(() => isAlive(spawner)).toBe(false);
    expect(isAlive(service)).toBe(true);
    process.kill(service, 'SIGKILL');
  });

  // Otherwise an in-flight start could finish after the next daemon's probe.
  test('kills operations but not services left by a spawner that was killed together with its daemon', async () => {
    const script = new URL('./daemon-with-spawner.ts', import.meta.url).pathname;
    const daemon = spawn(process.execPath, ['--conditions=source', script, directory], { stdio: 'ignore' });
    const service = await pidFrom('service');
    const agent = await pidFrom('agent');
    daemon.kill('SIGSTOP');
    process.kill(Number(readFileSync(join(directory, 'spawner'), 'utf8')), 'SIGKILL');
    daemon.kill('SIGKILL');
    expect(isAlive(agent)).toBe(true);
    const next = new SpawnerClient({
      baseEnvironment: {},
      logger: { log: (record) => void log.push(record) },
      journalDirectory: join(directory, 'notes'),
    });
    next.start();
    await new Promise<SpawnReport>((resolve) => {
      next.run({ ...BASE, args: ['-c', 'exit 0'] }, resolve);
    });
    expect(isAlive(agent)).toBe(false);
    expect(isAlive(service)).toBe(true);
    await next.stop();
    expect(readdirSync(join(directory, 'notes'))).toEqual([]);
    process.kill(service, 'SIGKILL');
  });

  test('kills an operation whose pid the previous spawner had not yet recorded', async () => {
    const journalDirectory = join(directory, 'notes');
    mkdirSync(journalDirectory);
    writeFileSync(join(journalDirectory, 'm1'), '');
    const env = { PATH: '/bin:/usr/bin', HOLDFAST_OPERATION: 'm1' };
    const agent = spawn('sleep', ['30'], { detached: true, stdio: 'ignore', env });
    const ended = new Promise((resolve) => agent.once('exit', resolve));
    const next = new SpawnerClient({
      baseEnvironment: {},
      logger: { log: () => undefined },
      journalDirectory,
    });
    next.start();
    await new Promise<SpawnReport>((resolve) => next.run({ ...BASE, args: ['-c', 'exit 0'] }, resolve));
    await ended;
    expect(agent.signalCode).toBe('SIGKILL');
    await next.stop();
    expect(readdirSync(journalDirectory)).toEqual([]);
  });

  test('enforces timeouts while the daemon is suspended', async () => {
    const script = new URL('./daemon-with-spawner.ts', import.meta.url).pathname;
    const daemon = spawn(process.execPath, ['--conditions=source', script, directory, '1500'], {
      stdio: 'ignore',
    });
    const service = await pidFrom('service');
    const agent = await pidFrom('agent');
    daemon.kill('SIGSTOP');
    await expect.poll(() => isAlive(agent)).toBe(false);
    daemon.kill('SIGKILL');
    process.kill(service, 'SIGKILL');
  });

  test('runs 200 programs concurrently and loses no result', async () => {
    const reports = await Promise.all(
      Array.from({ length: 200 }, (_, index) => sh(`exit ${index % 100}`, { timeoutMs: 60_000 })),
    );
    expect(reports.map((report) => report.code)).toEqual(
      Array.from({ length: 200 }, (_, index) => index % 100),
    );
  });

  test('uses little memory', async () => {
    await sh('exit 0');
    const rollup = execFileSync('cat', [`/proc/${client.pid}/smaps_rollup`], { encoding: 'utf8' });
    const privateKb = Number(/^Private_Dirty:\s+(\d+)/m.exec(rollup)![1]);
    // Run from source, the spawner also loads the type stripper. The built one uses about 10 MiB.
    expect(privateKb).toBeLessThan(40_000);
  });
});
