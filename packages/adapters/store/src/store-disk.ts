import { statfs } from 'node:fs/promises';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import type { StoreCondition } from '@holdfast/ports';
import type { AcknowledgedMark } from './acknowledged-mark.ts';
import { addSize, type LevelOperation, SLICE_BYTES } from './batch-encoder.ts';
import { SerialQueue } from './journal/serial-queue.ts';
import { type Database, openLevel } from './open-level.ts';
import { StoreDamage } from './record-codec.ts';
import type { Reserve } from './reserve.ts';

/** Free space and inodes from which LevelDB is tried again. With less it would soon fail again. */
const ROOM = { bytes: 8 * 1024 * 1024, files: 32 };
/** While the disk seems to have no room, LevelDB is tried at every such retry of a write that is waiting. */
const BLIND_RETRY = 30;

/** Matches the errors of a full disk. LevelDB passes on only their text. */
export const DISK_FULL = /no space left|ENOSPC|quota/i;

/** The files of an open store. */
export interface StoreDiskParts {
  readonly directory: string;
  /** LevelDB, or why it could not be opened for writing. */
  readonly level: Database | { readonly problem: string };
  readonly mark: AcknowledgedMark;
  readonly reserve: Reserve;
  /** The sequence number of the newest batch. */
  readonly sequence: number;
  readonly reserveBytes: number;
  readonly retryMs: number;
  readonly onCondition: (condition: StoreCondition) => void;
}

/**
 * Puts batches on the disk: into LevelDB or, once that has refused one, into the reserve. If both refuse, the batch
 * waits and is retried. A LevelDB that has failed is closed, and is used again only after it was opened and verified.
 */
export class StoreDisk {
  readonly #parts: StoreDiskParts;
  readonly #queue = new SerialQueue();
  readonly #stopped = new AbortController();
  readonly #upkeep: Promise<void>;
  #level: Database | undefined;
  /** Why LevelDB is closed. */
  #problem = '';
  #sequence: number;
  #state: StoreCondition['state'] = 'normal';
  #damage: HoldfastError | undefined;

  constructor(parts: StoreDiskParts) {
    this.#parts = parts;
    this.#sequence = parts.sequence;
    if ('problem' in parts.level) this.#problem = parts.level.problem;
    else this.#level = parts.level;
    this.#report();
    this.#upkeep = this.#keepUp();
  }

  /**
   * Resolves when the batch is on disk, however long that takes.
   * @throws HoldfastError STORE_CORRUPT if the store turns out to be damaged, STORE_WRITE_FAILED after `stopWaiting`
   */
  async write(operations: readonly LevelOperation[], sequence: number): Promise<void> {
    for (let retries = 1; ; retries++) {
      if (this.#damage) throw this.#damage;
      try {
        await this.#queue.run(() => this.#writeOnce(operations, sequence));
        return;
      } catch (error) {
        const cause = rootCauseMessage(error);
        const problem = this.#level ? cause : `${this.#problem}; ${cause}`;
        this.#report(problem);
        if (!(await this.#pause())) throw new HoldfastError('STORE_WRITE_FAILED', { problem });
        if (retries % BLIND_RETRY === 0) await this.#queue.run(() => this.#reopen());
      }
    }
  }

  /** Allocates the reserve if it is missing and the disk has room. The store also works without one. */
  async allocateReserve(): Promise<void> {
    const { reserve, reserveBytes } = this.#parts;
    if (reserve.isAllocated || !(await this.#hasRoom(reserveBytes + ROOM.bytes))) return;
    await this.#queue.run(() => reserve.allocate(reserveBytes)).catch(() => undefined);
  }

  /** Makes a write that the disk refuses fail, instead of waiting. */
  stopWaiting(): void {
    this.#stopped.abort();
  }

  async close(): Promise<void> {
    this.stopWaiting();
    await this.#upkeep;
    await this.#level?.close();
    await this.#parts.reserve.close();
    await this.#parts.mark.close();
  }

  async #writeOnce(operations: readonly LevelOperation[], sequence: number): Promise<void> {
    const { reserve, mark } = this.#parts;
    const level = this.#level;
    // Do not repeat a write into a directory that was replaced.
    if (this.#state === 'refusing') await mark.write(this.#sequence);
    try {
      if (level) await writeBatch(level, operations);
    } catch (error) {
      this.#level = undefined;
      this.#problem = rootCauseMessage(error);
      await level?.close().catch(() => undefined);
    }
    if (!this.#level) await reserve.write(operations);
    await mark.write(sequence);
    this.#sequence = sequence;
    this.#report();
  }

  /** Returns to LevelDB, and creates a missing reserve, as soon as the disk has room. */
  async #keepUp(): Promise<void> {
    while (await this.#pause(5)) {
      if (!this.#level && (await this.#hasRoom(ROOM.bytes))) await this.#queue.run(() => this.#reopen());
      await this.allocateReserve();
    }
  }

  async #reopen(): Promise<void> {
    const { directory, reserve, mark } = this.#parts;
    if (this.#level || this.#damage) return;
    try {
      // This also fails if the directory was removed, in which case LevelDB would create an empty store.
      await mark.write(this.#sequence);
      this.#level = (await openLevel(directory, { reserve, acknowledged: this.#sequence })).level;
      reserve.clear();
      if (this.#state === 'reserve') this.#report();
    } catch (error) {
      const problem = rootCauseMessage(error);
      if (error instanceof StoreDamage || problem.startsWith('Corruption'))
        this.#damage = new HoldfastError('STORE_CORRUPT', { path: directory, problem });
    }
  }

  async #hasRoom(bytes: number): Promise<boolean> {
    const disk = await statfs(this.#parts.directory).catch(() => undefined);
    // A file system without a limit on inodes reports none.
    return !!disk && disk.bavail * disk.bsize >= bytes && (disk.files === 0 || disk.ffree >= ROOM.files);
  }

  /** Waits for some retry intervals. Returns false if the store is being closed. */
  #pause(intervals = 1): Promise<boolean> {
    const options = { signal: this.#stopped.signal, ref: intervals === 1 };
    return setTimeout(intervals * this.#parts.retryMs, true, options).catch(() => false);
  }

  /** Reports the condition if it has changed. @param refusal why a write has just failed */
  #report(refusal?: string): void {
    const state = refusal !== undefined ? 'refusing' : this.#level ? 'normal' : 'reserve';
    if (state === this.#state) return;
    this.#state = state;
    const problem = refusal ?? this.#problem;
    this.#parts.onCondition(
      state === 'normal' ? { state } : { state, problem, isFull: DISK_FULL.test(problem) },
    );
  }
}

/** Writes one atomic batch. A large one is passed to LevelDB in slices. */
async function writeBatch(level: Database, operations: readonly LevelOperation[]): Promise<void> {
  if (operations.reduce(addSize, 0) <= SLICE_BYTES) return level.batch([...operations], { sync: true });
  const batch = level.batch();
  let size = 0;
  for (const operation of operations) {
    if (operation.type === 'put') batch.put(operation.key, operation.value);
    else batch.del(operation.key);
    size = addSize(size, operation);
    if (size <= SLICE_BYTES) continue;
    size = 0;
    await setImmediate();
  }
  await batch.write({ sync: true });
}

/** Returns the message of the innermost cause, which is the file system's own error. */
export function rootCauseMessage(error: unknown): string {
  let innermost = error;
  while (innermost instanceof Error && innermost.cause instanceof Error) innermost = innermost.cause;
  return innermost instanceof Error ? innermost.message : String(innermost);
}
