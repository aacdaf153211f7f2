import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createClient } from '../../src/command/create-client.ts';
import { openSession } from '../../src/shell/open-session.ts';
import { runById } from '../run-by-id.ts';

let directory: string;
let cluster: string;
let printed: string[];
const read = (path: string): string => readFileSync(path, 'utf8');
const readShadow = (name: string): string => read(join(directory, `shadow.${name}`));

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-shadows-'));
  cluster = join(directory, 'cluster.crm');
  writeFileSync(cluster, 'primitive web Dummy\n');
  vi.stubEnv('CIB_shadow_dir', directory);
  printed = [];
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true });
});

/** Executes lines as a crmsh script, which continues after an error, and returns the errors. */
async function runScript(lines: readonly string[], begin?: string): Promise<string[]> {
  const refused: string[] = [];
  const session = await openSession(createClient({ file: cluster }), {
    asks: false,
    isScript: true,
    initialShadow: begin,
    run: async (id, argv, file) => {
      const { code, err, out } = await runById(id, [...argv, '--file', file ?? cluster]);
      printed.push(out);
      if (code !== 0) throw new HoldfastError('USAGE', { problem: err.trim() });
    },
    confirm: async () => false,
    print: (line) => void printed.push(line),
  });
  for (const line of [...lines, 'quit'])
    await session.execute(line).catch((error: Error) => void refused.push(`${line}: ${error.message}`));
  return refused;
}

test('commands after "cib new" change the shadow CIB, and reach the cluster only when it is committed', async () => {
  const lines = [
    'cib new try',
    'configure',
    'delete web',
    'primitive db Dummy',
    'commit',
    'up',
    'resource stop db',
  ];
  expect(await runScript(lines)).toEqual([]);
  expect(read(cluster)).toBe('primitive web Dummy\n');
  expect(readShadow('try')).toContain('primitive db Dummy');
  expect(await runScript(['cib use try', 'cib commit'])).toEqual([]);
  expect(read(cluster)).toMatch(/^primitive db Dummy[\s\S]*target-role=Stopped/);
});

test('a script whose shadow CIB is missing does not change the live cluster instead', async () => {
  const refused = await runScript([
    'cib use nobody',
    'configure',
    'delete web',
    'commit',
    'up',
    'resource stop web',
  ]);
  expect(refused).toEqual([
    expect.stringContaining('shadow CIB nobody not found'),
    ...['delete web', 'commit', 'resource stop web'].map((line) =>
      expect.stringContaining(`${line}: this command was meant for shadow CIB nobody`),
    ),
  ]);
  expect(read(cluster)).toBe('primitive web Dummy\n');
  expect(await runScript(['cib use nobody', 'cib use live', 'configure delete web'])).toHaveLength(1);
  expect(read(cluster)).toBe('');
});

test('commands within an unsupported level do not affect the configuration', async () => {
  const refused = await runScript(['configure', 'template', 'delete web', 'up', 'show', 'commit']);
  expect(refused).toHaveLength(2);
  expect([read(cluster), printed]).toEqual([
    'primitive web Dummy\n',
    ['primitive web Dummy', 'nothing to commit'],
  ]);
});

test('a script continues after leaving a level whose changes could not be committed', async () => {
  const refused = await runScript(['configure', 'node 1: a', 'node 1: b', 'up', 'resource stop web']);
  expect(refused).toEqual([expect.stringContaining('up: invalid configuration')]);
  expect(read(cluster)).toMatch(/^primitive web [^#]*target-role=Stopped\n$/);
});

test('entering levels within configure preserves its draft', async () => {
  const lines = ['configure', 'delete web', 'ra', 'up', 'history', 'up', 'cib list', 'show', 'commit'];
  expect(await runScript(lines)).toEqual([]);
  expect(read(cluster)).toBe('');
});

test('a draft carries over to an identical shadow CIB, and otherwise blocks the switch', async () => {
  await runScript(['cib new same', 'cib new other empty', 'cib use live']);
  expect(readShadow('other')).toBe('');
  expect(await runScript(['configure', 'delete web', 'cib use same', 'commit'])).toEqual([]);
  expect([read(cluster), readShadow('same')]).toEqual(['primitive web Dummy\n', '']);
  const refused = await runScript(['configure', 'primitive db Dummy', 'cib', 'use other', 'up', 'commit']);
  expect(refused[0]).toContain('commit or refresh first');
  expect(read(cluster)).toBe('primitive web Dummy\n');
});

test('a file can be imported as a shadow CIB, and a shadow CIB in use cannot be deleted', async () => {
  writeFileSync(join(directory, 'old.crm'), 'primitive old Dummy\n');
  const refused = await runScript([
    `cib import ${join(directory, 'old.crm')}`,
    'configure show',
    'cib delete old',
  ]);
  expect([printed.slice(0, 2), refused]).toEqual([
    [expect.stringContaining('shadow.old'), 'primitive old Dummy\n'],
    [expect.stringContaining('old is in use')],
  ]);
  expect(await runScript(['cib reset old', 'cib delete old', 'cib list'], 'old')).toHaveLength(1);
});
