import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isTrue } from '@holdfast/model';

/** Full path of Pacemaker's `crm_attribute`. Holdfast's program of that name would query Holdfast. */
const CRM_ATTRIBUTE = '/usr/sbin/crm_attribute';
/** A generous timeout for a query to a local daemon. */
const ANSWER_MS = 10_000;

/** Returns true if Pacemaker is running on this host and is not in maintenance mode. */
export function pacemakerManages(): boolean {
  if (!existsSync(CRM_ATTRIBUTE)) return false;
  const { CIB_file: _, CIB_shadow: _copy, ...env } = process.env;
  const question = ['--query', '--quiet', '--name', 'maintenance-mode', '--default', 'false'];
  const asked = spawnSync(CRM_ATTRIBUTE, question, { env, encoding: 'utf8', timeout: ANSWER_MS });
  return asked.status === 0 && !isTrue(asked.stdout);
}
