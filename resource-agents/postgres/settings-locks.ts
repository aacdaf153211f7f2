import { join } from 'node:path';
import { inTurn } from './in-turn.ts';
import { changeSettings } from './own-settings.ts';
import type { Context } from './parameters.ts';
import type { ServerFacts } from './server-facts.ts';

/** Held on a standby while it changes what it follows. */
export function streamLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.stream`);
}

/** Held on the primary while it changes what commits wait for. */
export function demandLock({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.demand`);
}

/** Changes other settings under the lock of the server's role, so that no concurrent change to the file is undone. */
export async function changeSettingsLocked(
  context: Context,
  { recovery }: ServerFacts,
  changes: Parameters<typeof changeSettings>[1],
): Promise<void> {
  await inTurn(recovery ? streamLock(context) : demandLock(context), async () =>
    changeSettings(context, changes),
  );
}
