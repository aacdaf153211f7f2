// @module-tag soak

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { REVERTED_FIXES } from './reverted-fixes.ts';
import { SCRIPTED_FIXES } from './scripted-fixes.ts';

const SCRIPT = fileURLToPath(new URL('./run-reverts.ts', import.meta.url));
const SCRIPTED = fileURLToPath(new URL('./run-scripted-reverts.ts', import.meta.url));

// These are also the mutation tests of the checkers of the operator mode: S1-ticket, L6, L7 and L8.
it('the operator mode detects the revert of each safety fix', () => {
  const run = spawnSync(process.execPath, ['--conditions=source', SCRIPT, '--recorded'], {
    encoding: 'utf8',
  });
  console.log(run.stdout);
  expect(run.stderr).toBe('');
  const noticed = [...run.stdout.matchAll(/^(\S+): seed \d+/gm)].map(([, name]) => name);
  expect(noticed).toEqual(Object.keys(REVERTED_FIXES));
});

it('each scripted test fails when the fix that it guards is reverted', () => {
  const run = spawnSync(process.execPath, [SCRIPTED], { encoding: 'utf8' });
  console.log(run.stdout);
  expect(run.stderr).toBe('');
  const noticed = [...run.stdout.matchAll(/^(\S+): fails: /gm)].map(([, name]) => name);
  expect(noticed).toEqual(Object.keys(SCRIPTED_FIXES));
});
