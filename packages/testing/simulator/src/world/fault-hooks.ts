import type { StoredEntry } from '@holdfast/ports';

/** Hooks at the points where a targeted fault can be injected. */
export interface FaultHooks {
  /** Called when a node has queued log entries for its disk. */
  appended(host: string, entries: readonly StoredEntry[]): void;
  /** Called when the fencing of a node starts. */
  fencingStarted(target: string): void;
}
