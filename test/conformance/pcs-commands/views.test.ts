import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { runById } from '../../../packages/cli/test/run-by-id.ts';
import { readRecording, splitCommand } from '../agent-commands/recorded-calls.ts';
import { PCS_CIB } from '../typed-words/base-cib.ts';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

test.each(readRecording(here('./views.txt')))('$command', async ({ command, stdout, code }) => {
  const [, ...words] = splitCommand(command).words;
  const { out, code: own } = await runById('pcs', ['-f', here('./views.xml'), ...words]);
  expect(own === 0).toBe(code === 0);
  expect(out.trimEnd()).toBe(stdout.trimEnd());
});

const directory = mkdtempSync(join(tmpdir(), 'holdfast-views-'));
const file = join(directory, 'cib.xml');
writeFileSync(file, PCS_CIB);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each(readRecording(here('./whole.txt')))(
  '$command on a complete cluster',
  async ({ command, stdout }) => {
    const [, ...words] = splitCommand(command).words;
    expect((await runById('pcs', ['-f', file, ...words])).out.trimEnd()).toBe(stdout.trimEnd());
  },
);
