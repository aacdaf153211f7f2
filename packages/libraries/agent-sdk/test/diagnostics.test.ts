import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { defineAgent, executeAction, SupervisedProcess } from '../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'diagnostics-'));
const logFile = join(directory, 'log');
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const agent = defineAgent({
  name: 'brief',
  version: '1',
  shortText: 'Exits at once',
  longText: 'Exits at once.',
  parameters: {},
  pidFile: join(directory, 'pid'),
  monitor: async (context) => (new SupervisedProcess(context).find() ? 'running' : 'stopped'),
  async start(context) {
    context.log('debug', 'preparing');
    await context.run('/bin/echo', ['hello'], { input: 'hunter2' });
    const args = ['-c', 'echo unknown option >&2; exit 2'];
    await new SupervisedProcess(context).start({ command: '/bin/sh', args, env: process.env, logFile });
  },
  stop: async () => {},
});

const run = (action: string, environment = {}) =>
  executeAction(agent, { action, environment, log: () => {} });

test('a program that exits at once fails the start with the output of this run', async () => {
  writeFileSync(logFile, 'an earlier run\n');
  expect(await run('start')).toEqual({
    code: 1,
    reason: `the program exited: unknown option (see ${logFile})`,
  });
});

test('a traced action records its messages, commands and result in a private file', async () => {
  await run('monitor', { OCF_RESKEY_trace_dir: directory });
  await run('start', { OCF_RESKEY_trace_ra: '1', OCF_RESKEY_trace_dir: directory });
  const names = readdirSync(join(directory, 'brief'));
  expect(names).toEqual([expect.stringMatching(/^default\.start\./)]);
  const file = join(directory, 'brief', ...names);
  const trace = readFileSync(file, 'utf8');
  expect(trace).toMatch(
    /stopped.*preparing.*run: \/bin\/echo hello.*with 0\n {2}hello.*background.*start ends with/s,
  );
  expect([trace.includes('hunter2'), statSync(file).mode & 0o777]).toEqual([false, 0o600]);
});

test('a trace that cannot be written does not fail the action', async () => {
  expect(await run('stop', { OCF_TRACE_RA: '1', OCF_RESKEY_trace_dir: '/dev/null' })).toEqual({ code: 0 });
});
