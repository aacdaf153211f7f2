import { type FileHandle, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { HoldfastError } from '@holdfast/model';
import type { Store } from '@holdfast/ports';
import { AcknowledgedMark } from './acknowledged-mark.ts';
import { makeDurableDirectory } from './durable-directory.ts';
import { LevelStore } from './level-store.ts';
import { type Expected, openLevel, readCopy, syncLogs } from './open-level.ts';
import type { ReadResult } from './read-store.ts';
import { Reserve } from './reserve.ts';
import { DISK_FULL, rootCauseMessage, StoreDisk, type StoreDiskParts } from './store-disk.ts';
import type { StoreHead } from './store-head.ts';
import { lockStore } from './store-lock.ts';
import { STORE_DEFAULTS, type StoreOptions } from './store-options.ts';
import { WaitingStore } from './waiting-store.ts';

const NOT_PERMITTED = /permission denied|not permitted|EACCES/i;
/** The refusals that a repair of the disk ends. Wrong permissions are a fault of the installation instead. */
const DISK_FAULT = /read-only|EROFS|input\/output error|\bEIO\b/i;

type Settings = Required<StoreOptions>;

/**
 * Opens or creates a node's store and verifies every record (rule 16). Never attempts a repair. If the disk accepts no
 * writes, an existing store can be read, and its writes wait.
 *
 * @throws HoldfastError STORE_LOCKED if this or another process has it open
 * @throws HoldfastError STORE_CORRUPT if any acknowledged data is missing, corrupt or misplaced
 * @throws HoldfastError STORE_WRITE_FAILED if the store can be neither written nor read
 */
export async function openStore(options: StoreOptions): Promise<Store> {
  const settings = { ...STORE_DEFAULTS, onCondition: () => undefined, scratch: tmpdir(), ...options };
  let lock: FileHandle | undefined;
  try {
    lock = await lockStore(options.path);
    const held = lock;
    return await openWritable(settings, held).catch((error) => openWaiting(settings, held, error));
  } catch (error) {
    await lock?.close();
    throw openError(options.path, error);
  }
}

/** @param known the head record that the store must still have, because the node has already read it */
async function openWritable(settings: Settings, lock: FileHandle, known?: StoreHead): Promise<Store> {
  const { path } = settings;
  const opened: { close(): Promise<void> }[] = [];
  try {
    const directory = join(path, 'db');
    await makeDurableDirectory(directory);
    const mark = await AcknowledgedMark.open(join(path, 'acknowledged'), await hasData(directory));
    opened.push(mark);
    const reserve = await Reserve.open(join(path, 'reserve'));
    opened.push(reserve);
    const expected = { reserve, acknowledged: mark.acknowledged };
    const { level, read } = await openOrRead(directory, expected, settings.scratch);
    if (!('problem' in level)) opened.push(level);
    const { head } = read.start;
    if (known && !isDeepStrictEqual(head, known))
      throw new HoldfastError('STORE_WRITE_FAILED', { problem: 'the store has changed since it was read' });
    if (known) settings.onCondition({ state: 'normal' });
    const disk = new StoreDisk({ ...settings, directory, level, mark, reserve, sequence: head.sequence });
    await disk.allocateReserve();
    return new LevelStore({ ...settings, disk, lock, read });
  } catch (error) {
    for (const each of opened.reverse()) await each.close();
    throw error;
  }
}

/** Reads an existing store whose disk has refused to open it for writing. @throws any other `refusal` */
async function openWaiting(settings: Settings, lock: FileHandle, refusal: unknown): Promise<Store> {
  const { path, scratch, retryMs } = settings;
  const directory = join(path, 'db');
  if (!isDiskFault(refusal) || !(await hasData(directory).catch(() => false))) throw refusal;
  const acknowledged = await AcknowledgedMark.read(join(path, 'acknowledged'));
  const reserve = await Reserve.open(join(path, 'reserve'), 'r');
  const read = await readCopy(directory, { reserve, acknowledged }, scratch).finally(() => reserve.close());
  const problem = rootCauseMessage(refusal);
  settings.onCondition({ state: 'refusing', problem, isFull: DISK_FULL.test(problem) });
  const reopen = () =>
    openWritable(settings, lock, read.start.head).catch((error) => {
      if (isDiskFault(error)) return undefined;
      throw openError(path, error);
    });
  return new WaitingStore({ state: read.state, lock, problem, retryMs, reopen });
}

async function hasData(directory: string): Promise<boolean> {
  return (await readdir(directory)).includes('CURRENT');
}

function isDiskFault(error: unknown): boolean {
  const problem = rootCauseMessage(error);
  return DISK_FULL.test(problem) || DISK_FAULT.test(problem);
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
    await syncLogs(directory);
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
  if (isDiskFault(error) || NOT_PERMITTED.test(problem))
    return new HoldfastError('STORE_WRITE_FAILED', { problem });
  return new HoldfastError('STORE_CORRUPT', { path, problem });
}
