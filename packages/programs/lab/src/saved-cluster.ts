import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DevClusterRecord } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { replaceFileSync } from '@holdfast/store/files';
import { isFree } from './free-address.ts';

/** A stopped development cluster that can be resumed from the stores in its directory. */
export interface SavedCluster {
  /** The directory in which the cluster was created. Its configuration contains paths into it. */
  readonly directory: string;
  readonly record: DevClusterRecord;
  /** Digest of the example's text at the time it was loaded. */
  readonly exampleDigest: string;
}

const FILE = 'kept.json';

/** Records that a cluster is fully set up, so that the next start resumes it. */
export function saveCluster(saved: SavedCluster): void {
  replaceFileSync(join(saved.directory, FILE), JSON.stringify(saved, null, 2));
}

/** Returns the saved cluster, or undefined if its setup never finished or it was copied from elsewhere. */
export function readSavedCluster(directory: string): SavedCluster | undefined {
  const path = join(directory, FILE);
  if (!existsSync(path)) return undefined;
  const saved = JSON.parse(readFileSync(path, 'utf8')) as SavedCluster;
  return saved.directory === directory ? saved : undefined;
}

/** Returns the digest used to detect a changed example. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Checks that a saved cluster's addresses are still free. @throws HoldfastError NOT_CONNECTED */
export async function requireFreeAddresses({ members, endpoint }: DevClusterRecord): Promise<void> {
  for (const address of [...members.flatMap(({ addresses }) => addresses), endpoint]) {
    const [host = '', port = ''] = address.split(':');
    if (await isFree(host, Number(port))) continue;
    const problem =
      'another program is using an address of the saved cluster: stop that program, or create a new cluster with ' +
      '--fresh';
    throw new HoldfastError('NOT_CONNECTED', { socket: address, problem });
  }
}
