import { spawnSync } from 'node:child_process';
import { isTrue } from '@holdfast/model';
import { pacemakerProgram } from './pacemaker-program.ts';

const QUERY_TIMEOUT_MS = 10_000;

/** Returns true if Pacemaker is running on this host and is not in maintenance mode. */
export function pacemakerManages(): boolean {
  const program = pacemakerProgram('crm_attribute');
  if (program === undefined) return false;
  const { CIB_file: _, CIB_shadow: _shadow, ...env } = process.env;
  const args = ['--query', '--quiet', '--name', 'maintenance-mode', '--default', 'false'];
  const result = spawnSync(program, args, { env, encoding: 'utf8', timeout: QUERY_TIMEOUT_MS });
  return result.status === 0 && !isTrue(result.stdout);
}
