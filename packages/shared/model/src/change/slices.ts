/** Number of operations that incremental work processes between two yields: a few milliseconds' worth. */
export const OPERATIONS_PER_SLICE = 200;

/** Counts loop iterations so that a long loop can yield to other work at regular intervals. */
export class SliceCounter {
  #steps = 0;

  /** Counts one iteration. Returns true if the previous iteration completed a slice, so the loop should yield. */
  isFull(): boolean {
    return this.#steps++ % OPERATIONS_PER_SLICE === 0 && this.#steps > 1;
  }
}

/** Runs an incremental computation to completion without yielding, and returns its result. */
export function runToCompletion<T>(work: Generator<void, T>): T {
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}
