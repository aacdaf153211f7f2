import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_OPTIONS, OPTION_DEFAULTS, RENAMED_OPTIONS } from '@holdfast/model';
import { describe, expect, it } from 'vitest';
import { ROOT } from './source-files.ts';

/** Returns the first cell of every table row in a document, without the backticks. */
function listed(path: string): string[] {
  const rows = readFileSync(join(ROOT, path), 'utf8').matchAll(/^\| `([^`]+)` \|/gm);
  return [...rows].map((row) => row[1] ?? '').sort();
}

describe('documented options', () => {
  it('docs/reference/cluster-options.md lists every cluster option, and only those', () => {
    expect(listed('docs/reference/cluster-options.md')).toEqual([...CLUSTER_OPTIONS.keys()].sort());
  });

  it('docs/reference/cluster-options.md has the default and the old names of each option', () => {
    const document = readFileSync(join(ROOT, 'docs/reference/cluster-options.md'), 'utf8');
    const rows = [...document.matchAll(/^\| `([^`]+)` \|(.*)/gm)];
    const cells = new Map(
      rows.map(([, name, rest = '']) => [name, rest.split('|').map((cell) => cell.trim())]),
    );
    const documented = Object.keys(OPTION_DEFAULTS).map((name) => [name, cells.get(name)?.[0]]);
    expect(Object.fromEntries(documented)).toEqual(OPTION_DEFAULTS);
    for (const [old, name] of RENAMED_OPTIONS) expect(cells.get(name)?.join(), name).toContain(`\`${old}\``);
  });

  it('docs/reference/daemon.md lists every setting of the local configuration', () => {
    const source = readFileSync(
      join(ROOT, 'packages/daemon/src/configuration/local-configuration.ts'),
      'utf8',
    );
    const names = /const SETTINGS[^=]*= \[([^\]]*)\]/.exec(source)?.[1] ?? '';
    const settings = [...names.matchAll(/'(\w+)'/g)].map((match) => match[1] ?? '');
    expect(settings.length).toBeGreaterThan(5);
    const known = new Set(listed('docs/reference/daemon.md'));
    expect(settings.filter((name) => !known.has(name))).toEqual([]);
  });
});
