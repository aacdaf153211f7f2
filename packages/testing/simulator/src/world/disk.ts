import type { StoredEntry, StoredState, StoreOperation } from '@holdfast/ports';

/** A node's simulated disk. Batches are applied atomically. */
export class SimulatedDisk {
  #records = new Map<string, unknown>();
  #entries: StoredEntry[] = [];
  readonly #codec: boolean;

  /** @param options.codec whether batches are round-tripped through JSON, as in a real store, or kept by reference */
  constructor(options: { codec: boolean }) {
    this.#codec = options.codec;
  }

  /** Applies a batch. @throws Error, without applying anything, if it would leave a gap in the log */
  apply(batch: readonly StoreOperation[]): void {
    const operations = this.#codec ? (JSON.parse(JSON.stringify(batch)) as readonly StoreOperation[]) : batch;
    this.#refuseHole(operations);
    for (const operation of operations) this.#applyOne(operation);
  }

  /** Returns the state that a node finds at startup. Values are immutable, so a shallow copy is enough. */
  load(): StoredState {
    return { records: new Map(this.#records), entries: [...this.#entries] };
  }

  has(key: string): boolean {
    return this.#records.has(key);
  }

  /** Restores a backup taken with `load`. */
  restore({ records, entries }: StoredState): void {
    this.#records = new Map(records);
    this.#entries = [...entries];
  }

  wipe(): void {
    this.#records = new Map();
    this.#entries = [];
  }

  #refuseHole(operations: readonly StoreOperation[]): void {
    let last = this.#entries.at(-1)?.index;
    const first = this.#entries[0]?.index ?? 0;
    for (const operation of operations) {
      if (operation.op === 'truncateFrom') {
        if (last !== undefined)
          last = operation.index <= first ? undefined : Math.min(last, operation.index - 1);
      } else if (operation.op === 'compactTo') {
        if (last !== undefined && last <= operation.index) last = undefined;
      } else if (operation.op === 'append') {
        for (const { index } of operation.entries) {
          if (last !== undefined && index !== last + 1)
            throw new Error(`log hole on disk: ${last} then ${index}`);
          last = index;
        }
      }
    }
  }

  #applyOne(operation: StoreOperation): void {
    switch (operation.op) {
      case 'put':
        this.#records.set(operation.key, operation.value);
        return;
      case 'delete':
        this.#records.delete(operation.key);
        return;
      case 'append':
        for (const entry of operation.entries) this.#entries.push(entry);
        return;
      case 'truncateFrom': {
        const first = this.#entries[0]?.index ?? 0;
        this.#entries.length = Math.min(this.#entries.length, Math.max(0, operation.index - first));
        return;
      }
      case 'compactTo': {
        const first = this.#entries[0]?.index ?? 0;
        this.#entries.splice(0, Math.max(0, operation.index - first + 1));
        return;
      }
    }
  }
}
