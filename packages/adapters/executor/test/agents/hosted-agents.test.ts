// @module-tag soak

import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AgentResult } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

/**
 * An agent that implements the SDK's hosting protocol, logs each monitor's pid, and behaves as its `do` parameter says.
 */
const PROGRAM = `
import { appendFileSync, writeSync } from 'node:fs';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
const [, , action] = process.argv;
const tell = (answer) => writeSync(3, JSON.stringify(answer) + '\\n');
async function monitor(environment, hosted) {
  const { OCF_RESKEY_do: action, OCF_RESOURCE_INSTANCE: name, HA_RSCTMP: folder } = environment;
  appendFileSync(folder + '/' + name, process.pid + (hosted ? ' hosted' : ' forked') + '\\n');
  if (action === 'spin') while (true);
  if (action === 'crash') process.exit(9);
  if (action.startsWith('hang')) {
    spawn('sleep', ['77.7'], { env: environment, detached: true });
    if (hosted && action === 'hang-and-kill-spawner') process.kill(process.ppid, 'SIGKILL');
    await new Promise(() => setInterval(() => {}, 1000));
  }
  return action === 'fail' ? 1 : 0;
}
if (action === 'meta-data')
  console.log('<resource-agent name="h"><parameters/><actions/><?holdfast hosted="1"?></resource-agent>');
else if (action === 'host') {
  tell({ id: 0, code: 0, errorOutput: '' });
  createInterface({ input: process.stdin }).on('line', async (line) => {
    const { id, environment } = JSON.parse(line);
    const code = await monitor({ ...process.env, ...environment }, true);
    tell({ id, code, errorOutput: code ? 'ocf-exit-reason:it is ill\\n' : '' });
  }).on('close', () => process.exit(0));
} else process.exit(await monitor(process.env, false));
`;

let directory = '';
let host: TestExecutor;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'hosted-'));
  mkdirSync(join(directory, 'ocf', 'test'), { recursive: true });
  writeFileSync(join(directory, 'agent.mjs'), PROGRAM);
  const path = join(directory, 'ocf', 'test', 'h');
  const quick = 'case "$OCF_RESOURCE_INSTANCE" in quick*) exit 0 ;; esac';
  writeFileSync(path, `#!/bin/sh\n${quick}\nexec ${process.execPath} ${directory}/agent.mjs "$@"\n`);
  chmodSync(path, 0o755);
  host = new TestExecutor({
    ocfDirectories: [join(directory, 'ocf')],
    runFolder: join(directory, 'run'),
    graceMs: 200,
  });
  await host.start({ asks: true });
  // Monitors are forked as usual until they are frequent and the long-lived host process has started.
  await expect
    .poll(
      async () => {
        await Promise.all(Array.from({ length: 30 }, (_, at) => monitor(`quick-${at}`)));
        await monitor('first');
        return runsOf('first').at(-1);
      },
      { timeout: 20_000 },
    )
    .toMatch(/hosted/);
});

afterEach(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

function monitor(resource: string, action = '', timeoutMs = 20_000): Promise<AgentResult> {
  const attributes = { do: action };
  return host.run('ocf:test:h', 'monitor', { resource, intervalMs: 10_000, timeoutMs, attributes });
}

function runsOf(resource: string): string[] {
  return readFileSync(join(directory, 'run', resource), 'utf8')
    .trim()
    .split('\n');
}

test("the first probe-address finds a process ready, after the probe of any agent's address", async () => {
  mkdirSync(join(directory, 'ocf', 'holdfast'));
  copyFileSync(join(directory, 'ocf', 'test', 'h'), join(directory, 'ocf', 'holdfast', 'vip'));
  const attributes = { do: '', ip: '192.0.2.1', CRM_meta_guarantee: 'availability' };
  await host.run('ocf:test:h', 'monitor', { resource: 'quick-address', attributes });
  await expect.poll(() => host.processes(`${process.execPath} ${directory}/agent.mjs host`)).toHaveLength(2);
  await expect
    .poll(async () => {
      await host.run('ocf:holdfast:vip', 'probe-address', { resource: 'address', attributes });
      return runsOf('address').at(-1);
    })
    .toMatch(/hosted/);
});

describe('monitors of an agent that supports hosting', () => {
  test('are served by one process, with their exit codes and reasons', async () => {
    const results = await Promise.all([monitor('a'), monitor('b', 'fail'), monitor('a')]);
    expect(results.map(({ rcCode }) => rcCode)).toEqual([0, 1, 0]);
    expect(results[1]).toMatchObject({ opStatus: 0, exitReason: 'it is ill' });
    expect(new Set([...runsOf('a'), ...runsOf('b'), runsOf('first').at(-1)]).size).toBe(1);
  });

  test('are retried in separate processes if one of them spins forever', async () => {
    const spinning = monitor('spinner', 'spin', 2500);
    const others = await Promise.all(['a', 'b', 'c'].map((name) => monitor(name)));
    expect(others.map(({ rcCode, opStatus }) => [rcCode, opStatus])).toEqual([
      [0, 0],
      [0, 0],
      [0, 0],
    ]);
    expect(await spinning).toMatchObject({ rcCode: 1, opStatus: 2 });
    expect(runsOf('spinner').map((line) => line.split(' ')[1])).toEqual(['hosted', 'forked']);
    // Afterwards only the spinning resource needs its own process.
    await monitor('spinner');
    await expect
      .poll(async () => (await monitor('a')) && runsOf('a').at(-1), { timeout: 20_000 })
      .toMatch(/hosted/);
    expect(runsOf('spinner').at(-1)).toMatch(/forked/);
  });

  test('are retried in separate processes if one of them crashes the host process', async () => {
    const [crashed, other] = await Promise.all([monitor('crasher', 'crash'), monitor('a')]);
    expect(crashed).toMatchObject({ rcCode: 9, opStatus: 0 });
    expect(other.rcCode).toBe(0);
  });

  test('that hang leave no processes behind', async () => {
    expect(await monitor('hanger', 'hang', 2500)).toMatchObject({ rcCode: 1, opStatus: 2 });
    const living = () => host.processes('sleep 77.7');
    await expect.poll(living).toEqual([]);
  });

  test('that hang leave no processes behind even if the spawner dies', async () => {
    const lost = host.spawner;
    // The monitor kills the spawner itself, because the test could miss the half second for which it is hosted.
    expect(await monitor('hanger', 'hang-and-kill-spawner', 2500)).toMatchObject({ rcCode: 1, opStatus: 2 });
    expect(runsOf('hanger')[0]).toMatch(/hosted/);
    expect(host.spawner).not.toBe(lost);
    await expect.poll(() => host.processes('sleep 77.7')).toEqual([]);
  });

  test('that spin forever leave no host process behind if the spawner dies', async () => {
    const spinning = monitor('spinner', 'spin', 2500);
    await expect.poll(() => existsSync(join(directory, 'run', 'spinner')), { interval: 5 }).toBe(true);
    process.kill(host.spawner, 'SIGKILL');
    await spinning;
    const living = () => host.processes(`${process.execPath} ${directory}/agent.mjs host`);
    await expect.poll(living).toEqual([]);
  });
});

test('a parameter with a line separator reaches the host process in one piece', async () => {
  await monitor('separated', 'one\u2028two\u2029three');
  expect(runsOf('separated')).toEqual([expect.stringContaining('hosted')]);
});
