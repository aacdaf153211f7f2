import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  CLUSTER_OPTIONS,
  currentOptionName,
  OPTION_DEFAULTS,
  RENAMED_OPTIONS,
  SETTINGS,
} from '@holdfast/model';
import { describe, expect, it } from 'vitest';
import { SETTINGS as LOCAL_SETTINGS } from '../../packages/programs/daemon/src/configuration/local-configuration.ts';
import { ROOT } from './source-files.ts';

/** Returns the first cell of every table row in a document, without the backticks. */
function listed(path: string): string[] {
  const rows = readFileSync(join(ROOT, path), 'utf8').matchAll(/^\| `([^`]+)` \|/gm);
  return [...rows].map((row) => row[1] ?? '').sort();
}

/** Returns true for an option that has a row of its own, because at least one of its values takes effect. */
function takesEffect(name: string): boolean {
  const entry = SETTINGS.option.get(name);
  return entry === undefined || entry.only !== undefined;
}

describe('documented options', () => {
  it('docs/reference/cluster-options.md describes every option that takes effect, and only those', () => {
    expect(listed('docs/reference/cluster-options.md')).toEqual(
      [...CLUSTER_OPTIONS.keys()].filter(takesEffect).sort(),
    );
  });

  it('docs/reference/cluster-options.md has the default and the old names of each option', () => {
    const document = readFileSync(join(ROOT, 'docs/reference/cluster-options.md'), 'utf8');
    const rows = [...document.matchAll(/^\| `([^`]+)` \|(.*)/gm)];
    const cells = new Map(
      rows.map(([, name, rest = '']) => [name, rest.split('|').map((cell) => cell.trim())]),
    );
    const defaults = Object.entries(OPTION_DEFAULTS).filter(([name]) => takesEffect(name));
    expect(defaults.map(([name]) => [name, cells.get(name)?.[0]])).toEqual(defaults);
    for (const [old, name] of RENAMED_OPTIONS)
      if (takesEffect(name)) expect(cells.get(name)?.join(), name).toContain(`\`${old}\``);
  });

  it('docs/reference/cluster-options.md lists the settings without effect, by kind', () => {
    const document = readFileSync(join(ROOT, 'docs/reference/cluster-options.md'), 'utf8');
    const rows = document.split('## Settings without effect')[1]?.match(/^\|.*`.*/gm) ?? [];
    const tables = Object.values(SETTINGS).map((table) => [...table]);
    const warned = tables.map((table) =>
      table.flatMap(([name, entry]) =>
        !entry || entry.isInformation ? [] : (entry.only?.map((value) => `${name}=${value}`) ?? name),
      ),
    );
    const information = tables.flat().flatMap(([name, entry]) => (entry?.isInformation ? name : []));
    expect(rows.map((row) => [...row.matchAll(/`([^`]+)`/g)].map(([, name]) => name).sort())).toEqual(
      [...warned, information].map((names) => names.sort()),
    );
  });

  it('docs/reference/daemon.md lists every setting of the local configuration', () => {
    expect(LOCAL_SETTINGS.length).toBeGreaterThan(5);
    const known = new Set(listed('docs/reference/daemon.md'));
    expect(LOCAL_SETTINGS.filter((name) => !known.has(name))).toEqual([]);
  });
});

describe.each(['option', 'meta', 'op', 'device'] as const)('the table of settings of kind %s', (kind) => {
  it('has every name that Pacemaker 3.0 documents', () => {
    const fixture = readFileSync(join(ROOT, 'test/structure/pacemaker-settings.txt'), 'utf8');
    const names = [...fixture.matchAll(new RegExp(`^${kind} (.*)`, 'gm'))].flatMap(([, line = '']) =>
      line.split(' '),
    );
    expect(names.length).toBeGreaterThan(5);
    expect(
      names.filter((name) => !SETTINGS[kind].has(kind === 'option' ? currentOptionName(name) : name)),
    ).toEqual([]);
  });

  it('has a test on running nodes for exactly the entries that take effect', () => {
    const tested = new Set(effectTests().flatMap(([, each, name]) => (each === kind ? [name] : [])));
    const effective = [...SETTINGS[kind]].flatMap(([name, entry]) => (!entry || entry.only ? name : []));
    expect([...tested].sort()).toEqual(effective.sort());
  });
});

let titles: RegExpExecArray[] | undefined;

/** Finds the test titles of the form `KIND NAME takes effect`. */
function effectTests(): RegExpExecArray[] {
  titles ??= globSync(['packages/*/*/test/**/*.test.ts', 'test/cluster/**/*.test.ts'], { cwd: ROOT }).flatMap(
    (path) => [
      ...readFileSync(join(ROOT, path), 'utf8').matchAll(
        /['"](option|meta|op|device) ([\w-]+) takes effect/g,
      ),
    ],
  );
  return titles;
}
