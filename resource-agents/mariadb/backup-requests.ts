import type { BackupRequest } from './backup-channel.ts';
import type { Context } from './parameters.ts';

/* A replica asks the primary for a backup through a private node attribute. */

/** The primary's monitor does not wait longer than this for the requests. Milliseconds. */
const QUERY_MS = 2000;

export async function publishRequest(context: Context, { address, token }: BackupRequest): Promise<void> {
  await context.runChecked('attrd_updater', [
    ...name(context),
    '--update',
    `${token}@${address}`,
    '--private',
  ]);
}

/** A request that stays behind does no harm, because nothing listens for it. */
export async function withdrawRequest(context: Context): Promise<void> {
  await context.run('attrd_updater', [...name(context), '--delete', '--private']);
}

/** The requests of all nodes. */
export async function readRequests(context: Context): Promise<BackupRequest[]> {
  // With this variable, Pacemaker answers for the local node only.
  const options = { env: { OCF_RESKEY_CRM_meta_on_node: undefined }, timeoutMs: QUERY_MS };
  const { stdout } = await context.run('attrd_updater', [...name(context), '--query', '--all'], options);
  const values = [...stdout.matchAll(/value="([0-9a-f]{64})@([^"]+)"/g)];
  return values.map(([, token = '', address = '']) => ({ token, address }));
}

function name({ instance }: Context): string[] {
  return ['--name', `backup-request-of-${instance.replace(/:\d+$/, '')}`];
}
