import { cp, mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import type { LevelOperation } from './batch-encoder.ts';
import { checkTables } from './check-tables.ts';
import { type ReadResult, readStore } from './read-store.ts';
import { HEAD_KEY, parseKey } from './record-codec.ts';
import type { Reserve } from './reserve.ts';
import { decodeHead, EMPTY_HEAD } from './store-head.ts';

export type Database = Level<string, string>;

/** What a LevelDB directory is completed with, and verified against. */
export interface Expected {
  readonly reserve: Reserve;
  /** Sequence number of the last batch that was acknowledged as durable. */
  readonly acknowledged: number;
}

/**
 * Opens LevelDB, adds the writes that only the reserve has, and verifies the result. Opening rewrites LevelDB's log
 * into a new synced file, so whatever is read here is on disk, even after a failed sync (rule 3).
 *
 * @throws StoreDamage
 */
export async function openLevel(
  directory: string,
  { reserve, acknowledged }: Expected,
): Promise<{ level: Database; read: ReadResult }> {
  await checkTables(directory);
  const level = new Level<string, string>(directory, {
    // The store is read once at startup and the caller keeps the data, so a large cache would waste memory.
    cacheSize: 256 * 1024,
    writeBufferSize: 1024 * 1024,
    compression: false,
  });
  await level.open();
  try {
    await addReserve(level, reserve);
    return { level, read: await readStore(level, acknowledged) };
  } catch (error) {
    await level.close();
    throw error;
  }
}

/** Syncs LevelDB's logs, because an earlier process may have ended between a write and its sync. */
export async function syncLogs(directory: string): Promise<void> {
  for (const name of (await readdir(directory)).filter((each) => each.endsWith('.log'))) {
    await using log = await open(join(directory, name), 'r');
    await log.datasync();
  }
}

/** Like `openLevel`, for a disk that refuses writes. LevelDB writes when it is opened, so this reads a copy. */
export async function readCopy(directory: string, expected: Expected, scratch: string): Promise<ReadResult> {
  const copy = await mkdtemp(join(scratch, 'store-copy-'));
  try {
    await cp(directory, copy, { recursive: true });
    const { level, read } = await openLevel(copy, expected);
    await level.close();
    return read;
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

/** Applies the reserve in one batch. It may repeat writes, because a write that LevelDB refused may have arrived. */
async function addReserve(level: Database, reserve: Reserve): Promise<void> {
  const { head } = reserve;
  if (!head) return;
  const stored = await level.get(HEAD_KEY);
  if (head.sequence < (stored === undefined ? EMPTY_HEAD : decodeHead(stored)).sequence) {
    reserve.clear();
    return;
  }
  const operations: LevelOperation[] = reserve.operations;
  for (const key of await level.keys().all()) {
    const parsed = parseKey(key);
    if (parsed.kind === 'entry' && (parsed.index <= head.baseIndex || parsed.index > head.lastIndex))
      operations.push({ type: 'del', key });
  }
  await level.batch(operations, { sync: true });
}
