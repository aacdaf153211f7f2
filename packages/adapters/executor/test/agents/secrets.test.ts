// @module-tag system

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OCF, OP_STATUS } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readSecret } from '../../src/index.ts';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-secrets-'));
const at = (name: string) => join(directory, name);

/** An agent that records and repeats its parameter `vault`, and exits with the parameter `code`. */
const AGENT = `#!/bin/sh
if [ "$1" = meta-data ]; then
  echo '<resource-agent name="echo"><parameters><parameter name="vault" private="1"/></parameters></resource-agent>'
  exit
fi
printf %s "$OCF_RESKEY_vault$OCF_RESKEY_environment" > ${directory}/got-$OCF_RESOURCE_INSTANCE
echo "ocf-exit-reason:saw $OCF_RESKEY_vault$OCF_RESKEY_environment$OCF_RESKEY_say" >&2
echo "$1 $OCF_RESKEY_vault" >> ${directory}/calls-$OCF_RESOURCE_INSTANCE
echo "printed $OCF_RESKEY_vault"
exit \${OCF_RESKEY_code:-0}
`;

const host = new TestExecutor({
  ocfDirectories: [directory],
  runFolder: at('run'),
  secretHost: { node: 'n1', credentials: directory, cibsecret: at('lrm') },
});
const run = (
  resource: string,
  operation: string,
  attributes: AgentRun['attributes'],
  more: Partial<AgentRun> = {},
) => host.run('ocf:test:echo', operation, { resource, attributes, ...more });
const got = (resource: string) => readFileSync(at(`got-${resource}`), 'utf8');

function file(name: string, content: string | Buffer): string {
  writeFileSync(at(name), content, { mode: 0o600 });
  return `secret:file:${at(name)}`;
}

beforeAll(() => {
  mkdirSync(at('test'));
  writeFileSync(at('test/echo'), AGENT, { mode: 0o755 });
  return host.start();
});

afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

describe('the output of an agent', () => {
  test('loses a private parameter in the very first run, and its earlier value after a change', async () => {
    const first = await run('inline', 'start', { vault: 'tulip' }, { isWatched: true });
    expect(first).toMatchObject({ exitReason: 'saw ******', output: 'printed ******\n' });
    const second = await run('inline', 'start', { vault: 'lily', say: '/tulip' });
    expect(second.exitReason).toBe('saw ******/******');
    expect(JSON.stringify([first, second, host.log])).not.toMatch(/tulip|lily/);
  });
});

