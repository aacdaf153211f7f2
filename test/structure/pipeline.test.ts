import { join } from 'node:path';
import { expect, it } from 'vitest';
import { importsOf, sourceFiles } from './source-files.ts';

const ENGINE = 'packages/core/policy-engine/src';

/** The policy engine's directories from the bottom up. Its README shows the stages from `unpack` on. */
const ORDER = [
  'state',
  'steps',
  'unpack',
  'node-criteria',
  'internal-constraints',
  'obstacles',
  'assign',
  'actions',
  'orderings',
  'graph',
  'review',
  'explain',
];

/** Returns the directory of an engine file, or undefined for the top-level files that connect the stages. */
function directoryOf(path: string): string | undefined {
  const [directory, ...rest] = path.slice(ENGINE.length + 1).split('/');
  return rest.length === 0 ? undefined : directory;
}

it('a stage of the policy engine imports only earlier stages', () => {
  const files = sourceFiles(ENGINE);
  expect([...new Set(files.map(({ path }) => directoryOf(path)))].filter(Boolean).sort()).toEqual(
    [...ORDER].sort(),
  );
  const wrong = files.flatMap(({ path, text }) => {
    const directory = directoryOf(path);
    if (directory === undefined) return [];
    return importsOf(text)
      .filter((target) => target.startsWith('.'))
      .map((target) => join(path, '..', target))
      .filter((target) => ORDER.indexOf(directoryOf(target) ?? '') > ORDER.indexOf(directory))
      .map((target) => `${path} imports ${target}`);
  });
  expect(wrong).toEqual([]);
});
