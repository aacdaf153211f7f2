import { resourceIdOf } from '@holdfast/model';
import type { FailureReport } from '@holdfast/protocol';

/** A resource is unstable after this many failed monitors within the window. */
const FAILURES = 3;
const WINDOW_MS = 5 * 60_000;
/** Lower bound of the time for which a resource stays unstable, so that the condition is seen more than once. */
const MIN_HOLD_MS = 3000;

/** Finds the resources in a crash loop. They are restarted so quickly that none of their outages opens an incident. */
export class RepeatedFailures {
  /** When each failure was last in a status report. A new leader's first reports may lack failures for a moment. */
  readonly #known = new Map<string, number>();
  /** When the latest failures of each resource were first seen, oldest first. */
  readonly #times = new Map<string, readonly number[]>();
  #isFirstReport = true;

  /** @param nowMs monotonic time */
  observe(failures: readonly FailureReport[], nowMs: number): void {
    for (const { resource, node, operation, failCount, atMs } of failures) {
      if (operation !== 'monitor') continue;
      const id = resourceIdOf(resource);
      const key = `${id} ${node} ${failCount} ${atMs}`;
      const times = this.#times.get(id) ?? [];
      const isNew = !this.#isFirstReport && !this.#known.has(key) && times.at(-1) !== nowMs;
      if (isNew) this.#times.set(id, [...times, nowMs].slice(-FAILURES));
      this.#known.set(key, nowMs);
    }
    this.#isFirstReport = false;
    for (const [key, seenMs] of this.#known) if (nowMs - seenMs > WINDOW_MS) this.#known.delete(key);
    for (const [id, times] of this.#times)
      if (nowMs - (times.at(-1) ?? 0) > WINDOW_MS) this.#times.delete(id);
  }

  /** Counts the failures under a resource's old name for its new name. */
  rename(from: string, to: string): void {
    const times = this.#times.get(from);
    this.#times.delete(from);
    if (times) this.#times.set(to, times);
  }

  /** A resource is stable again when it has run for as long as its last three failures took. */
  unstable(nowMs: number): Set<string> {
    const found = [...this.#times].filter(([, times]) => {
      const lastMs = times.at(-1) ?? 0;
      const spanMs = lastMs - (times[0] ?? 0);
      return (
        times.length === FAILURES && spanMs <= WINDOW_MS && nowMs - lastMs < Math.max(spanMs, MIN_HOLD_MS)
      );
    });
    return new Set(found.map(([id]) => id));
  }
}
