import type { Labels, Sample } from './metric-family.ts';

interface Series {
  readonly labels: Labels;
  /** Observations per bucket, not cumulative. The last element is the `+Inf` bucket. */
  readonly counts: number[];
  sum: number;
  count: number;
}

/** A Prometheus histogram of durations in seconds, with one series per label set. */
export class Histogram {
  readonly #bounds: readonly number[];
  readonly #maxSeries: number;
  readonly #series = new Map<string, Series>();

  /** @param maxSeries maximum number of label sets; further ones are ignored */
  constructor(bounds: readonly number[], maxSeries = 1000) {
    this.#bounds = bounds;
    this.#maxSeries = maxSeries;
  }

  /** Creates a series at 0, because Prometheus sees no increase in the first sample of a series. */
  initialize(labels: Labels): void {
    this.#seriesOf(labels);
  }

  observe(labels: Labels, seconds: number): void {
    const series = this.#seriesOf(labels);
    if (series === undefined) return;
    const at = this.#bounds.findIndex((bound) => seconds <= bound);
    const bucket = at < 0 ? this.#bounds.length : at;
    series.counts[bucket] = (series.counts[bucket] ?? 0) + 1;
    series.sum += seconds;
    series.count += 1;
  }

  #seriesOf(labels: Labels): Series | undefined {
    const key = Object.values(labels).join('\n');
    const known = this.#series.get(key);
    if (known || this.#series.size >= this.#maxSeries) return known;
    const series = { labels, counts: new Array(this.#bounds.length + 1).fill(0), sum: 0, count: 0 };
    this.#series.set(key, series);
    return series;
  }

  *samples(): Generator<Sample> {
    for (const { labels, counts, sum, count } of this.#series.values()) {
      let upTo = 0;
      for (const [at, bound] of this.#bounds.entries()) {
        upTo += counts[at] ?? 0;
        yield { suffix: '_bucket', labels: { ...labels, le: String(bound) }, value: upTo };
      }
      yield { suffix: '_bucket', labels: { ...labels, le: '+Inf' }, value: count };
      yield { suffix: '_sum', labels, value: sum };
      yield { suffix: '_count', labels, value: count };
    }
  }
}
