import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { groupByTask } from '../../packages/programs/cli/src/help/command-tasks.ts';
import { loadCommands } from './generated-docs.ts';
import { markdownFiles, ROOT, sourceFiles } from './source-files.ts';

const commands = [...(await loadCommands())];

/** Patterns for the spellings that still work, but that nobody needs to learn. */
const HIDDEN = commands
  .flatMap(([name, { hidden, flags = {} }]) => [
    ...(hidden ? [name] : []),
    ...Object.entries(flags)
      .flatMap(([flag, each]) => (each.hidden ? [flag] : (each.aliases ?? [])))
      .map((flag) => `${name} [^\`"]*--${flag}`),
  ])
  .concat('configure load push', 'tool crm_simulate');
/** After `crm` or `pcs`, the same words belong to those programs. */
const MENTION = new RegExp(`(holdfast |%> |["\`])(${HIDDEN.join('|')})(?![\\w-])`);

function mentions(path: string, lines: readonly string[]): string[] {
  return lines.filter((line) => MENTION.test(line)).map((line) => `${path}: ${line.trim()}`);
}

test('hidden commands and flags are recognized', () => {
  const lines = ['holdfast node ready n1', '`resource locate`', 'holdfast example redis --for n1'];
  expect(mentions('', [...lines, 'crm node ready n1', 'holdfast example redis --force'])).toHaveLength(3);
});

test('the help lists each command under one name and one task', () => {
  const shown = commands.flatMap(([name, { hidden }]) => (hidden ? [] : name));
  expect(
    groupByTask(shown)
      .flatMap(([, names]) => names)
      .sort(),
  ).toEqual(shown.toSorted());
  expect(commands.flatMap(([, { aliases = [] }]) => aliases)).toEqual([]);
});

test('the manual uses no hidden spelling', () => {
  const pages = markdownFiles().filter((path) => !/^(CHANGELOG|test\/|docs\/upgrading-older)/.test(path));
  expect(pages.flatMap((path) => mentions(path, readFileSync(join(ROOT, path), 'utf8').split('\n')))).toEqual(
    [],
  );
});

test('no help text, hint or remedy uses a hidden spelling', () => {
  const asTyped = (line: string) =>
    line.replace(/(?:command\(|arguments: \[)'(\w+)', '(\w+)'/, 'holdfast $1 $2');
  const found = sourceFiles('packages', 'resource-agents')
    .filter(({ path, text }) => !/\/test(ing)?\//.test(path) && !text.includes('override hidden = true'))
    .flatMap(({ path, lines }) =>
      mentions(path, lines.filter((line) => !/^\s*(\/?\*|\/\/)/.test(line)).map(asTyped)),
    );
  expect(found).toEqual([]);
});
