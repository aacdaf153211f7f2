/** Maximum clock skew. Above it, logs cannot be correlated and time-based rules apply at different times. */
export const MAX_CLOCK_SKEW_MS = 1000;

/** How far a node's wall clock is ahead of a common reference, and the maximum error of that measurement. */
export interface ClockReading {
  readonly node: string;
  readonly clockAheadMs: number;
  readonly clockErrorMs: number;
}

/** A wall clock that is wrong, or the clocks of which one half is wrong. */
export interface ClockSkew {
  readonly nodes: readonly string[];
  /** A sentence without a full stop, such as `n2 is 3.0 h ahead of the cluster`. */
  readonly text: string;
}

const UNITS = [
  ['years', 365.25 * 86_400_000],
  ['days', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
] as const;

/** Returns the clocks that differ from the median by more than the limit, whatever the errors of measurement. */
export function clockSkews(readings: readonly ClockReading[]): ClockSkew[] {
  const sorted = readings.toSorted((one, other) => one.clockAheadMs - other.clockAheadMs);
  const half = sorted.length >> 1;
  const [early, late] = [sorted[(sorted.length - 1) >> 1], sorted[half]];
  if (!early || !late) return [];
  const namesOf = (some: readonly ClockReading[]) => some.map(({ node }) => node).sort();
  if (differs(early, late)) {
    const [ahead, behind] = [namesOf(sorted.slice(half)), namesOf(sorted.slice(0, half))];
    const text = `${ahead.join(', ')} ${half === 1 ? 'is' : 'are'} ${gapText(late, early)} ${behind.join(', ')}`;
    return [{ nodes: namesOf(sorted), text }];
  }
  return readings
    .filter((each) => differs(each, early) && differs(each, late))
    .map((each) => ({ nodes: [each.node], text: `${each.node} is ${gapText(each, early)} the cluster` }));
}

function differs(one: ClockReading, other: ClockReading): boolean {
  const errorMs = one.clockErrorMs + other.clockErrorMs;
  return Math.abs(one.clockAheadMs - other.clockAheadMs) - errorMs > MAX_CLOCK_SKEW_MS;
}

function gapText(one: ClockReading, other: ClockReading): string {
  const aheadMs = one.clockAheadMs - other.clockAheadMs;
  const [unit, unitMs] = UNITS.find(([, ms]) => Math.abs(aheadMs) >= ms) ?? ['s', 1000];
  return `${(Math.abs(aheadMs) / unitMs).toFixed(1)} ${unit} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}
