// @module-tag system

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import {
  AgentContext,
  defineAgent,
  executeAction,
  findByEnvironment,
  findProcess,
  identityOfUser,
  NotConfiguredError,
  parameter,
  SupervisedProcess,
} from '../src/index.ts';

let directory = '';
let pidFile = '';
let supervised: SupervisedProcess;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'unknown-'));
  pidFile = join(directory, 'pid');
  supervised = new SupervisedProcess({ pidFile });
});

afterEach(async () => {
  vi.unstubAllEnvs();
  rmSync(pidFile, { force: true });
  await supervised.stop({ graceMs: 0 });
  rmSync(directory, { recursive: true });
});

async function start(): Promise<number> {
  await supervised.start({ command: 'sleep', args: ['60'], env: process.env, logFile: '/dev/null' });
  await expect.poll(() => findByEnvironment('HOLDFAST_PID_FILE', pidFile)).toHaveLength(1);
  return supervised.find()!.pid;
}

describe('a command', () => {
  const context = new AgentContext({
    parameters: {},
    operation: 'monitor',
    environment: process.env,
    log: () => {},
  });

  test('keeps its output if the agent stalls beyond the timeout', async () => {
    // After an immediate, timers run before the event loop polls again.
    await new Promise((resolve) => setImmediate(resolve));
    const result = context.run('sh', ['-c', `echo active; : > ${directory}/done`], { timeoutMs: 10 });
    spawnSync('sh', ['-c', `until [ -e ${directory}/done ]; do sleep 0.05; done; sleep 0.3`]);
    expect(await result).toMatchObject({ code: 0, stdout: 'active\n' });
  });

  test('times out although a descendant keeps its output open', async () => {
    const result = await context.run('sh', ['-c', 'while echo; do sleep 0.1; done & wait'], {
      timeoutMs: 100,
    });
    expect(result.code).toBe(128);
  });
});

test.each(['exit 0', 'kill -9 $$'])('`%s` in place of id is an error', async (script) => {
  writeFileSync(join(directory, 'id'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', directory);
  await expect(identityOfUser('nobody')).rejects.toMatchObject({ exitCode: 1 });
});

describe('a process', () => {
  test('does not count as gone when the agent has no free file descriptor', () => {
    const program = `import { openSync } from 'node:fs';
      import { findProcess } from '${new URL('../src/index.ts', import.meta.url)}';
      try { for (;;) openSync('/dev/null'); } catch {}
      findProcess(process.pid);`;
    const node = [process.execPath, '--conditions=source', '--input-type=module', '-e', program];
    const { stderr } = spawnSync('sh', ['-c', 'ulimit -n 512; exec "$@"', 'sh', ...node], {
      encoding: 'utf8',
    });
    expect(stderr).toContain('AgentError: EMFILE');
  });

  test.each(['', '\n', '\n1'])('is found if its pid file ends with %j after the pid', async (rest) => {
    const pid = await start();
    writeFileSync(pidFile, `${pid}${rest}`);
    expect(supervised.find()?.pid).toBe(pid);
  });

  test('without a start time or marker is unknown, unless it is younger than the pid file', () => {
    writeFileSync(pidFile, `${process.pid}\n`);
    expect(() => supervised.find()).toThrow('names the running process');
    utimesSync(pidFile, 1, 1);
    expect(supervised.find()).toBeUndefined();
  });

  test('with an unreadable pid file is stopped if it has the marker, and otherwise unknown', async () => {
    const pid = await start();
    rmSync(pidFile);
    // Reading this file fails with EIO.
    symlinkSync('/proc/self/mem', pidFile);
    await supervised.stop({ graceMs: 0 });
    expect(findProcess(pid)).toBeUndefined();
    symlinkSync('/proc/self/mem', pidFile);
    expect(() => supervised.find()).toThrow('EIO');
  });
});

describe('the stop of a running resource', () => {
  const agent = defineAgent({
    name: 'sleeper',
    version: '1',
    shortText: '',
    longText: '',
    parameters: {
      port: parameter.integer({ text: '', default: 1, uniqueGroup: 'port' }),
      grace: parameter.time({ text: '', default: 0 }),
    },
    monitor: async () => (supervised.find() ? 'running' : 'stopped'),
    start: async () => {},
    stop: ({ parameters }) => supervised.stop({ graceMs: parameters.grace }),
  });
  const stop = (changes: Partial<typeof agent>, environment = {}) =>
    executeAction({ ...agent, ...changes }, { action: 'stop', environment, log: () => {} });

  test('ignores an invalid value that does not identify the resource', async () => {
    const pid = await start();
    expect(await stop({}, { OCF_RESKEY_grace: 'soon' })).toEqual({ code: 0 });
    expect(findProcess(pid)).toBeUndefined();
  });

  test('fails with an invalid value that identifies the resource, until the process is gone', async () => {
    await start();
    expect(await stop({ pidFile }, { OCF_RESKEY_port: 'x' })).toMatchObject({ code: 6 });
    await supervised.stop({ graceMs: 0 });
    expect(await stop({ pidFile }, { OCF_RESKEY_port: 'x' })).toEqual({ code: 0 });
  });

  test.each(['start', 'monitor'])(
    'fails with an invalid value that identifies the resource and no pid file, if a %s has seen it run',
    async (action) => {
      await start();
      const environment = { HA_RSCTMP: directory, OCF_RESOURCE_INSTANCE: 'sleeper' };
      const invalid = { ...environment, OCF_RESKEY_port: 'x' };
      expect(await executeAction(agent, { action, environment, log: () => {} })).toEqual({ code: 0 });
      expect(await stop({}, invalid)).toMatchObject({ code: 6 });
      expect(await stop({}, { ...invalid, OCF_RESOURCE_INSTANCE: 'other' })).toEqual({ code: 0 });
      expect(await stop({}, environment)).toEqual({ code: 0 });
      expect(await stop({}, invalid)).toEqual({ code: 0 });
    },
  );

  test('fails if the handler rejects the parameters', async () => {
    await start();
    expect(await stop({ stop: () => Promise.reject(new NotConfiguredError('no')) })).toEqual({
      code: 1,
      reason: 'no',
    });
  });
});