describe('a reference', () => {
  test('is replaced by the file without one trailing newline, which no result or log repeats', async () => {
    const result = await run('file', 'start', { vault: file('a', ' rose \n\n') });
    expect(got('file')).toBe(' rose \n');
    expect(JSON.stringify([result, host.log])).not.toContain('rose');
  });

  test('is replaced without the byte order mark and line end of a Windows editor', async () => {
    await run('windows', 'start', { vault: file('windows', '\uFEFFrose\r\n') });
    expect(got('windows')).toBe('rose');
  });

  test('that has changed since the start is given to a stop with both values', async () => {
    const attributes = { vault: file('c', 'aster') };
    await run('changed', 'start', attributes);
    file('c', 'peony');
    for (const operation of ['monitor', 'stop', 'stop'])
      expect((await run('changed', operation, attributes)).rcCode).toBe(OCF.ok);
    const calls = readFileSync(at('calls-changed'), 'utf8').trim().split('\n');
    expect(calls).toEqual(['start aster', 'monitor peony', 'stop peony', 'stop aster', 'stop peony']);
  });

  test('in environment is replaced by a credential, unless that would add variables', async () => {
    file('b', 'iris\n');
    const attributes = { environment: 'A=1 B=secret:credential:b' };
    expect((await run('variable', 'start', attributes)).exitReason).toBe('saw A=1 B=******');
    expect(got('variable')).toBe('A=1 B=iris');
    file('b', 'iris PATH=/x');
    expect((await run('variable', 'start', attributes)).exitReason).toContain('contains white space');
  });

  test('lrm:// reads the files that cibsecret writes, also for an instance of a clone', async () => {
    mkdirSync(at('lrm/db'), { recursive: true });
    const write = `echo poppy > vault; printf %s poppy | md5sum | cut -d' ' -f1 > vault.sign`;
    execFileSync('sh', ['-c', write], { cwd: at('lrm/db') });
    await run('db:1', 'start', { vault: 'lrm://' });
    expect(got('db:1')).toBe('poppy');
    file('lrm/db/vault', 'other\n');
    expect((await run('db', 'start', { vault: 'lrm://' })).exitReason).toContain(
      'does not match the checksum',
    );
  });

  test.each([
    ['absent', 'does not exist', () => undefined],
    ['empty', 'is empty', () => file('empty', '\n')],
    ['large', 'is larger than 64 KiB', () => file('large', 'x'.repeat(70_000))],
    ['binary', 'is not UTF-8 text', () => file('binary', Buffer.from([65, 0, 255]))],
    ['fifo', 'is not a regular file', () => execFileSync('mkfifo', [at('fifo')])],
  ])('to a file that is %s fails the start without running the agent', async (name, problem, make) => {
    make();
    expect(await run(name, 'start', { vault: `secret:file:${at(name)}` })).toMatchObject({
      rcCode: OCF.insufficientPrivileges,
      notExecuted: true,
      exitReason: `the secret for vault is unavailable on n1: ${at(name)} ${problem}`,
    });
  });

  test('to a file that other users can read is reported', async () => {
    file('open', 'aster');
    chmodSync(at('open'), 0o644);
    const use = {
      parameter: 'p',
      variable: undefined,
      reference: { kind: 'file', path: at('open') },
    } as const;
    expect(await readSecret(use, { owner: undefined, timeoutMs: 10_000 })).toMatchObject({
      exposure: expect.stringContaining('(mode 644)'),
    });
  });

  test('can be cancelled while it is read', async () => {
    const { runId, result } = host.submit('ocf:test:echo', 'start', {
      attributes: { vault: file('c', 'daisy') },
    });
    host.executor.agentRunner.cancel(runId);
    expect(await result).toMatchObject({ opStatus: OP_STATUS.cancelled });
    expect(() => got('test-resource')).toThrow('ENOENT');
  });
});

describe('when the file is missing', () => {
  const vault = `secret:file:${at('never')}`;

  test('an active resource is monitored and stopped with the last value, which is then forgotten', async () => {
    const attributes = { vault: file('rotated', 'first') };
    await run('active', 'start', attributes);
    file('rotated', 'second');
    await run('active', 'monitor', attributes, { intervalMs: 1000 });
    rmSync(at('rotated'));
    for (const operation of ['monitor', 'monitor', 'stop']) {
      const intervalMs = operation === 'monitor' ? 1000 : 0;
      expect(await run('active', operation, attributes, { intervalMs })).toMatchObject({ rcCode: OCF.ok });
    }
    expect(readFileSync(at('calls-active'), 'utf8')).toBe(
      `start first\n${'monitor second\n'.repeat(3)}stop second\nstop first\n`,
    );
    expect(host.log.filter(({ message }) => message.includes('its last value is used'))).toHaveLength(1);
    expect(await run('active', 'monitor', attributes, { intervalMs: 1000 })).toMatchObject({
      notExecuted: true,
    });
  });

  test('a stop runs with a random value, and its success is no evidence', async () => {
    expect(await run('gone', 'stop', { vault })).toMatchObject({
      rcCode: OCF.insufficientPrivileges,
      opStatus: OP_STATUS.noSecrets,
    });
    expect(await run('gone', 'demote', { vault })).toMatchObject({ opStatus: OP_STATUS.noSecrets });
    expect(got('gone')).toMatch(/^unavailable-\w{24}$/);
    expect(await run('gone', 'stop', { vault, code: '6' })).toMatchObject({ rcCode: OCF.error });
  });

  test.each([
    [OCF.ok, OCF.error],
    [OCF.promoted, OCF.error],
    [OCF.error, OCF.error],
    [OCF.notConfigured, OCF.insufficientPrivileges],
    [OCF.notRunning, OCF.insufficientPrivileges],
  ])('a probe whose agent exits with %i reports neither running nor stopped', async (code, rcCode) => {
    expect(await run('probed', 'monitor', { vault, code: String(code) })).toMatchObject({
      rcCode,
      opStatus: OP_STATUS.noSecrets,
      exitReason: expect.stringContaining('unavailable on n1'),
    });
  });
});
