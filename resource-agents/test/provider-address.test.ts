// @module-tag system

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeAction } from '@holdfast/agent-sdk';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { providerAddress } from '../ocf/provider-address/provider-address.ts';

let directory = '';
const holderFile = () => join(directory, 'holder');
const RECURRING = { CRM_meta_interval: '60000' };

function run(action: string, values: Readonly<Record<string, string>> = {}) {
  const all = {
    address: holderFile(),
    assign_command: 'printf %s "$SERVER" > "$ADDRESS"',
    query_command: 'cat "$ADDRESS"',
    servers: 'n1=$(one) n2=two',
    CRM_meta_on_node: 'n1',
    CRM_meta_timeout: '7000',
    ...values,
  };
  const parameters = Object.fromEntries(
    Object.entries(all).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
  );
  const environment = {
    ...parameters,
    PATH: process.env.PATH,
    HA_RSCTMP: directory,
    OCF_RESOURCE_INSTANCE: 'ip',
  };
  return executeAction(providerAddress, { action, environment, log: () => {} });
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-provider-'));
  writeFileSync(holderFile(), 'two');
});
afterEach(() => rmSync(directory, { recursive: true }));

test('a monitor corrects the provider only while the resource runs', async () => {
  expect([await run('monitor', RECURRING), await run('start')]).toEqual([{ code: 7 }, { code: 0 }]);
  writeFileSync(holderFile(), 'two');
  expect(await run('monitor', RECURRING)).toEqual({ code: 0 });
  expect(readFileSync(holderFile(), 'utf8')).toBe('$(one)');
  expect([await run('stop'), await run('monitor')]).toEqual([{ code: 0 }, { code: 7 }]);
});

test.each(['true', 'echo service unavailable', 'false | echo null', 'sleep 60 | cat'])(
  'the query "%s" is unknown, and assigns nothing',
  async (query_command) => {
    await run('start');
    writeFileSync(holderFile(), 'two');
    expect(await run('monitor', { ...RECURRING, query_command, command_timeout: '500ms' })).toEqual({
      code: 190,
      reason: expect.stringContaining('it is unknown'),
    });
    expect(readFileSync(holderFile(), 'utf8')).toBe('two');
  },
);

test('a start fails if the provider is known to point elsewhere, but not if it is unreachable', async () => {
  const assign_command = 'echo forbidden >&2; false';
  expect(await run('start', { assign_command })).toEqual({
    code: 1,
    reason: expect.stringMatching(/to two .*forbidden/),
  });
  expect(await run('start', { assign_command, query_command: 'false' })).toEqual({ code: 0 });
});

test('a start names a missing program or id', async () => {
  expect(await run('start', { query_command: 'no-such-tool' })).toMatchObject({ code: 5 });
  expect(await run('start', { servers: 'n2=two' })).toEqual({
    code: 2,
    reason: expect.stringContaining('n1'),
  });
});
