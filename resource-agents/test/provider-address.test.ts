// @module-tag system

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findByEnvironment } from '@holdfast/agent-sdk';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { BuiltAgents } from './built-agents.ts';

const home = mkdtempSync(join(tmpdir(), 'home-'));
const agents = new BuiltAgents({ HOME: home });
const holderFile = join(agents.directory, 'holder');
const holder = () => readFileSync(holderFile, 'utf8');

async function run(action: string, values: Readonly<Record<string, string>> = {}, timeoutMs = 600_000) {
  const all = {
    address: holderFile,
    assign_command: 'printf %s "$SERVER" > "$ADDRESS"',
    query_command: 'cat "$ADDRESS"',
    servers: 'n1=$(one) n2=two',
    CRM_meta_on_node: 'n1',
    ...values,
  };
  const times = { timeoutMs, intervalMs: action === 'monitor' ? 60_000 : 0 };
  const { rcCode, exitReason } = await agents.run('provider-address', action, all, times);
  return { code: rcCode, reason: exitReason };
}

beforeAll(() => agents.start());
beforeEach(() => writeFileSync(holderFile, 'two'));
afterEach(() => run('stop'));
afterAll(() => agents.stop());
afterAll(() => rmSync(home, { recursive: true }));

test('a monitor corrects the provider only while the resource runs', async () => {
  expect([await run('monitor'), holder(), await run('start')]).toEqual([{ code: 7 }, 'two', { code: 0 }]);
  writeFileSync(holderFile, 'two');
  expect(await run('monitor')).toEqual({ code: 0 });
  await expect.poll(holder).toBe('$(one)');
  expect([await run('stop'), await run('monitor')]).toEqual([{ code: 0 }, { code: 7 }]);
});

test.each(['true', 'echo service unavailable', 'false | echo null', 'sleep 600 | cat'])(
  'the query "%s" is unknown, and assigns nothing',
  async (query_command) => {
    await run('start');
    writeFileSync(holderFile, 'two');
    await expect
      .poll(() => run('monitor', { query_command, command_timeout: '1s' }))
      .toEqual({ code: 190, reason: expect.stringContaining('it is unknown') });
    expect(holder()).toBe('two');
  },
);

test('a monitor does not wait for a query that hangs, and a stop ends that query', async () => {
  const queries = () => findByEnvironment('ADDRESS', holderFile);
  await run('start');
  await run('monitor', { query_command: 'sleep 600' });
  await expect.poll(queries).not.toEqual([]);
  expect([await run('stop'), queries()]).toEqual([{ code: 0 }, []]);
});

test('a start fails if the provider is known to point elsewhere, but not if it is unreachable', async () => {
  const assign_command = 'echo forbidden >&2; false';
  expect(await run('start', { assign_command }, 9000)).toEqual({
    code: 1,
    reason: expect.stringMatching(/to two .*forbidden/),
  });
  expect(await run('start', { assign_command, query_command: 'false' }, 9000)).toEqual({ code: 0 });
});

test("the commands do not run the user's .bashrc", async ({ onTestFinished }) => {
  writeFileSync(join(home, '.bashrc'), 'echo Welcome back');
  onTestFinished(() => rmSync(join(home, '.bashrc')));
  expect(await run('start', { assign_command: 'true' }, 9000)).toEqual({
    code: 1,
    reason: expect.stringContaining('to two instead'),
  });
});

test('a start names a missing program or id', async () => {
  expect(await run('start', { query_command: 'no-such-tool' })).toMatchObject({ code: 5 });
  expect(await run('start', { servers: 'n2=two' })).toEqual({
    code: 2,
    reason: expect.stringContaining('n1'),
  });
});
