import type { PersistBatch, PersistentState } from '../../src/index.ts';

/** A simulated disk that writes batches in order and loses unfinished ones in a crash. */
export class Disk {
  state: PersistentState;
  #waiting: PersistBatch[] = [];

  constructor(state: PersistentState) {
    this.state = state;
  }

  get pending(): readonly PersistBatch[] {
    return this.#waiting;
  }

  submit(batch: PersistBatch): void {
    this.#waiting.push(batch);
  }

  /** Completes the oldest pending batch and returns its token, or undefined if there is none. */
  finishOne(): number | undefined {
    const batch = this.#waiting.shift();
    if (batch === undefined) return undefined;
    this.state = applyBatch(this.state, batch);
    return batch.token;
  }

  /** Drops the pending batches except the first `surviving`, which were written but not yet acknowledged. */
  crash(surviving = 0): void {
    for (let at = 0; at < surviving; at++) this.finishOne();
    this.#waiting = [];
  }
}

/** Returns the persistent state after a batch is applied. */
function applyBatch(state: PersistentState, batch: PersistBatch): PersistentState {
  let entries = batch.replacesLog ? [] : [...state.entries];
  const { truncateFrom, compactTo } = batch;
  if (truncateFrom !== undefined) entries = entries.filter(({ index }) => index < truncateFrom);
  entries.push(...batch.entries);
  if (compactTo !== undefined) entries = entries.filter(({ index }) => index > compactTo);
  return {
    term: batch.hardState?.term ?? state.term,
    votedFor: batch.hardState === undefined ? state.votedFor : batch.hardState.votedFor,
    snapshot: batch.snapshot ?? state.snapshot,
    entries,
    commitIndex: Math.max(state.commitIndex, batch.commitIndex),
  };
}
