import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfiguration } from '@holdfast/formats';
import type { DaemonView } from '@holdfast/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostProcessRunner } from '../../../adapters/executor/src/programs/host-process-runner.ts';
import { SpawnerClient } from '../../../adapters/executor/src/spawner/spawner-client.ts';
import { nodeAlert } from '../src/alert-event.ts';
import { AlertSender } from '../src/alert-sender.ts';
import { type AlertTarget, alertTargets } from '../src/alert-targets.ts';

const directory = mkdtempSync(join(tmpdir(), "holdfast 'alerts'-"));
const spawner = new SpawnerClient({
  baseEnvironment: { PATH: '/usr/bin:/bin', TZ: 'UTC' },
  logger: { log: () => {} },
});
const runner = new HostProcessRunner({ spawner });
const builtInProgram = join(directory, 'built-in.mjs');
const seen = { self: 'n1', nodes: () => [], configuration: () => ({ configuration: readConfiguration('') }) };
const sender = new AlertSender({
  seen: seen as unknown as DaemonView,
  clusterName: 'shop',
  runner,
  builtInProgram,
});

beforeAll(() => runner.start());
afterAll(async () => {
  await runner.stop();
  rmSync(directory, { recursive: true });
});

function deliver(statement: string, changes: Partial<AlertTarget> = {}): Promise<string | undefined> {
  const [target] = alertTargets(readConfiguration(statement).alerts);
  return sender.deliver({ ...target!, ...changes }, [
    { id: '1', ...nodeAlert('n2', 'lost', 1_700_000_000_042) },
  ]);
}

function runAgent(script: string, changes: Partial<AlertTarget>, mode = 0o755): Promise<string | undefined> {
  const path = join(directory, 'my agent');
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, mode);
  return deliver('alert a /agent', { path, ...changes });
}

test.each([
  ['%H:%M:%S.%06N', '<22:13:20.042000> (exit code 3)'],
  ['%A, %e %b "$(id)"', '<Tuesday, 14 Nov "$(id)"> (exit code 3)'],
  ['', '<unset> (exit code 3)'],
])('an alert agent receives the timestamp in the format %j', async (timestampFormat, problem) => {
  const script = 'echo "<$(printenv CRM_alert_timestamp || echo unset)>"; exit 3';
  expect(await runAgent(script, { timestampFormat })).toBe(problem);
});

test.runIf(process.getuid?.() === 0)(
  'root refuses an alert agent that another user can replace',
  async () => {
    expect(await runAgent('true', {}, 0o777)).toContain('another user can replace it');
    expect(await runAgent('true', { isSecure: false }, 0o777)).toBeUndefined();
    expect(await runAgent('true', {})).toBeUndefined();
  },
);

test('a missing alert agent is reported', async () => {
  const path = join(directory, 'gone');
  expect(await deliver('alert a /agent', { path, isSecure: false })).toMatch(
    /gone: not found \(exit code 127\)$/,
  );
});

test.each([
  ['503 down', 1, '503 down'],
  ['503 down', 2, '503 down (exit code 2)'],
  ['', 1, 'exit code 1'],
])('the message %j and exit code %i of the built-in program are reported', async (message, code, problem) => {
  writeFileSync(builtInProgram, `console.error('${message}'); process.exitCode = ${code};`);
  expect(await deliver('alert chat webhook to https://chat.example.com/x')).toBe(problem);
});
