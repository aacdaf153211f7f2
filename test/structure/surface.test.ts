import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from './source-files.ts';
import { surfaceLines } from './surface-lines.ts';

it('every name that the manual of the last release shows still exists', async () => {
  const documented = readFileSync(join(ROOT, 'test/released/documented-names.txt'), 'utf8')
    .trim()
    .split('\n');
  expect(documented.length).toBeGreaterThan(500);
  const present = new Set(await surfaceLines());
  expect(documented.filter((name) => !present.has(name))).toEqual([]);
});
