import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Crm } from '../../src/commands/crm.ts';
import { type Outcome, runCommand } from '../run-command.ts';

let directory: string;
let file: string;
const text = (): string => readFileSync(file, 'utf8');

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-levels-'));
  file = join(directory, 'cluster.crm');
  writeFileSync(file, 'primitive web Dummy\n');
  vi.stubEnv('CIB_file', file);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true, force: true });
});

/** Runs `crm` with the given lines on standard input. */
async function piped(lines: readonly string[], ...words: readonly string[]): Promise<Outcome> {
  const input = Readable.from([Buffer.from(lines.map((each) => `${each}\n`).join(''))]);
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as unknown as typeof process.stdin);
  return runCommand(Crm, words);
}

test('crm configure runs a piped session, including deletions', async () => {
  const outcome = await piped(['primitive db Dummy', 'delete web', 'commit', 'show'], 'configure');
  expect(outcome).toMatchObject({ code: 0, err: '', out: expect.stringContaining('primitive db Dummy') });
  expect(text()).toBe('primitive db Dummy\n');
});

test('crm configure commits piped statements as one transaction', async () => {
  expect(await piped(['primitive db Dummy', 'clone c nobody'], 'configure')).not.toMatchObject({ code: 0 });
  expect(text()).toBe('primitive web Dummy\n');
  expect(await piped(['primitive db Dummy', 'clone c db'], 'configure')).toMatchObject({ code: 0 });
  expect(text()).toContain('clone c db');
});

test('a script with an explicit commit runs line by line if it cannot be committed as a whole', async () => {
  const lines = ['configure', 'primitive web Stateful', 'primitive db Dummy', 'clone c', 'commit'];
  expect(await piped(lines, 'configure')).toMatchObject({ code: 1 });
  expect(text()).toBe('primitive db Dummy\nprimitive web Dummy\n');
});

test('crm -f creates the objects of a script and does not replace existing ones', async () => {
  const script = join(directory, 'more.crm');
  writeFileSync(script, 'configure\nprimitive web Stateful\nprimitive db Dummy\n');
  const refused = await runCommand(Crm, ['-f', script]);
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('object web already exists') });
  expect(text()).toBe('primitive web Dummy\n');
  writeFileSync(script, 'configure\nprimitive db Dummy\n');
  expect(await runCommand(Crm, ['-f', script])).toMatchObject({ code: 0 });
  expect(text()).toContain('primitive db Dummy');
});

test('any error exits with 1, as crmsh scripts expect', async () => {
  for (const line of ['configure primitive', 'resource stop nobody', 'nonsense'])
    expect((await runCommand(Crm, line.split(' '))).code).toBe(1);
});

test('a successful line does not reset the exit code of an earlier error', async () => {
  expect(await piped(['stop nobody', 'status web'], 'resource')).toMatchObject({ code: 1 });
});

test('crm -w does not wait when it operates on a file', async () => {
  expect(await runCommand(Crm, ['-w', 'configure', 'primitive', 'db', 'Dummy'])).toMatchObject({ code: 0 });
});

test('naming a level without a command enters that level', async () => {
  expect(await piped(['meta web set priority 5', 'stop web'], 'resource')).toMatchObject({
    code: 0,
    err: '',
  });
  expect(text()).toMatch(/priority=5[\s\S]*target-role=Stopped/);
});
