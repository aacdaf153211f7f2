import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { dropOomProtection } from '../../src/spawner/oom-protection.ts';

const directory = mkdtempSync(join(tmpdir(), 'oom-score-'));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  ['-900\n', '0'],
  ['0\n', '0\n'],
  ['300\n', '300\n'],
])('an OOM score adjustment of %j becomes %j', (before, after) => {
  const file = join(directory, 'score');
  writeFileSync(file, before);
  expect(dropOomProtection(file)).toBeUndefined();
  expect(readFileSync(file, 'utf8')).toBe(after);
});

test('returns a warning instead of throwing if the OOM score file is missing', () => {
  expect(dropOomProtection(join(directory, 'missing'))).toContain('OOM score');
});
