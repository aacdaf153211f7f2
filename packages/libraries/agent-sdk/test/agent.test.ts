// @module-tag system

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAgentMetadata } from '@holdfast/formats';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  type Agent,
  AgentContext,
  AgentError,
  defineAgent,
  executeAction,
  metadataXml,
  NotInstalledError,
  parameter,
  testAgent,
} from '../src/index.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sdk-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const calls: string[] = [];
const fileAgent = defineAgent({
  name: 'file',
  version: '1.0',
  shortText: 'Keeps a file & more',
  longText: 'A file that is there while the resource runs.',
  parameters: {
    state: parameter.string({ text: 'Path', required: true, uniqueGroup: 'state', reloadable: true }),
    mode: parameter.select(['a', 'b'], { text: 'Mode', default: 'a' }),
  },
  times: { monitor: { timeoutMs: 5000, intervalMs: 2500 } },
  async monitor({ parameters }) {
    calls.push('monitor');
    return existsSync(`${parameters.state}.promoted`)
      ? 'promoted'
      : existsSync(parameters.state)
        ? 'running'
        : 'stopped';
  },
  async start({ parameters }) {
    calls.push('start');
    writeFileSync(parameters.state, '');
  },
  async stop({ parameters }) {
    calls.push('stop');
    rmSync(parameters.state);
  },
  async promote({ parameters }) {
    writeFileSync(`${parameters.state}.promoted`, '');
  },
  async demote({ parameters }) {
    rmSync(`${parameters.state}.promoted`);
  },
});

test('with invalid parameters, stop succeeds while start and monitor report "not configured"', async () => {
  const run = (action: string) => executeAction(fileAgent, { action, environment: {}, log: () => {} });
  expect(await run('stop')).toEqual({ code: 0 });
  for (const action of ['start', 'monitor']) expect(await run(action)).toMatchObject({ code: 6 });
});

test('a command receives its input, or end of file if there is none, so that it never blocks on a read', async () => {
  const context = new AgentContext({
    parameters: {},
    operation: 'start',
    environment: process.env,
    log: () => {},
  });
  expect(await context.run('cat', [], { input: 'a word' })).toMatchObject({ code: 0, stdout: 'a word' });
  expect(await context.run('cat', [], { timeoutMs: 5000 })).toMatchObject({ code: 0, stdout: '' });
  expect(await context.run('true', [], { input: 'x'.repeat(1_000_000) })).toMatchObject({ code: 0 });
});

test('an agent reserves part of its timeout for reporting why it gave up', () => {
  const environment = { OCF_RESKEY_CRM_meta_timeout: '6000' };
  const context = new AgentContext({ parameters: {}, operation: 'start', environment, log: () => {} });
  expect(context.remainingMs).toBeLessThanOrEqual(5400);
  expect(context.remainingMs).toBeGreaterThan(0);
});

const environment = () => ({ OCF_RESKEY_state: join(directory, 'state'), OCF_RESOURCE_INSTANCE: 'f' });
const act = (agent: Agent<(typeof fileAgent)['parameters']>, action: string) =>
  executeAction(agent, { action, environment: environment(), log: () => {} });

