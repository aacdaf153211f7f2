import { basename } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import type { FirstRecord } from '@holdfast/node';
import { unusable } from '../configuration/setting-errors.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { DaemonIdentity, NodeAdapters } from './node-adapters.ts';

/**
 * Loads the key with which this node joined the cluster.
 * @throws HoldfastError STORE_CORRUPT if it is missing, corrupt or a different key; SETTING_UNUSABLE on I/O errors
 */
export async function loadOwnIdentity(
  adapters: Pick<NodeAdapters, 'loadIdentity'>,
  paths: StatePaths,
  first: Pick<FirstRecord, 'peerId'>,
): Promise<DaemonIdentity> {
  const damaged = (problem: string) =>
    new HoldfastError('STORE_CORRUPT', {
      path: paths.root,
      problem: `${basename(paths.identity)} ${problem}`,
    });
  const identity = await adapters.loadIdentity(paths.identity).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') throw damaged('is missing');
    if (error.syscall !== undefined) throw unusable('stateDir', paths.root, error);
    throw damaged(`contains no valid key: ${error.message}`);
  });
  if (identity.peerId === first.peerId) return identity;
  throw damaged(`does not match the identity of this node (${first.peerId})`);
}
