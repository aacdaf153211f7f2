import { HoldfastError } from '@holdfast/model';
import type { Store, StoreOperation } from '@holdfast/ports';

/**
 * A write that takes this long counts as failed, because the node can do no work and others must take over. It is
 * longer than a multipath failover takes. Milliseconds.
 */
const WRITE_TIMEOUT_MS = 90_000;
/** The write timeout is counted in steps of this length, so a pause of the whole host adds at most one step. */
const STEP_MS = 10_000;

/** Writes batches in order. Those that arrive while the disk is busy share the next fsync (group commit). */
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
    // Wait so that all batches of the current step share one write, and so that the step's frames are sent first. The
    // peers can then write to their disks while this write is being prepared. Two microtasks are needed because frames
    // are queued after the batch is added, and are flushed one microtask later.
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
  const problem = `timed out after ${WRITE_TIMEOUT_MS / 1000} s waiting for the disk`;
  return new HoldfastError('STORE_WRITE_FAILED', { problem });
}
