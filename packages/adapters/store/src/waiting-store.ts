import type { FileHandle } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import type { Store, StoredState, StoreOperation } from '@holdfast/ports';

export interface WaitingStoreParts {
  readonly state: StoredState;
  readonly lock: FileHandle;
  /** Why the store could not be opened for writing. */
  readonly problem: string;
  readonly retryMs: number;
  /** Opens the store for writing, with the same content. Resolves to undefined while the disk refuses. */
  readonly reopen: () => Promise<Store | undefined>;
}

/**
 * A store that was found on a disk that accepts no writes. Its content tells the node what its predecessor has left
 * running (rule 15). Writes wait, in order, until the store could be opened for writing.
 */
export class WaitingStore implements Store {
  readonly #parts: WaitingStoreParts;
  readonly #closed = new AbortController();
  readonly #writable: Promise<Store>;

  constructor(parts: WaitingStoreParts) {
    this.#parts = parts;
    this.#writable = this.#awaitDisk();
    // A failure belongs to the writes, of which there may be none.
    this.#writable.catch(() => undefined);
  }

  async load(): Promise<StoredState> {
    return this.#parts.state;
  }

  write(batch: readonly StoreOperation[]): Promise<void> {
    return this.#writable.then((store) => store.write(batch));
  }

  async close(): Promise<void> {
    this.#closed.abort();
    const store = await this.#writable.catch(() => undefined);
    await (store ?? this.#parts.lock).close();
  }

  async #awaitDisk(): Promise<Store> {
    const { retryMs, reopen, problem } = this.#parts;
    while (await setTimeout(retryMs, true, { signal: this.#closed.signal }).catch(() => false)) {
      const store = await reopen();
      if (store) return store;
    }
    throw new HoldfastError('STORE_WRITE_FAILED', { problem });
  }
}
