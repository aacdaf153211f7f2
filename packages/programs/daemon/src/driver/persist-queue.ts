import type { Store, StoreOperation } from '@holdfast/ports';

/** Writes batches in order. Those that arrive while the disk is busy share the next fsync (group commit). */
export class PersistQueue {
  readonly #store: Store;
  readonly #onPersisted: (token: number) => void;
  readonly #onFailure: (error: unknown) => void;
  #tokens: number[] = [];
  #logOperations: StoreOperation[] = [];
  /** Only the newest change of each record is kept, so that a disk that stalls for days does not fill the memory. */
  #records = new Map<string, StoreOperation>();
  #writing: Promise<void> | undefined;
  #failed = false;

  constructor(options: {
    store: Store;
    onPersisted: (token: number) => void;
    /** Called when the store has given up on a write. That is fatal, and nothing more is written. */
    onFailure: (error: unknown) => void;
  }) {
    this.#store = options.store;
    this.#onPersisted = options.onPersisted;
    this.#onFailure = options.onFailure;
  }

  add(token: number, batch: readonly StoreOperation[]): void {
    if (this.#failed) return;
    this.#tokens.push(token);
    for (const operation of batch) {
      if ('key' in operation) this.#records.set(operation.key, operation);
      else this.#logOperations.push(operation);
    }
    this.#writing ??= this.#writeAll();
  }

  /** Resolves when everything added so far is on disk. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    // Wait so that all batches of the current step share one write, and so that the step's frames are sent first. The
    // peers can then write to their disks while this write is being prepared. Two microtasks are needed because frames
    // are queued after the batch is added, and are flushed one microtask later.
    await Promise.resolve();
    await Promise.resolve();
    while (this.#tokens.length > 0) {
      const tokens = this.#tokens;
      const operations = [...this.#logOperations, ...this.#records.values()];
      this.#tokens = [];
      this.#logOperations = [];
      this.#records = new Map();
      try {
        await this.#store.write(operations);
      } catch (error) {
        this.#failed = true;
        this.#onFailure(error);
        return;
      }
      for (const token of tokens) this.#onPersisted(token);
    }
    this.#writing = undefined;
  }
}
