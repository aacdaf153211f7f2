import type { Labels, Sample } from './metric-family.ts';

/** Numbers that only grow, one for each set of labels. */
export class Counter {
  readonly #mostSeries: number;
  readonly #series = new Map<string, { readonly labels: Labels; value: number }>();

  /** @param mostSeries sets of labels that are kept; what comes with a further one is not counted */
  constructor(mostSeries = 1000) {
    this.#mostSeries = mostSeries;
  }

  /** Tells 0 of what has not happened yet: Prometheus sees no growth in a line that is new. */
  expect(labels: Labels): void {
    this.add(labels, 0);
  }

  add(labels: Labels, amount = 1): void {
    const key = Object.values(labels).join('\n');
    const known = this.#series.get(key);
    if (known) known.value += amount;
    else if (this.#series.size < this.#mostSeries) this.#series.set(key, { labels, value: amount });
  }

  samples(): Iterable<Sample> {
    return this.#series.values();
  }
}