describe('an agent', () => {
  test('passes the test harness, which follows the sequence of ocf-tester', async () => {
    let seen = false;
    const steps = await testAgent(fileAgent, {
      parameters: { state: join(directory, 'state') },
      runFolder: directory,
      whileRunning: () => {
        seen = existsSync(join(directory, 'state'));
      },
    });
    expect(steps.filter((step) => !step.passed)).toEqual([]);
    expect(steps.length).toBeGreaterThan(20);
    expect(seen).toBe(true);
  });

  test('that violates an OCF rule fails the corresponding step', async () => {
    const stubborn = { ...fileAgent, stop: async () => {} };
    const steps = await testAgent(stubborn, {
      parameters: { state: join(directory, 'state') },
      runFolder: directory,
    });
    const failed = steps.filter((step) => !step.passed);
    expect(failed[0]).toMatchObject({
      name: 'stop',
      code: 1,
      reason: 'the resource is still running after the stop',
    });
  });

  test('is made idempotent: handlers run only when there is something to do', async () => {
    calls.length = 0;
    await act(fileAgent, 'stop');
    await act(fileAgent, 'start');
    await act(fileAgent, 'start');
    await act(fileAgent, 'stop');
    expect(calls.filter((call) => call !== 'monitor')).toEqual(['start', 'stop']);
  });

  test('reports its errors as exit code and reason', async () => {
    const failing = (error: Error) => ({
      ...fileAgent,
      start: async () => {
        throw error;
      },
    });
    expect(await act(failing(new NotInstalledError('no disk tool')), 'start')).toEqual({
      code: 5,
      reason: 'no disk tool',
    });
    expect(await act(failing(new Error('bug')), 'start')).toEqual({ code: 1, reason: 'bug' });
    expect(await act({ ...fileAgent, start: async () => {} }, 'start')).toMatchObject({
      code: 1,
      reason: 'the resource is not running after the start',
    });
  });

  test('whose resource has failed runs its stop handler but refuses to start', async () => {
    let failed = true;
    const broken = {
      ...fileAgent,
      monitor: async () => {
        if (failed) throw new AgentError('half of it runs');
        return 'stopped' as const;
      },
      stop: async () => {
        failed = false;
      },
    };
    expect(await act(broken, 'start')).toEqual({ code: 1, reason: 'half of it runs' });
    expect(await act(broken, 'stop')).toEqual({ code: 0 });
  });
});

describe('meta-data', () => {
  test('round-trips through XML', () => {
    const parsed = parseAgentMetadata(metadataXml(fileAgent));
    expect(parsed).toMatchObject({ ok: true, metadata: { name: 'file', shortText: 'Keeps a file & more' } });
    if (!parsed.ok) return;
    expect(parsed.metadata.parameters).toMatchObject([
      { name: 'state', required: true, uniqueGroup: 'state', reloadable: true },
      { name: 'mode', type: 'select', default: 'a', options: ['a', 'b'] },
    ]);
    expect(parsed.metadata.actions.map((action) => action.name)).toEqual([
      'start',
      'stop',
      'monitor',
      'promote',
      'demote',
      'validate-all',
      'meta-data',
    ]);
    expect(parsed.metadata.actions[2]).toMatchObject({ timeoutMs: 5000, intervalMs: 2500 });
  });
});

test('run as a program, an agent takes the action as its argument and prints an exit reason on failure', () => {
  const program = join(directory, 'agent.ts');
  const index = new URL('../src/index.ts', import.meta.url).pathname;
  writeFileSync(
    program,
    `import { AgentError, defineAgent, parameter, runAgent } from '${index}';
await runAgent(defineAgent({ name: 'p', version: '1', shortText: 's', longText: 'l', parameters: {},
  async monitor() { return 'stopped'; }, async start() { throw new AgentError('not today'); }, async stop() {} }));`,
  );
  const run = (...args: string[]) =>
    spawnSync(process.execPath, ['--conditions=source', '--no-warnings', program, ...args], {
      encoding: 'utf8',
    });
  expect(run('monitor').status).toBe(7);
  expect(run('start')).toMatchObject({ status: 1, stderr: 'ocf-exit-reason:not today\n' });
  expect(run('meta-data').stdout).toContain('<resource-agent name="p"');
  expect(run('nonsense').status).toBe(3);
  expect(run().status).toBe(2);
  const xmllint = spawnSync('xmllint', ['--noout', '-'], { input: run('meta-data').stdout });
  if (xmllint.error === undefined) expect(xmllint.status).toBe(0);
  expect(() => execFileSync(process.execPath, ['--version'])).not.toThrow();
});

test('Holdfast extensions are written as a processing instruction, which other cluster managers ignore', () => {
  const path = '${HA_RSCTMP}/x-${OCF_RESOURCE_INSTANCE}.pid';
  const described = metadataXml({ ...fileAgent, pidFile: path, resident: true });
  expect(described).toContain(`<?holdfast pid-file="${path}" resident="1"?>`);
  expect(metadataXml(fileAgent)).not.toContain('<?holdfast');
});
