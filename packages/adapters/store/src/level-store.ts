import type { FileHandle } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import { assert, type Store, type StoredState, type StoreOperation } from '@holdfast/ports';
import { addSize, BatchEncoder, type LevelOperation, SLICE_BYTES } from './batch-encoder.ts';
import type { ReadResult } from './read-store.ts';
import { HEAD_KEY } from './record-codec.ts';
import { rootCauseMessage, type StoreDisk } from './store-disk.ts';
import { encodeHead, type StoreHead } from './store-head.ts';

interface PendingWrite {
  readonly operations: readonly LevelOperation[];
  /** The head record as of this write and all earlier ones. */
  readonly head: StoreHead;
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: HoldfastError) => void;
}

/** The components and limits of an open store. */
export interface LevelStoreParts {
  readonly disk: StoreDisk;
  readonly lock: FileHandle;
  readonly read: ReadResult;
  readonly maxQueuedBytes: number;
  readonly maxBatchBytes: number;
}

/** A `Store` on LevelDB. Writes that arrive during a sync share the next one, in order (group commit). */
export class LevelStore implements Store {
  readonly #parts: LevelStoreParts;
  readonly #encoder: BatchEncoder;
  #state: StoredState | undefined;
  #sequence: number;
  #waiting: PendingWrite[] = [];
  #queuedBytes = 0;
  #writing: Promise<void> | undefined;
  /** Set while a large batch is being encoded; settles once it and all writes behind it are queued. */
  #encoding: Promise<void> | undefined;
  #failure: HoldfastError | undefined;
  #closed = false;

  constructor(parts: LevelStoreParts) {
    this.#parts = parts;
    this.#state = parts.read.state;
    this.#sequence = parts.read.start.head.sequence;
    this.#encoder = new BatchEncoder(parts.read.start);
  }

  async load(): Promise<StoredState> {
    const state = this.#state;
    assert(state, 'a store must be loaded only once, before the first write');
    // Drop the reference so that the configuration is not held in memory twice.
    this.#state = undefined;
    return state;
  }

  write(batch: readonly StoreOperation[]): Promise<void> {
    assert(!this.#closed, 'a closed store must not be written to');
    this.#state = undefined;
    if (this.#failure) return Promise.reject(this.#failure);
    if (!this.#encoding && !isLarge(batch)) return this.#enqueue(this.#encode(batch));
    const encoded = (this.#encoding ?? Promise.resolve()).then(() => this.#encodeInSlices(batch));
    const settled: Promise<void> = encoded.then(
      () => this.#encodingFinished(settled),
      () => this.#encodingFinished(settled),
    );
    this.#encoding = settled;
    return encoded.then(({ written }) => written);
  }

  #enqueue(operations: readonly LevelOperation[]): Promise<void> {
    const bytes = operations.reduce(addSize, 0);
    if (this.#queuedBytes + bytes > this.#parts.maxQueuedBytes) {
      return Promise.reject(
        this.#fail(`more than ${this.#parts.maxQueuedBytes} bytes are queued for writing`),
      );
    }
    this.#queuedBytes += bytes;
    this.#sequence += 1;
    const head = this.#encoder.head(this.#sequence);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ operations, head, bytes, resolve, reject });
      this.#writing ??= this.#drain();
    });
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#parts.disk.stopWaiting();
    await this.#encoding;
    await this.#writing;
    await this.#parts.disk.close();
    await this.#parts.lock.close();
  }

  /** Encodes and queues a large batch without blocking the event loop. Later writes wait, to keep their order. */
  async #encodeInSlices(batch: readonly StoreOperation[]): Promise<{ readonly written: Promise<void> }> {
    const operations: LevelOperation[] = [];
    let size = 0;
    for (const operation of batch) {
      if (this.#failure) throw this.#failure;
      for (const each of this.#encode([operation])) {
        operations.push(each);
        size = addSize(size, each);
      }
      if (size <= SLICE_BYTES) continue;
      size = 0;
      await setImmediate();
    }
    if (this.#failure) throw this.#failure;
    return { written: this.#enqueue(operations) };
  }

  #encodingFinished(encoding: Promise<void>): void {
    if (this.#encoding === encoding) this.#encoding = undefined;
  }

  /** Encodes a batch. An invalid batch fails the store, because the encoder may have applied part of it. */
  #encode(batch: readonly StoreOperation[]): LevelOperation[] {
    try {
      return this.#encoder.encode(batch);
    } catch (error) {
      this.#fail(rootCauseMessage(error));
      throw error;
    }
  }

  async #drain(): Promise<void> {
    // Yield so that other writes from this turn of the event loop join the group.
    await Promise.resolve();
    while (this.#waiting.length > 0 && !this.#failure) {
      const group = this.#takeGroup();
      try {
        await this.#writeGroup(group);
        for (const one of group) one.resolve();
      } catch (error) {
        if (error instanceof HoldfastError) this.#failure ??= error;
        const failure = this.#fail(rootCauseMessage(error));
        for (const one of group) one.reject(failure);
      }
    }
    for (const one of this.#waiting.splice(0)) one.reject(this.#failure!);
    this.#writing = undefined;
  }

  #takeGroup(): PendingWrite[] {
    let bytes = 0;
    let count = 0;
    for (const one of this.#waiting) {
      if (count > 0 && bytes + one.bytes > this.#parts.maxBatchBytes) break;
      bytes += one.bytes;
      count += 1;
    }
    this.#queuedBytes -= bytes;
    return this.#waiting.splice(0, count);
  }

  async #writeGroup(group: readonly PendingWrite[]): Promise<void> {
    const head = group.at(-1)!.head;
    const operations: LevelOperation[] = group.flatMap((one) => [...one.operations]);
    operations.push({ type: 'put', key: HEAD_KEY, value: encodeHead(head) });
    await this.#parts.disk.write(operations, head.sequence);
  }

  /** Fails the store permanently, because later batches were encoded on top of one that will never be written. */
  #fail(problem: string): HoldfastError {
    this.#failure ??= new HoldfastError('STORE_WRITE_FAILED', { problem });
    return this.#failure;
  }
}

/** Returns whether a batch needs slicing. Only string values, which hold snapshots, can be large. */
function isLarge(batch: readonly StoreOperation[]): boolean {
  let size = 0;
  for (const each of batch)
    if (each.op === 'put' && typeof each.value === 'string') size += each.value.length;
  return size > SLICE_BYTES;
}
