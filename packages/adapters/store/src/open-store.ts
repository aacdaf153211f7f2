import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import type { Store } from '@holdfast/ports';
import { AcknowledgedMark } from './acknowledged-mark.ts';
import { makeDurableDirectory } from './durable-directory.ts';
import { LevelStore } from './level-store.ts';
import { type Expected, openLevel, readCopy } from './open-level.ts';
import type { ReadResult } from './read-store.ts';
import { Reserve } from './reserve.ts';
import { DISK_FULL, rootCauseMessage, StoreDisk, type StoreDiskParts } from './store-disk.ts';
import { lockStore } from './store-lock.ts';
import { STORE_DEFAULTS, type StoreOptions } from './store-options.ts';

const DISK_REFUSES = /permission denied|not permitted|EACCES|read-only|EROFS|input\/output error|\bEIO\b/i;

/**
 * Opens or creates a node's store and verifies every record (rule 16). Never attempts a repair.
 *
 * @throws HoldfastError STORE_LOCKED if this or another process has it open
 * @throws HoldfastError STORE_CORRUPT if any acknowledged data is missing, corrupt or misplaced
 * @throws HoldfastError STORE_WRITE_FAILED if neither LevelDB nor the reserve can be written
 */
export async function openStore(options: StoreOptions): Promise<Store> {
  const settings = { ...STORE_DEFAULTS, onCondition: () => undefined, scratch: tmpdir(), ...options };
  const { path } = options;
  const opened: { close(): Promise<void> }[] = [];
  try {
    const lock = await lockStore(path);
    opened.push(lock);
    const directory = join(path, 'db');
    await makeDurableDirectory(directory);
    const hasData = (await readdir(directory)).includes('CURRENT');
    const mark = await AcknowledgedMark.open(join(path, 'acknowledged'), hasData);
    opened.push(mark);
    const reserve = await Reserve.open(join(path, 'reserve'));
    opened.push(reserve);
    const expected = { reserve, acknowledged: mark.acknowledged };
    const { level, read } = await openOrRead(directory, expected, settings.scratch);
    const { sequence } = read.start.head;
    const disk = new StoreDisk({ ...settings, directory, level, mark, reserve, sequence });
    await disk.allocateReserve();
    return new LevelStore({ ...settings, disk, lock, read });
  } catch (error) {
    for (const each of opened.reverse()) await each.close();
    throw openError(path, error);
  }
}

/** Opens LevelDB or, on a full disk, only reads it and continues with the reserve. */
async function openOrRead(
  directory: string,
  expected: Expected,
  scratch: string,
): Promise<{ level: StoreDiskParts['level']; read: ReadResult }> {
  const { reserve } = expected;
  try {
    const opened = await openLevel(directory, expected);
    reserve.clear();
    return opened;
  } catch (error) {
    const problem = rootCauseMessage(error);
    if (!DISK_FULL.test(problem) || !reserve.exists) throw error;
    const read = await readCopy(directory, expected, scratch);
    await reserve.rewrite();
    return { level: { problem }, read };
  }
}

function openError(path: string, error: unknown): HoldfastError {
  if (error instanceof HoldfastError) return error;
  const problem = rootCauseMessage(error);
  if (/unable to lock|lock .*already held|Resource temporarily unavailable/i.test(problem))
    return new HoldfastError('STORE_LOCKED', { path });
  if (DISK_FULL.test(problem) || DISK_REFUSES.test(problem))
    return new HoldfastError('STORE_WRITE_FAILED', { problem });
  return new HoldfastError('STORE_CORRUPT', { path, problem });
}
