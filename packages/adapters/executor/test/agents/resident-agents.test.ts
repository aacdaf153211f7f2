// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { OP_STATUS } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { buildSync } from 'esbuild';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { processEntry } from '../../src/spawner/marked-processes.ts';
import { TestExecutor } from './test-executor.ts';

const SDK = new URL('../../../../libraries/agent-sdk/src/index.ts', import.meta.url).pathname;
/** An agent that records the process of each action, and then behaves as its parameter `does` says. */
const PROGRAM = `
import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { exit } from 'node:process';
import { AgentError, defineAgent, runAgent } from '${SDK}';
const seen = new WeakSet();
const FIRST_ENVIRONMENT = { ...process.env };
const STATES = { stop: 'stopped', promote: 'promoted' };
async function act(context) {
  if (seen.has(context)) return;
  seen.add(context);
  const file = context.runFolder + '/' + context.instance;
  const { OCF_RESKEY_does: asked = '', OCF_RESKEY_secret: secret } = process.env;
  const does = asked.endsWith(' once') && existsSync(file) ? '' : asked.split(' ')[0];
  const background = () => spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
  let child = ['hang', 'spin', 'die', 'serve'].includes(does) ? background() : undefined;
  if (does === 'inherit') child = spawn('sleep', ['60'], { detached: true, stdio: 'ignore', env: FIRST_ENVIRONMENT });
  child?.unref();
  if (does === 'daemonize') child = { pid: Number(execFileSync('sh', ['-c', 'env -i sleep 60 >&- 2>&- & echo $!'])) };
  const run = { pid: process.pid, child: child?.pid, startedAs: process.argv[2], action: context.operation, secret };
  appendFileSync(file, JSON.stringify(run) + '\\n');
  if (does === 'fail') throw new AgentError('the service does not answer');
  if (does === 'hang') await new Promise(() => setInterval(() => {}, 1000));
  if (does === 'spin') while (true);
  if (does === 'die') process.kill(process.pid, 'SIGKILL');
  if (does === 'linger') setTimeout(() => writeFileSync(file + '.late', ''), 100);
  if (does === 'run') context.log('info', await context.runChecked('echo', ['said']));
  if (does === 'throw-later') AbortSignal.timeout(50).addEventListener('abort', () => { throw new Error('late'); });
  if (does === 'reject-later') setTimeout(() => Promise.reject(new Error('late')), 50).unref();
  if (does === 'exit-later') setTimeout(() => exit(0), 150).unref();
  if (does === 'finish') await new Promise((resolve) => setTimeout(resolve, 400)), context.log('info', 'finished');
  if (does === 'exit') exit(5);
  if (does === 'throw') await new Promise(() => setTimeout(() => { throw new Error('its own'); }, 10));
  if (does === 'wander') process.chdir('/tmp'), process.umask(0o77);
  if (does === 'place') context.log('info', process.cwd() + ' ' + process.umask());
  if (does === 'say') context.log('info', context.instance);
  if (does === 'wait') await new Promise((resolve) => setTimeout(resolve, 300));
}
const monitor = async (context) => (await act(context), STATES[context.operation] ?? 'running');
const handlers = Object.fromEntries(
  ['start', 'stop', 'promote', 'demote', 'notify', 'reload', 'migrateTo', 'migrateFrom'].map((name) => [name, act]),
);
const actions = { 'probe-address': async (context) => (await act(context), { code: 7 }) };
const texts = { name: 'r', version: '1', shortText: 'r', longText: 'r' };
await runAgent(defineAgent({ ...texts, parameters: {}, resident: true, monitor, actions, ...handlers }));
`;
const ACTIONS = ['monitor', 'start', 'stop', 'promote', 'demote', 'reload', 'migrate_to', 'migrate_from'];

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
const launcher = () => join(directory, 'ocf', 'test', 'r');
const command = () => `${process.execPath} ${directory}/agent.mjs`;
const residents = () => host.processes(`${command()} resident`);
const isAlive = (pid: number) => processEntry(pid) !== undefined;
const options = () => ({
  ocfDirectories: [join(directory, 'ocf')],
  runFolder: join(directory, 'run'),
  graceMs: 100,
});

function writeLauncher(first = ''): void {
  const defers = '[ "$1 $OCF_RESKEY_defer" != "notify yes" ] || exit "$HOLDFAST_BACKGROUND_EXIT"';
  writeFileSync(launcher(), `#!/bin/sh\n${first}\n${defers}\nexec ${command()} "$@"\n`, { mode: 0o755 });
}

function run(operation: string, resource: string, attributes = {}, timeoutMs = 20_000): Promise<AgentResult> {
  return host.run('ocf:test:r', operation, { resource, attributes, timeoutMs });
}

function runsOf(resource: string): Run[] {
  const lines = readFileSync(join(directory, 'run', resource), 'utf8').trim();
  return lines.split('\n').map((line) => JSON.parse(line) as Run);
}

