import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { KINDS, SHARED } from './crm-syntax/cases.ts';
import { CASE_DIRECTORIES, listCases } from './scheduler/case-files.ts';

/** Tests of recorded cases are normally skipped if the cases are missing. `.ci/run` requires them. */
const required = process.env['HOLDFAST_CASES'] === 'required';

it.runIf(required)('the recorded scheduler and crmsh cases are available', () => {
  const missing = [
    ...CASE_DIRECTORIES.filter((directory) => !listCases(directory)?.length),
    ...KINDS.map((kind) => join('crm-cases', `crmsh-${kind}.jsonl`)).filter(
      (path) => !existsSync(join(SHARED, path)),
    ),
  ];
  expect(missing, `below ${SHARED}; set HOLDFAST_SHARED to the folder that has them`).toEqual([]);
});
