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
  readonly ratio: number;
  /** Time until the limit is reached. Absent if the value is near the limit but not rising steadily. */
  readonly leftMs?: number;
}

interface Point {
  readonly atMs: number;
  readonly ratio: number;
}

const MINUTE_MS = 60_000;
/** One hour of per-minute points and three days of hourly points take about 6 kB per series. */
const MAX_MINUTES = 60;
const MAX_HOURS = 72;
/** The current value is the median of this many points. The comparison with `near` uses `NEAR_POINTS`. */
const RECENT_POINTS = 5;
const NEAR_POINTS = 20;
/** A warning stays until the value falls below this fraction of `near`, so that busy hours do not make it flap. */
const HYSTERESIS = 0.5;
/** Minimum number of points for a trend. */
const MIN_POINTS = 25;
const MIN_HOURS = 8;
/** Minimum Kendall's tau (share of rising pairs minus falling pairs) for a trend. Noise is near 0. */
const MIN_TAU = 0.6;
/** Minimum ratio of the total rise to the scatter around the line, which filters out busy hours. */
const MIN_RISE_RATIO = 5;
/** Consecutive checks needed to raise a warning. `CHECKS_TO_CLEAR` is the number needed to clear it. */
const CHECKS_TO_RAISE = 3;
const CHECKS_TO_CLEAR = 30;

/**
 * A series sampled about once a minute, with a forecast of whether it will reach its limit. The slope is the median
 * over all pairs of points (Theil-Sen estimator), which is robust against outliers.
 */
export class Trend {
  readonly #rules: TrendRules;
  #minutes: Point[] = [];
  #hours: Point[] = [];
  #hourStartMs: number | undefined;
  #inHour: number[] = [];
  #badChecks = 0;
  #goodChecks = 0;
  #outlook: Outlook | undefined;

  constructor(rules: TrendRules) {
    this.#rules = rules;
  }

  get newestMs(): number {
    return this.#minutes.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Adds a measurement and returns the current warning, if any. */
  add(ratio: number, atMs: number): Outlook | undefined {
    this.#minutes.push({ atMs, ratio });
    if (this.#minutes.length > MAX_MINUTES) this.#minutes.shift();
    this.#hourStartMs ??= atMs;
    this.#inHour.push(ratio);
    if (atMs - this.#hourStartMs >= 60 * MINUTE_MS - 1) {
      this.#hours.push({ atMs, ratio: median(this.#inHour) });
      if (this.#hours.length > MAX_HOURS) this.#hours.shift();
      this.#inHour = [];
      this.#hourStartMs = atMs;
    }
    const found = this.#evaluate();
    this.#badChecks = found ? this.#badChecks + 1 : 0;
    this.#goodChecks = found ? 0 : this.#goodChecks + 1;
    if (this.#badChecks >= CHECKS_TO_RAISE || (found && this.#outlook)) this.#outlook = found;
    else if (this.#goodChecks >= CHECKS_TO_CLEAR) this.#outlook = undefined;
    return this.#outlook;
  }

  #evaluate(): Outlook | undefined {
    const { near, floor, horizonMs } = this.#rules;
    const recent = this.#minutes.slice(-RECENT_POINTS);
    const ratio = median(recent.map((each) => each.ratio));
    if (recent.length < RECENT_POINTS || ratio < floor) return undefined;
    // Using every other point gives the same result for a quarter of the work.
    const halved = this.#minutes.filter((_, at) => at % 2 === 0);
    const estimates = [timeLeft(halved, ratio, MIN_POINTS / 2), timeLeft(this.#hours, ratio, MIN_HOURS)];
    const leftMs = Math.min(...estimates.map((each) => each ?? Number.POSITIVE_INFINITY));
    if (leftMs <= horizonMs) return { ratio, leftMs };
    const lately = median(this.#minutes.slice(-NEAR_POINTS).map((each) => each.ratio));
    return lately >= (this.#outlook ? HYSTERESIS * near : near) ? { ratio } : undefined;
  }
}

/** Returns the time until a steady rise reaches the limit, or undefined if there is no steady rise. */
function timeLeft(points: readonly Point[], ratio: number, minPoints: number): number | undefined {
  if (points.length < minPoints) return undefined;
  const slopes: number[] = [];
  let rising = 0;
  for (const [at, one] of points.entries())
    for (const other of points.slice(at + 1)) {
      slopes.push((other.ratio - one.ratio) / (other.atMs - one.atMs));
      rising += Math.sign(other.ratio - one.ratio);
    }
  const slope = median(slopes);
  if (slope <= 0 || rising / slopes.length < MIN_TAU) return undefined;
  const [first] = points;
  const startMs = first?.atMs ?? 0;
  const residuals = points.map((point) => point.ratio - slope * (point.atMs - startMs));
  const middle = median(residuals);
  const scatter = median(residuals.map((each) => Math.abs(each - middle)));
  if (slope * ((points.at(-1)?.atMs ?? 0) - startMs) < MIN_RISE_RATIO * scatter) return undefined;
  return Math.max(0, (1 - ratio) / slope);
}

/** Returns the median, or 0 for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}
