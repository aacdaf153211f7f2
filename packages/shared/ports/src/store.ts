import type { StoredEntry } from './log-entry.ts';

/** One durable change. A batch of operations is applied atomically and in order. */
export type StoreOperation =
  /** Sets a record; the value is JSON. */
  | { readonly op: 'put'; readonly key: string; readonly value: unknown }
  | { readonly op: 'delete'; readonly key: string }
  /** Appends entries, which must directly follow the last stored entry after any earlier truncation. */
  | { readonly op: 'append'; readonly entries: readonly StoredEntry[] }
  /** Removes every entry with an index >= `index` (a conflicting, uncommitted tail). */
  | { readonly op: 'truncateFrom'; readonly index: number }
  /** Removes every entry with an index <= `index` (covered by a snapshot record put in the same batch). */
  | { readonly op: 'compactTo'; readonly index: number };

/** Everything that was durable when the store was opened. */
export interface StoredState {
  readonly records: ReadonlyMap<string, unknown>;
  /** Consecutive log entries, in index order. */
  readonly entries: readonly StoredEntry[];
}

/** Whether a store's disk accepts writes normally, only into the space reserved for the store, or not at all. */
export type StoreCondition =
  | { readonly state: 'normal' }
  | { readonly state: 'reserve' | 'refusing'; readonly problem: string; readonly isFull: boolean };

/**
 * The durable storage of one node (rules 3 and 16). An implementation verifies every record on opening, never repairs,
 * and reports corruption as STORE_CORRUPT. A write waits for as long as the disk refuses it. If it rejects, the caller
 * must exit.
 */
export interface Store {
  /** Reads the whole store. Called once, before the first write. */
  load(): Promise<StoredState>;
  /** Resolves when the whole batch is on disk (fsync). Batches are written in call order. */
  write(batch: readonly StoreOperation[]): Promise<void>;
  close(): Promise<void>;
}
