import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PACKAGES } from '../../scripts/packages.mjs';
import { ROOT, sourceFiles } from './source-files.ts';

const WHOLE_SYSTEM_TESTS = sourceFiles('test');

it.each(PACKAGES)('the README of $name mentions only existing files', ({ path }) => {
  const text = readFileSync(join(ROOT, path, 'README.md'), 'utf8');
  const named = [...text.matchAll(/`([\w./-]+\.ts)`/g)].map(([, file]) => file as string);
  const places = [...sourceFiles(path), ...WHOLE_SYSTEM_TESTS];
  expect(named.filter((file) => !places.some((each) => `/${each.path}`.endsWith(`/${file}`)))).toEqual([]);
});

it('packages/README.md links to every package', () => {
  const map = readFileSync(join(ROOT, 'packages/README.md'), 'utf8');
  expect(PACKAGES.filter(({ layer, name }) => !map.includes(`](${layer}/${name}/README.md)`))).toEqual([]);
});
