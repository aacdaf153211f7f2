import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { expect, onTestFinished, test } from 'vitest';
import { readInput } from '../src/index.ts';

test.each(['primitive', '<cib>'])('a huge file that begins with %s is refused by its size', async (start) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-input-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'huge');
  writeFileSync(file, start);
  truncateSync(file, 2 ** 36);
  await expect(readInput(file)).rejects.toMatchObject({
    code: 'CONFIG_TOO_LARGE',
    details: { size: 2 ** 36 },
  });
});

test('an endless device is read only up to the limit', async () => {
  await expect(readInput('/dev/zero')).rejects.toMatchObject({ code: 'CONFIG_TOO_LARGE' });
});

test('too many objects are refused before a configuration is built', () => {
  const text = Array.from({ length: 50_001 }, (_, at) => `node n${at}`).join('\n');
  expect(() => new ConfigurationDraft().update(readStatements(text))).toThrow('the input has 50001 objects');
});

test('an endless statement is refused while it is split into words', () => {
  expect(() => readStatements(`tag t${' a'.repeat(1_900_000)}`)).toThrow('more than 200000 words');
});
