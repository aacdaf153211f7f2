// @module-tag system

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { runById } from '../../../packages/programs/cli/test/run-by-id.ts';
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

async function json(line: string): Promise<Record<string, unknown[]>> {
  const words = [...line.split(' '), '--output-format=json'];
  return JSON.parse((await runById('pcs', ['-f', here('./views.xml'), ...words])).out);
}

test.each(readRecording(here('./json-views.txt')))('$command', async ({ command, stdout }) => {
  expect(await json(command.replace(/^pcs | --output-format=json$/g, ''))).toEqual(JSON.parse(stdout));
});

// pcs 0.11.5 has no JSON for constraints, so these are the field names of later versions.
test('constraints in JSON', async () => {
  const { location = [], colocation, order_set: sets } = await json('constraint config');
  expect(colocation).toMatchObject([
    { resource_id: 'r', with_resource_id: 'g', attributes: { constraint_id: 'c1', score: '5' } },
  ]);
  expect(sets).toMatchObject([
    { resource_sets: [{ sequential: false, resources_ids: ['r'] }], attributes: { symmetrical: false } },
  ]);
  expect(location.at(-1)).toMatchObject({ attributes: { rules: [{ as_string: 'a eq string "b c"' }] } });
  const all = await json('constraint location config --all');
  expect([location.length, all.location?.length, all.colocation]).toEqual([6, 8, []]);
  expect(all.location?.at(-2)).toMatchObject({
    attributes: {
      rules: [{ in_effect: 'EXPIRED', as_string: 'date in_range 2020-01-01 to duration weeks=3' }],
    },
  });
});
