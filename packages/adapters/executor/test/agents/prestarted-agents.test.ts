// @module-tag soak
// @module-tag slow

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AgentResult } from '@holdfast/ports';
import { buildSync } from 'esbuild';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { listProcesses } from '../../src/spawner/marked-processes.ts';
import { TestExecutor } from './test-executor.ts';

const SDK = new URL('../../../../libraries/agent-sdk/src/index.ts', import.meta.url).pathname;
/** An agent built with the SDK that records how each of its processes was started. */
const PROGRAM = `
import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { AgentError, defineAgent, runAgent } from '${SDK}';
const startedAs = process.argv[2];
async function monitor(context) {
  const { OCF_RESKEY_behavior: behavior, OCF_RESKEY_secret: secret } = process.env;
  const child = behavior === 'hang' ? spawn('sleep', ['60'], { detached: true, stdio: 'ignore' }).pid : undefined;
  const run = { pid: process.pid, child, startedAs, action: process.argv[2], secret };
  appendFileSync(context.runFolder + '/' + context.instance, JSON.stringify(run) + '\\n');
  if (behavior === 'fail') throw new AgentError('the service does not answer');
  if (behavior === 'hang') await new Promise(() => setInterval(() => {}, 1000));
  return behavior === 'stopped' ? 'stopped' : 'running';
}
const [start, stop, notify, promote, demote] = [monitor, monitor, monitor, monitor, monitor];
const roles = process.env.PLAIN ? {} : { promote, demote };
const texts = { name: 'p', version: '1', shortText: 'p', longText: 'p' };
await runAgent(defineAgent({ ...texts, parameters: {}, prestarted: true, monitor, start, stop, notify, ...roles }));
`;

/** The tests start the agent many times, and loading the SDK's sources would take a second each time. */
const [BUNDLE] = buildSync({
  stdin: { contents: PROGRAM, resolveDir: import.meta.dirname },
  bundle: true,
  write: false,
  platform: 'node',
  format: 'esm',
  conditions: ['source'],
}).outputFiles;

interface Run {
  readonly pid: number;
  readonly child: number;
  readonly startedAs: string;
  readonly action: string;
  readonly secret?: string;
}

let directory = '';
let host: TestExecutor;
const launcher = () => join(directory, 'ocf', 'test', 'p');
const command = () => `${process.execPath} ${directory}/agent.mjs`;
const waiting = () => host.processes(`${command()} prestart`);
const isAlive = (pid: number) => listProcesses()?.some((each) => each.pid === pid);
const options = () => ({
  ocfDirectories: [join(directory, 'ocf')],
  runFolder: join(directory, 'run'),
  graceMs: 200,
});

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'prestarted-'));
  mkdirSync(join(directory, 'ocf', 'test'), { recursive: true });
  writeFileSync(join(directory, 'agent.mjs'), BUNDLE!.text);
  const defers = '[ "$OCF_RESKEY_defer" != yes ] || exit "$HOLDFAST_BACKGROUND_EXIT"';
  writeFileSync(launcher(), `#!/bin/sh\n${defers}\nexec ${command()} "$@"\n`, { mode: 0o755 });
  host = new TestExecutor({ ...options(), journalDirectory: join(directory, 'notes') });
  await host.start({ asks: true });
  const startedAs = async () => (await run('monitor', 'first')) && runsOf('first').at(-1)?.startedAs;
  await expect.poll(startedAs, { interval: 1500, timeout: 40_000 }).toBe('prestart');
}, 60_000);

afterEach(async () => {
  await host.stop();
  await expect.poll(waiting, { timeout: 10_000 }).toEqual([]);
  rmSync(directory, { recursive: true, force: true });
});

function run(operation: string, resource: string, attributes = {}, timeoutMs = 20_000): Promise<AgentResult> {
  return host.run('ocf:test:p', operation, { resource, attributes, timeoutMs });
}

function runsOf(resource: string): Run[] {
  const lines = readFileSync(join(directory, 'run', resource), 'utf8').trim();
  return lines.split('\n').map((line) => JSON.parse(line) as Run);
}

/** Waits until the pool is full and each of its processes is blocked reading standard input. */
async function awaitPool(): Promise<void> {
  const isReading = (pid: number) => /^\d+ 0x0 /.test(readFileSync(`/proc/${pid}/syscall`, 'utf8'));
  await expect.poll(() => waiting().filter(isReading).length, { timeout: 20_000 }).toBe(3);
}

