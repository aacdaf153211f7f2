import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isTrue } from '@holdfast/model';

/** Full path of Pacemaker's `crm_attribute`. Holdfast's program of that name would query Holdfast. */
const CRM_ATTRIBUTE = '/usr/sbin/crm_attribute';
const QUERY_TIMEOUT_MS = 10_000;

/** Returns true if Pacemaker is running on this host and is not in maintenance mode. */
export function pacemakerManages(): boolean {
  if (!existsSync(CRM_ATTRIBUTE)) return false;
  const { CIB_file: _, CIB_shadow: _shadow, ...env } = process.env;
  const args = ['--query', '--quiet', '--name', 'maintenance-mode', '--default', 'false'];
  const result = spawnSync(CRM_ATTRIBUTE, args, { env, encoding: 'utf8', timeout: QUERY_TIMEOUT_MS });
  return result.status === 0 && !isTrue(result.stdout);
}
