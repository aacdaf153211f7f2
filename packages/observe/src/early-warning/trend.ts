/** When something measured is to be warned of. All parts are of its limit: 0 is nothing, 1 the limit itself. */
export interface TrendRules {
  /** Warned of from here on, whatever the trend. */
  readonly near: number;
  /** Below this nothing is foreseen: what is small may double many times. */
  readonly floor: number;
  /** A trend that reaches the limit later than this is left alone. Milliseconds. */
  readonly horizonMs: number;
}

/** Trouble that is coming. */
export interface Outlook {
  /** Present value, as a part of the limit. */
  readonly part: number;
  /** Time until the limit is reached; absent: it is near already, and does not grow steadily. Milliseconds. */
  readonly leftMs?: number;
}

interface Point {
  readonly atMs: number;
  readonly part: number;
}

const MINUTE_MS = 60_000;
/** An hour of minutes, and three days of hours: some 6 kB for each thing that is measured. */
const MOST_MINUTES = 60;
const MOST_HOURS = 72;
/** Points of which the present value is the median: of a trend, and of what is near without one. */
const RECENT = 5;
const NEAR_FOR = 20;
/** Something near stays so until it is clearly less: else each busy hour would be a warning of its own. */
const STAYS = 0.5;
/** Points that make a trend. */
const FEWEST = 25;
const FEWEST_HOURS = 8;
/** Share of pairs of points that have to rise, beyond those that fall (Kendall's tau). Of noise it is near 0. */
const STEADY = 0.6;
/** Times that the rise has to be as large as what points lie beside the line: busy hours come and go. */
const CLEAR = 5;
/** Looks in a row that have to agree before a warning, and without one before it ends. */
const BEGINS = 3;
const ENDS = 30;

/**
 * One thing that is measured about once a minute, and whether it is on its way to its limit. A trend is the median of
 * the slopes between all pairs of points (Theil and Sen), which outliers do not turn.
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

  /** Takes a measurement, and tells what is to be warned of now. */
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
    // Half of the points say the same at a quarter of the work.
    const halved = this.#minutes.filter((_, at) => at % 2 === 0);
    const lefts = [timeLeft(halved, part, FEWEST / 2), timeLeft(this.#hours, part, FEWEST_HOURS)];
    const leftMs = Math.min(...lefts.map((each) => each ?? Number.POSITIVE_INFINITY));
    if (leftMs <= horizonMs) return { part, leftMs };
    const lately = median(this.#minutes.slice(-NEAR_FOR).map((each) => each.part));
    return lately >= (this.#outlook ? STAYS * near : near) ? { part } : undefined;
  }
}

/** Time until a steady rise reaches the limit; undefined: there is none. */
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

/** The middle one of some numbers; of none 0. */
export function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}
