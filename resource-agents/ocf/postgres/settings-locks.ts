import { join } from 'node:path';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { changeSettings } from './auto-conf.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/** Returns the lock file that a standby holds while it changes its upstream. */
export function streamLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.stream`);
}

/** Returns the lock file that the primary holds while it changes `synchronous_standby_names`. */
export function syncConfigLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.demand`);
}

/** Changes settings under the lock for the server's role, so that no concurrent change is overwritten. */
export async function changeSettingsLocked(
  context: Context,
  { recovery }: ServerStatus,
  changes: Parameters<typeof changeSettings>[1],
): Promise<void> {
  await withFileLock(recovery ? streamLock(context) : syncConfigLock(context), async () =>
    changeSettings(context, changes),
  );
}