/** Runs a monitor, and returns its process. */
async function next(): Promise<Run> {
  expect(await run('monitor', 'next')).toMatchObject({ rcCode: 0 });
  return runsOf('next').at(-1)!;
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'resident-'));
  mkdirSync(join(directory, 'ocf', 'test'), { recursive: true });
  writeFileSync(join(directory, 'agent.mjs'), BUNDLE!.text);
  writeLauncher();
  host = new TestExecutor({ ...options(), journalDirectory: join(directory, 'notes') });
  await host.start({ asks: true });
  await expect.poll(async () => (await next()).startedAs, { timeout: 40_000 }).toBe('resident');
}, 60_000);

afterEach(async () => {
  await host.stop();
  await expect.poll(residents, { timeout: 10_000 }).toEqual([]);
  rmSync(directory, { recursive: true, force: true });
});

describe('the resident process of an agent', () => {
  test('runs every action, each with its own environment, output, exit code and reason', async () => {
    const secret = 'one "two"\nthree\u2028four';
    const failed = await run('monitor', 'a', { does: 'fail', secret });
    expect(failed).toMatchObject({ rcCode: 1, opStatus: 0, exitReason: 'the service does not answer' });
    for (const action of ACTIONS)
      expect(await run(action, 'a', { does: 'run' })).toMatchObject({ rcCode: 0, errorOutput: 'info: said' });
    const [first, ...others] = runsOf('a');
    expect(first).toMatchObject({ secret });
    expect(others).toEqual(ACTIONS.map((action) => ({ pid: first?.pid, startedAs: 'resident', action })));
  });

  test('runs a burst of monitors without a process for each', async () => {
    const names = Array.from({ length: 100 }, (_, at) => `r${at}`);
    const monitors = names.map((resource) =>
      host.run('ocf:test:r', 'monitor', { resource, intervalMs: 10_000 }),
    );
    expect(new Set((await Promise.all(monitors)).map(({ rcCode }) => rcCode))).toEqual(new Set([0]));
    expect(new Set(names.map((name) => runsOf(name)[0]?.pid)).size).toBeLessThan(17);
  });

  test('gives each of many quick actions its own output', async () => {
    for (let round = 0; round < 50; round++) {
      const names = Array.from({ length: 8 }, (_, at) => `r${round}-${at}`);
      const results = await Promise.all(names.map((name) => run('monitor', name, { does: 'say' })));
      expect(results.map(({ errorOutput }) => errorOutput)).toEqual(names.map((name) => `info: ${name}`));
    }
  });

  test('asks the network for several addresses at once', async () => {
    const names = ['a', 'b', 'c'];
    const results = await Promise.all(names.map((name) => run('probe-address', name, { does: 'wait' })));
    expect(results.map(({ rcCode }) => rcCode)).toEqual([7, 7, 7]);
    expect(names.map((name) => runsOf(name)[0]?.pid)).toEqual(names.map(() => runsOf('next').at(-1)?.pid));
  });

  test.each(['hang', 'spin'])(
    'ends with each action that does %s, and no other action is harmed',
    async (does) => {
      const stuck = ACTIONS.map((action) => run(action, action, { does }, does === 'spin' ? 400 : 1500));
      for (const action of ACTIONS)
        expect(await run(action, 'other')).toMatchObject({ rcCode: 0, opStatus: 0 });
      for (const result of await Promise.all(stuck))
        expect(result).toMatchObject({ opStatus: OP_STATUS.timeout });
      const begun = ACTIONS.filter((action) => existsSync(join(directory, 'run', action))).flatMap(runsOf);
      expect(begun.map(({ startedAs }) => startedAs)).toContain('resident');
      expect(begun.flatMap(({ pid, child }) => [pid, child]).filter(isAlive)).toEqual([]);
    },
  );

  test('is killed in each action: a monitor and a stop are repeated, and the others fail', async () => {
    for (const action of ACTIONS) {
      const isRepeated = action === 'monitor' || action === 'stop';
      const failure = { rcCode: 1, exitReason: 'the agent was killed by SIGKILL' };
      expect(await run(action, action, { does: 'die once' })).toMatchObject(
        isRepeated ? { rcCode: 0 } : failure,
      );
      expect(runsOf(action)).toHaveLength(isRepeated ? 2 : 1);
      expect(isAlive(runsOf(action)[0]!.child)).toBe(false);
    }
  });

  test('dies while it is idle, and the next action does not fail', async () => {
    const { pid } = await next();
    process.kill(pid, 'SIGSTOP');
    const result = run('start', 'a');
    await sleep(100);
    process.kill(pid, 'SIGKILL');
    expect(await result).toMatchObject({ rcCode: 0 });
    expect(runsOf('a')).toHaveLength(1);
  });

  test.each(['serve', 'daemonize'])('does not take a service along at a later timeout: %s', async (does) => {
    expect(await run('start', 'service', { does })).toMatchObject({ rcCode: 0 });
    const { child } = runsOf('service')[0]!;
    onTestFinished(() => void process.kill(child, 'SIGKILL'));
    expect((await next()).pid).not.toBe(runsOf('service')[0]?.pid);
    expect(await run('stop', 'other', { does: 'hang' }, 300)).toMatchObject({ opStatus: OP_STATUS.timeout });
    expect(isAlive(child)).toBe(true);
  });

  test('does not let an unfinished task of an action take effect after the result', async () => {
    expect(await run('start', 'a', { does: 'linger' })).toMatchObject({ rcCode: 0 });
    await sleep(300);
    expect(existsSync(join(directory, 'run', 'a.late'))).toBe(false);
  });

  test.each(['throw-later', 'reject-later'])(
    'fails no action for a late error of another: %s',
    async (does) => {
      expect(await run('monitor', 'a', { does })).toMatchObject({ rcCode: 0 });
      expect(await run('stop', 'b', { does: 'wait' })).toMatchObject({ rcCode: 0 });
      const crash = { rcCode: 1, errorOutput: expect.stringContaining('its own') };
      expect(await run('stop', 'b', { does: 'throw' })).toMatchObject(crash);
    },
  );

  test('takes no late exit of an action for the result of another', async () => {
    expect(await run('monitor', 'a', { does: 'exit-later' })).toMatchObject({ rcCode: 0 });
    expect(await run('stop', 'b', { does: 'finish' })).toMatchObject({
      rcCode: 0,
      errorOutput: 'info: finished',
    });
    expect(await run('stop', 'b', { does: 'exit' })).toMatchObject({ rcCode: 5 });
  });

  test('begins each action with the same directory and umask', async () => {
    const before = await run('monitor', 'a', { does: 'place' });
    await run('monitor', 'b', { does: 'wander' });
    expect((await run('monitor', 'a', { does: 'place' })).errorOutput).toBe(before.errorOutput);
  });

  test('hangs while it is idle, and the next action does not fail', async () => {
    process.kill((await next()).pid, 'SIGSTOP');
    expect(await run('stop', 'a', {}, 4000)).toMatchObject({ rcCode: 0, opStatus: 0 });
  });

  test('is replaced when the launcher or the program has been updated', async () => {
    const pids = [(await next()).pid];
    for (const file of [launcher(), join(directory, 'agent.mjs')]) {
      appendFileSync(file, '\n');
      pids.push((await next()).pid);
    }
    expect(new Set(pids).size).toBe(3);
    await expect.poll(residents).toEqual([pids.at(-1)]);
  });

  test('cannot start, and the actions run as ordinary processes', async () => {
    writeLauncher('[ "$1" != resident ] || exit 3');
    expect(await next()).toMatchObject({ startedAs: 'monitor' });
  });

  test('handles the notifications that the launcher defers, without delaying their results', async () => {
    await run('notify', 'own');
    expect(runsOf('own')).toMatchObject([{ startedAs: 'notify' }]);
    for (let count = 0; count < 5; count++)
      expect(await run('notify', 'deferred', { defer: 'yes', does: 'fail' })).toMatchObject({ rcCode: 0 });
    const expected = Array.from({ length: 5 }, () => ({ startedAs: 'resident', action: 'notify' }));
    await expect.poll(() => runsOf('deferred'), { timeout: 30_000 }).toMatchObject(expected);
  });

  test('is killed with its children before its action is repeated, if the spawner dies', async () => {
    await run('start', 'service', { does: 'inherit' });
    const service = runsOf('service')[0]!.child;
    onTestFinished(() => void process.kill(service, 'SIGKILL'));
    const result = run('monitor', 'hung', { does: 'hang once' });
    await expect.poll(() => runsOf('hung'), { timeout: 10_000 }).toHaveLength(1);
    process.kill(host.spawner, 'SIGKILL');
    expect(await result).toMatchObject({ rcCode: 0 });
    const { pid, child } = runsOf('hung')[0]!;
    expect([pid, child, service].filter(isAlive)).toEqual([service]);
  });

  test('is killed by the next daemon if it outlives its own during an action', async () => {
    const env = { HOLDFAST_OPERATION: 'old-resident', HA_RSCTMP: join(directory, 'run') };
    const left = spawn(launcher(), ['resident'], { detached: true, env, stdio: ['ignore', 2, 2, 'ipc'] });
    const exited = once(left, 'exit');
    await once(left, 'message');
    const environment = {
      HOLDFAST_OPERATION: 'old-7',
      OCF_RESOURCE_INSTANCE: 'old',
      OCF_RESKEY_does: 'hang',
    };
    left.send({ id: 7, action: 'start', environment });
    await expect.poll(() => runsOf('old'), { timeout: 10_000 }).toHaveLength(1);
    left.disconnect();
    const journalDirectory = join(directory, 'old-notes');
    mkdirSync(journalDirectory);
    writeFileSync(join(journalDirectory, 'old-7'), String(left.pid));
    const successor = new TestExecutor({ ...options(), journalDirectory });
    await successor.start();
    await successor.run('ocf:test:r', 'monitor');
    expect([left.pid!, runsOf('old')[0]!.child].filter(isAlive)).toEqual([]);
    expect(await exited).toEqual([null, 'SIGKILL']);
    await successor.stop();
  });
});
