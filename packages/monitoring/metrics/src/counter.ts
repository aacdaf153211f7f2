import type { Labels, Sample } from './metric-family.ts';

/** A Prometheus counter with one series per label set. */
export class Counter {
  readonly #maxSeries: number;
  readonly #series = new Map<string, { readonly labels: Labels; value: number }>();

  /** @param maxSeries maximum number of label sets; further ones are ignored */
  constructor(maxSeries = 1000) {
    this.#maxSeries = maxSeries;
  }

  /** Creates a series at 0, because Prometheus sees no increase in the first sample of a series. */
  initialize(labels: Labels): void {
    this.add(labels, 0);
  }

  add(labels: Labels, amount = 1): void {
    const key = Object.values(labels).join('\n');
    const known = this.#series.get(key);
    if (known) known.value += amount;
    else if (this.#series.size < this.#maxSeries) this.#series.set(key, { labels, value: amount });
  }

  samples(): Iterable<Sample> {
    return this.#series.values();
  }
}
