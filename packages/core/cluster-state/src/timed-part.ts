/** A component that is driven by `advance` calls and may have deadlines. */
export interface TimedPart {
  /** Performs the work that has become possible or due. */
  advance(): void;
  /** Returns when work is next due, or Infinity. Omitted by components that have no timers. */
  nextDeadlineMs?(): number;
}

/** Returns the earliest deadline of the given components. */
export function soonestMs(parts: readonly TimedPart[]): number {
  let soonest = Number.POSITIVE_INFINITY;
  for (const part of parts) soonest = Math.min(soonest, part.nextDeadlineMs?.() ?? soonest);
  return soonest;
}
