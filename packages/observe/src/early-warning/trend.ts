/** Warning thresholds of a measured quantity, as fractions of its limit (0 to 1). */
export interface TrendRules {
  /** At or above this value a warning is raised regardless of the trend. */
  readonly near: number;
  /** Below this value no trend is extrapolated, because a small value can double many times harmlessly. */
  readonly floor: number;
  /** A trend that takes longer than this to reach the limit is ignored. */
  readonly horizonMs: number;
}

/** The forecast for a quantity that is near its limit or rising towards it. */
export interface Outlook {
  /** Current value, as a fraction of the limit. */
  readonly part: number;
  /** Time until the limit is reached. Absent if the value is near the limit but not rising steadily. */
  readonly leftMs?: number;
}

interface Point {
  readonly atMs: number;
  readonly part: number;
}

const MINUTE_MS = 60_000;
/** One hour of per-minute points and three days of hourly points take about 6 kB per series. */
const MOST_MINUTES = 60;
const MOST_HOURS = 72;
/** Points in the median that gives the current value. The `near` test uses the longer `NEAR_FOR`. */
const RECENT = 5;
const NEAR_FOR = 20;
/** Hysteresis: a warning lasts down to this fraction of `near`, so that busy hours do not make it flap. */
const STAYS = 0.5;
/** Minimum number of points for a trend. */
const FEWEST = 25;
const FEWEST_HOURS = 8;
/** Minimum Kendall's tau (share of rising pairs minus falling pairs) for a trend. Noise is near 0. */
const STEADY = 0.6;
/** Minimum ratio of the total rise to the scatter around the line, which filters out busy hours. */
const CLEAR = 5;
/** Consecutive checks needed to raise a warning. `ENDS` is the number needed to clear it. */
const BEGINS = 3;
const ENDS = 30;

/**
 * A series sampled about once a minute, with a forecast of whether it will reach its limit. The slope is the median
 * over all pairs of points (Theil-Sen estimator), which is robust against outliers.
 */
export class Trend {
  readonly #rules: TrendRules;
  #minutes: Point[] = [];
  #hours: Point[] = [];
  #hourBeganMs: number | undefined;
  #inHour: number[] = [];
  #agreeing = 0;
  #calm = 0;
  #outlook: Outlook | undefined;

  constructor(rules: TrendRules) {
    this.#rules = rules;
  }

  /** Time of the newest measurement. */
  get newestMs(): number {
    return this.#minutes.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Adds a measurement and returns the current warning, if any. */
  take(part: number, atMs: number): Outlook | undefined {
    this.#minutes.push({ atMs, part });
    if (this.#minutes.length > MOST_MINUTES) this.#minutes.shift();
    this.#hourBeganMs ??= atMs;
    this.#inHour.push(part);
    if (atMs - this.#hourBeganMs >= 60 * MINUTE_MS - 1) {
      this.#hours.push({ atMs, part: median(this.#inHour) });
      if (this.#hours.length > MOST_HOURS) this.#hours.shift();
      this.#inHour = [];
      this.#hourBeganMs = atMs;
    }
    const found = this.#look();
    this.#agreeing = found ? this.#agreeing + 1 : 0;
    this.#calm = found ? 0 : this.#calm + 1;
    if (this.#agreeing >= BEGINS || (found && this.#outlook)) this.#outlook = found;
    else if (this.#calm >= ENDS) this.#outlook = undefined;
    return this.#outlook;
  }

  #look(): Outlook | undefined {
    const { near, floor, horizonMs } = this.#rules;
    const recent = this.#minutes.slice(-RECENT);
    const part = median(recent.map((each) => each.part));
    if (recent.length < RECENT || part < floor) return undefined;
    // Using every other point gives the same result for a quarter of the work.
    const halved = this.#minutes.filter((_, at) => at % 2 === 0);
    const lefts = [timeLeft(halved, part, FEWEST / 2), timeLeft(this.#hours, part, FEWEST_HOURS)];
    const leftMs = Math.min(...lefts.map((each) => each ?? Number.POSITIVE_INFINITY));
    if (leftMs <= horizonMs) return { part, leftMs };
    const lately = median(this.#minutes.slice(-NEAR_FOR).map((each) => each.part));
    return lately >= (this.#outlook ? STAYS * near : near) ? { part } : undefined;
  }
}

/** Returns the time until a steady rise reaches the limit, or undefined if there is no steady rise. */
function timeLeft(points: readonly Point[], part: number, fewest: number): number | undefined {
  if (points.length < fewest) return undefined;
  const slopes: number[] = [];
  let rising = 0;
  for (const [at, one] of points.entries())
    for (const other of points.slice(at + 1)) {
      slopes.push((other.part - one.part) / (other.atMs - one.atMs));
      rising += Math.sign(other.part - one.part);
    }
  const slope = median(slopes);
  if (slope <= 0 || rising / slopes.length < STEADY) return undefined;
  const [first] = points;
  const beganMs = first?.atMs ?? 0;
  const rest = points.map((point) => point.part - slope * (point.atMs - beganMs));
  const middle = median(rest);
  const besides = median(rest.map((each) => Math.abs(each - middle)));
  if (slope * ((points.at(-1)?.atMs ?? 0) - beganMs) < CLEAR * besides) return undefined;
  return Math.max(0, (1 - part) / slope);
}

/** Returns the median, or 0 for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}
