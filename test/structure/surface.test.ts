import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from './source-files.ts';
import { surfaceLines } from './surface-lines.ts';

/** One line for each public name: the version that introduced it, a tab, and the name. */
const FILE = join(ROOT, 'test/structure/surface.txt');
const version: string = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).version;

describe('the public surface', () => {
  const since = new Map<string, string>();
  let current: string[] = [];
  beforeAll(async () => {
    for (const line of readFileSync(FILE, 'utf8').trim().split('\n')) {
      const [release = '', name = ''] = line.split('\t');
      since.set(name, release);
    }
    current = await surfaceLines();
    expect(current.length).toBeGreaterThan(500);
    if (process.env.HOLDFAST_REWRITE !== '1') return;
    // Names of the version in development may still be withdrawn. Names of a release may not.
    for (const [name, release] of since) if (release === version) since.delete(name);
    for (const name of current) if (!since.has(name)) since.set(name, version);
    const lines = [...since.keys()].sort().map((name) => `${since.get(name)}\t${name}\n`);
    writeFileSync(FILE, lines.join(''));
  });

  it('has every name of every earlier version', () => {
    const present = new Set(current);
    expect(
      [...since].filter(([name]) => !present.has(name)),
      'users rely on these names, so they must keep working',
    ).toEqual([]);
  });

  it.each(['0.1.0', '0.9.0', '0.10.0', '0.11.0', '0.12.0', '0.13.0'])(
    'has every name that was recorded from release %s',
    (release) => {
      const file = join(ROOT, `test/released/surface-${release}.json`);
      const recorded: string[] = JSON.parse(readFileSync(file, 'utf8'));
      expect(recorded.length).toBeGreaterThan(500);
      expect(recorded.filter((name) => !current.includes(name))).toEqual([]);
    },
  );

  it('has no name that is missing from surface.txt', () => {
    const added = current.filter((name) => !since.has(name));
    expect(added, 'record new names with HOLDFAST_REWRITE=1').toEqual([]);
  });
});
