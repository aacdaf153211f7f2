import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { HOLDFAST } from '../../harness/paths.ts';

/** The flag of each kind of project, and the last line of its test. */
export const PROJECTS = [
  ['', '20 passed, 0 failed'],
  ['--promotable', '25 passed, 0 failed'],
];

/** Creates a project, and returns the output of a script in its directory. */
export function inNewProject(flags: string, script: string): string {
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
