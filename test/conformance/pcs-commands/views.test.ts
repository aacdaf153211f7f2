import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { runById } from '../../../packages/cli/test/run-by-id.ts';
import { readRecording, wordsOf } from '../agent-commands/recorded-calls.ts';
import { PCS_CIB } from '../typed-words/base-cib.ts';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

test.each(readRecording(here('./views.txt')))('$command', async ({ command, stdout, code }) => {
  const [, ...words] = wordsOf(command).words;
  const { out, code: own } = await runById('pcs', ['-f', here('./views.xml'), ...words]);
  expect(own === 0).toBe(code === 0);
  expect(out.trimEnd()).toBe(stdout.trimEnd());
});

const folder = mkdtempSync(join(tmpdir(), 'holdfast-views-'));
const file = join(folder, 'cib.xml');
writeFileSync(file, PCS_CIB);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each(readRecording(here('./whole.txt')))(
  '$command on a complete cluster',
  async ({ command, stdout }) => {
    const [, ...words] = wordsOf(command).words;
    expect((await runById('pcs', ['-f', file, ...words])).out.trimEnd()).toBe(stdout.trimEnd());
  },
);
