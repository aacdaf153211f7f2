import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DevClusterRecord } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { isFree } from './free-address.ts';

/** A development cluster that was stopped and can come back: its members' stores are in the same directory. */
export interface KeptCluster {
  /** Where it was made; its configuration names files there. */
  readonly directory: string;
  readonly record: DevClusterRecord;
  /** Of the example's text when it was configured. */
  readonly exampleDigest: string;
}

const FILE = 'kept.json';

/** Notes that a cluster is complete, so that the next start takes it up. */
export function keepCluster(kept: KeptCluster): void {
  const path = join(kept.directory, FILE);
  writeFileSync(`${path}.new`, JSON.stringify(kept, null, 2));
  renameSync(`${path}.new`, path);
}

/** The cluster of before; undefined when there is none that was completed, or when it was made elsewhere and copied. */
export function readKeptCluster(directory: string): KeptCluster | undefined {
  const path = join(directory, FILE);
  if (!existsSync(path)) return undefined;
  const kept = JSON.parse(readFileSync(path, 'utf8')) as KeptCluster;
  return kept.directory === directory ? kept : undefined;
}

/** Digest by which a changed example is noticed. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** The members have each other's addresses in their log. @throws HoldfastError NOT_CONNECTED when others took them */
export async function demandAddresses({ members, endpoint }: DevClusterRecord): Promise<void> {
  for (const address of [...members.flatMap(({ addresses }) => addresses), endpoint]) {
    const [host = '', port = ''] = address.split(':');
    if (await isFree(host, Number(port))) continue;
    const problem =
      'another program uses an address of the cluster of before: end that, or start anew with --fresh';
    throw new HoldfastError('NOT_CONNECTED', { socket: address, problem });
  }
}
