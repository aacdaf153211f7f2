import { resourceIdOf } from '@holdfast/model';
import type { BackupRequest } from './backup-channel.ts';
import type { Context } from './parameters.ts';

/* A replica requests a backup from the primary through a private node attribute. */

/** Timeout in milliseconds for reading the requests in the primary's monitor. */
const QUERY_MS = 2000;

export async function publishRequest(context: Context, { address, token }: BackupRequest): Promise<void> {
  await context.runChecked('attrd_updater', [
    ...name(context),
    '--update',
    `${token}@${address}`,
    '--private',
  ]);
}

/** Deletes this node's request. Errors are ignored: a stale request is harmless, as nothing is listening. */
export async function withdrawRequest(context: Context): Promise<void> {
  await context.run('attrd_updater', [...name(context), '--delete', '--private']);
}

export async function readRequests(context: Context): Promise<BackupRequest[]> {
  // Unset this variable, or `attrd_updater` returns only the local node's value, even with `--all`.
  const options = { env: { OCF_RESKEY_CRM_meta_on_node: undefined }, timeoutMs: QUERY_MS };
  const { stdout } = await context.run('attrd_updater', [...name(context), '--query', '--all'], options);
  const values = [...stdout.matchAll(/value="([0-9a-f]{64})@([^"]+)"/g)];
  return values.map(([, token = '', address = '']) => ({ token, address }));
}

function name({ instance }: Context): string[] {
  return ['--name', `backup-request-of-${resourceIdOf(instance)}`];
}
