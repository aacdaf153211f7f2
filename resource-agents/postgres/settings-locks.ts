import { join } from 'node:path';
import { inTurn } from './in-turn.ts';
import { changeSettings } from './own-settings.ts';
import type { Context } from './parameters.ts';
import type { ServerFacts } from './server-facts.ts';

/** Returns the lock file that a standby holds while it changes its upstream. */
export function streamLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.stream`);
}

/** Returns the lock file that the primary holds while it changes `synchronous_standby_names`. */
export function demandLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.demand`);
}

/** Changes settings under the lock for the server's role, so that no concurrent change is overwritten. */
export async function changeSettingsLocked(
  context: Context,
  { recovery }: ServerFacts,
  changes: Parameters<typeof changeSettings>[1],
): Promise<void> {
  await inTurn(recovery ? streamLock(context) : demandLock(context), async () =>
    changeSettings(context, changes),
  );
}
