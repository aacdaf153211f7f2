import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { connectHere } from '../src/command/connect-here.ts';
import { openSession } from '../src/shell/open-session.ts';
import { runById } from './run-by-id.ts';

let folder: string;
let cluster: string;
let printed: string[];
const read = (path: string): string => readFileSync(path, 'utf8');
const copy = (name: string): string => read(join(folder, `shadow.${name}`));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-copies-'));
  cluster = join(folder, 'cluster.crm');
  writeFileSync(cluster, 'primitive web Dummy\n');
  vi.stubEnv('CIB_shadow_dir', folder);
  printed = [];
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** Executes lines as a crmsh script, which continues after an error, and returns the errors. */
async function typed(lines: readonly string[], begin?: string): Promise<string[]> {
  const refused: string[] = [];
  const session = await openSession(connectHere({ file: cluster }), {
    asks: false,
    isScript: true,
    copy: begin,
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
  expect(await typed(lines)).toEqual([]);
  expect(read(cluster)).toBe('primitive web Dummy\n');
  expect(copy('try')).toContain('primitive db Dummy');
  expect(await typed(['cib use try', 'cib commit'])).toEqual([]);
  expect(read(cluster)).toMatch(/^primitive db Dummy[\s\S]*target-role=Stopped/);
});

test('a script whose shadow CIB is missing does not change the live cluster instead', async () => {
  const refused = await typed([
    'cib use nobody',
    'configure',
    'delete web',
    'commit',
    'up',
    'resource stop web',
  ]);
  expect(refused).toEqual([
    expect.stringContaining('there is no copy nobody'),
    ...['delete web', 'commit', 'resource stop web'].map((line) =>
      expect.stringContaining(`${line}: this was meant for the copy nobody`),
    ),
  ]);
  expect(read(cluster)).toBe('primitive web Dummy\n');
  expect(await typed(['cib use nobody', 'cib use live', 'configure delete web'])).toHaveLength(1);
  expect(read(cluster)).toBe('');
});

test('commands within an unsupported level do not affect the configuration', async () => {
  const refused = await typed(['configure', 'template', 'delete web', 'up', 'show', 'commit']);
  expect(refused).toHaveLength(2);
  expect([read(cluster), printed]).toEqual([
    'primitive web Dummy\n',
    ['primitive web Dummy', 'nothing to commit'],
  ]);
});

test('a script continues after leaving a level whose changes could not be committed', async () => {
  const refused = await typed(['configure', 'node 1: a', 'node 1: b', 'up', 'resource stop web']);
  expect(refused).toEqual([expect.stringContaining('up: the configuration is not valid')]);
  expect(read(cluster)).toMatch(/^primitive web [^#]*target-role=Stopped\n$/);
});

test('entering levels within configure preserves its draft', async () => {
  const lines = ['configure', 'delete web', 'ra', 'up', 'history', 'up', 'cib list', 'show', 'commit'];
  expect(await typed(lines)).toEqual([]);
  expect(read(cluster)).toBe('');
});

test('a draft carries over to an identical shadow CIB, and otherwise blocks the switch', async () => {
  await typed(['cib new same', 'cib new other empty', 'cib use live']);
  expect(copy('other')).toBe('');
  expect(await typed(['configure', 'delete web', 'cib use same', 'commit'])).toEqual([]);
  expect([read(cluster), copy('same')]).toEqual(['primitive web Dummy\n', '']);
  const refused = await typed(['configure', 'primitive db Dummy', 'cib', 'use other', 'up', 'commit']);
  expect(refused[0]).toContain('commit or refresh first');
  expect(read(cluster)).toBe('primitive web Dummy\n');
});

test('a file can be imported as a shadow CIB, and a shadow CIB in use cannot be deleted', async () => {
  writeFileSync(join(folder, 'old.crm'), 'primitive old Dummy\n');
  const refused = await typed([`cib import ${join(folder, 'old.crm')}`, 'configure show', 'cib delete old']);
  expect([printed.slice(0, 2), refused]).toEqual([
    [expect.stringContaining('shadow.old'), 'primitive old Dummy\n'],
    [expect.stringContaining('old is in use')],
  ]);
  expect(await typed(['cib reset old', 'cib delete old', 'cib list'], 'old')).toHaveLength(1);
});
