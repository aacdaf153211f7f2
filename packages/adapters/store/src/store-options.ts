import type { StoreCondition } from '@holdfast/ports';

export interface StoreOptions {
  /** The store's directory, created if missing. It must not be used for anything else. */
  readonly path: string;
  /**
   * Maximum bytes of queued writes. Beyond it a write fails, because a disk that is so far behind cannot acknowledge
   * writes in useful time. A larger value survives longer stalls but uses more memory. Default 64 MiB.
   */
  readonly maxQueuedBytes?: number;
  /** Maximum bytes merged into one synced batch, which bounds the duration of a sync. Default 4 MiB. */
  readonly maxBatchBytes?: number;
  /** Size of a new reserve. Half of it holds what has changed since the disk became full. Default 16 MiB. */
  readonly reserveBytes?: number;
  /** Interval between attempts to write a batch that the disk has refused. Default 1 s. */
  readonly retryMs?: number;
  /** A directory on another file system, for a temporary copy of the store. Default: the system's. */
  readonly scratch?: string;
  /** Called when the condition changes. It is `normal` at first. */
  readonly onCondition?: (condition: StoreCondition) => void;
}

export const STORE_DEFAULTS = {
  maxQueuedBytes: 64 * 1024 * 1024,
  maxBatchBytes: 4 * 1024 * 1024,
  reserveBytes: 16 * 1024 * 1024,
  retryMs: 1000,
} as const;

/** Version of the layout described in README.md. */
export const STORE_FORMAT = 1;
