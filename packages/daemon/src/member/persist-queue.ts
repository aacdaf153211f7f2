import { HoldfastError } from '@holdfast/model';
import type { Store, StoreOperation } from '@holdfast/ports';

/**
 * A write that takes this long counts as failed, because the node can do no work and others must take over. It is
 * longer than a multipath failover takes. Milliseconds.
 */
const WRITE_TIMEOUT_MS = 90_000;
/** The write timeout is counted in steps of this length, so a pause of the whole host counts as one at most. */
const STEP_MS = 10_000;

/**
 * Writes batches in order, and merges those that arrive while the disk is busy into one fsync (group commit). Under
 * load the cost is shared, and a lone batch is not delayed.
 */
export class PersistQueue {
  readonly #store: Store;
  readonly #onPersisted: (token: number) => void;
  readonly #onFailure: (error: unknown) => void;
  #tokens: number[] = [];
  #operations: StoreOperation[] = [];
  #writing: Promise<void> | undefined;
  #failed = false;

  constructor(options: {
    store: Store;
    onPersisted: (token: number) => void;
    /** Called when a write fails. The failure is fatal (rule 3), and nothing more is written. */
    onFailure: (error: unknown) => void;
  }) {
    this.#store = options.store;
    this.#onPersisted = options.onPersisted;
    this.#onFailure = options.onFailure;
  }

  add(token: number, batch: readonly StoreOperation[]): void {
    if (this.#failed) return;
    this.#tokens.push(token);
    for (const operation of batch) this.#operations.push(operation);
    this.#writing ??= this.#writeAll();
  }

  /** Resolves when everything added so far is on disk. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    // Wait so that all batches of the current step share one write, and so that its frames are sent first: preparing a
    // write takes longer, and the peers can write to their disks meanwhile. Two microtasks are needed because frames
    // are flushed one microtask after they are queued, which happens after the batch is added.
    await Promise.resolve();
    await Promise.resolve();
    while (this.#tokens.length > 0 && !this.#failed) {
      const tokens = this.#tokens;
      const operations = this.#operations;
      this.#tokens = [];
      this.#operations = [];
      const overdue = this.#startWriteTimer();
      try {
        await this.#store.write(operations);
      } catch (error) {
        this.#fail(error);
        return;
      } finally {
        clearInterval(overdue);
      }
      // A write that was already reported as timed out must not be reported as successful.
      if (this.#failed) return;
      for (const token of tokens) this.#onPersisted(token);
    }
    this.#writing = undefined;
  }

  #startWriteTimer(): NodeJS.Timeout {
    let waitedMs = 0;
    return setInterval(() => {
      waitedMs += STEP_MS;
      if (waitedMs >= WRITE_TIMEOUT_MS) this.#fail(writeTimeoutError());
    }, STEP_MS);
  }

  #fail(error: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    this.#onFailure(error);
  }
}

function writeTimeoutError(): HoldfastError {
  const problem = `the disk has confirmed nothing for ${WRITE_TIMEOUT_MS / 1000} s`;
  return new HoldfastError('STORE_WRITE_FAILED', { problem });
}