/** Starts a monitor that hangs in a prestarted process and has a child in a separate session. */
async function hang(timeoutMs: number): Promise<{ result: Promise<AgentResult>; hung: Run }> {
  await awaitPool();
  const result = run('monitor', 'hung', { behavior: 'hang' }, timeoutMs);
  await expect.poll(() => runsOf('hung')[0]?.startedAs, { timeout: 10_000 }).toBe('prestart');
  return { result, hung: runsOf('hung')[0]! };
}

describe('prestarted processes of an agent', () => {
  test('wait on a node that has only probed the resource, one for an agent without roles', async () => {
    writeFileSync(`${launcher()}lain`, `#!/bin/sh\nPLAIN=1 exec ${command()} "$@" plain\n`, { mode: 0o755 });
    const attributes = { behavior: 'stopped' };
    const probe = await host.run('ocf:test:plain', 'monitor', { resource: 'standby', attributes });
    expect(probe.rcCode).toBe(7);
    const idle = () => host.processes(`${command()} prestart plain`);
    await expect.poll(() => idle().length, { timeout: 20_000 }).toBe(1);
  });

  test('run one action each, with its environment, exit code and reason', async () => {
    await awaitPool();
    const failed = await run('monitor', 'a', { behavior: 'fail', secret: 'one "two"\nthree' });
    expect(failed).toMatchObject({ rcCode: 1, opStatus: 0, exitReason: 'the service does not answer' });
    expect(await run('start', 'a')).toMatchObject({ rcCode: 0 });
    const [first, second] = runsOf('a');
    expect(first).toMatchObject({ startedAs: 'prestart', action: 'monitor', secret: 'one "two"\nthree' });
    expect(second).toEqual({ startedAs: 'prestart', action: 'start', pid: expect.any(Number) });
    expect(second?.pid).not.toBe(first?.pid);
  });

  test('handle the notifications that the launcher defers, however many there are', async () => {
    await run('notify', 'own');
    expect(runsOf('own')).toMatchObject([{ startedAs: 'notify' }]);
    // Send more notifications than the pool has processes. The result does not wait for the failing handler.
    for (let count = 0; count < 5; count++)
      expect(await run('notify', 'deferred', { defer: 'yes', behavior: 'fail' })).toMatchObject({
        rcCode: 0,
      });
    const expected = Array.from({ length: 5 }, () => ({ startedAs: 'prestart', action: 'notify' }));
    await expect.poll(() => runsOf('deferred'), { timeout: 30_000 }).toMatchObject(expected);
  });

  test('are killed with their children on timeout', async () => {
    const { result, hung } = await hang(2000);
    expect(await result).toMatchObject({ opStatus: 2 });
    expect([hung.pid, hung.child].filter(isAlive)).toEqual([]);
  });

  test('are not used after they have died, or after the agent was upgraded', async () => {
    await awaitPool();
    const killed = waiting();
    for (const pid of killed) process.kill(pid, 'SIGKILL');
    await expect.poll(() => host.children(host.spawner).filter((pid) => killed.includes(pid))).toEqual([]);
    expect(await run('monitor', 'a')).toMatchObject({ rcCode: 0 });
    await awaitPool();
    appendFileSync(launcher(), '# upgraded\n');
    expect(await run('monitor', 'a')).toMatchObject({ rcCode: 0 });
    expect(runsOf('a').map(({ startedAs }) => startedAs)).toEqual(['monitor', 'monitor']);
  });

  test('are killed before their action is retried if the spawner dies', async () => {
    const { result, hung } = await hang(6000);
    process.kill(host.spawner, 'SIGKILL');
    await expect.poll(() => runsOf('hung'), { timeout: 10_000 }).toHaveLength(2);
    expect([hung.pid, hung.child].filter(isAlive)).toEqual([]);
    await result;
  });

  test('are killed by the next daemon if they outlive their own daemon during an action', async () => {
    const env = { HOLDFAST_OPERATION: 'old-prestarted' };
    const left = spawn(launcher(), ['prestart'], { detached: true, env });
    await once(left.stdout, 'data');
    const journalDirectory = join(directory, 'old-notes');
    mkdirSync(journalDirectory);
    writeFileSync(join(journalDirectory, 'old-7'), String(left.pid));
    const exited = once(left, 'exit');
    const next = new TestExecutor({ ...options(), journalDirectory });
    await next.start();
    await next.run('ocf:test:p', 'monitor');
    expect(isAlive(left.pid!)).toBe(false);
    expect(await exited).toEqual([null, 'SIGKILL']);
    await next.stop();
  });
});
