// @module-tag system

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { HOLDFAST } from '../../harness/paths.ts';
import { downloadCommand } from '../../harness/private-network.ts';
import { MISSING_LIBRARY } from './tutorial-steps.ts';

/** Creates a project, and returns the output of a script in its directory. */
function inNewProject(flags: string, script: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'holdfast-project-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const PATH = [dirname(HOLDFAST), dirname(process.execPath), process.env.PATH].join(':');
  const env = { ...process.env, PATH, NODE_OPTIONS: '' };
  return execFileSync('/bin/sh', ['-ec', `holdfast agent new flag ${flags}; cd flag; ${script}`], {
    cwd,
    env,
    encoding: 'utf8',
  });
}

describe.each([
  ['', '20 passed, 0 failed'],
  ['--promotable', '25 passed, 0 failed'],
])('the test of a new project %s', (flag, result) => {
  test.skipIf(MISSING_LIBRARY).each(['shell', 'python'])('passes in %s', (language) => {
    expect(inNewProject(`--language ${language} ${flag}`, './test.sh')).toContain(result);
  });

  test('passes in TypeScript', { tags: 'soak' }, () => {
    const install = `${downloadCommand('npm').flat().join(' ')} install --prefer-offline --loglevel=error`;
    expect(inNewProject(flag, `${install}; npm test`)).toContain(result);
  });
});
