import type { Report } from './finding.ts';

/** The minimum values that a read must return, given the time at which it started. */
export interface ReadFloor {
  readonly acknowledged: ReadonlyMap<string, number>;
  /** The highest values returned by reads that had already completed. */
  readonly observed: ReadonlyMap<string, number>;
}

type Values = ReadonlyMap<string, number>;

const KEPT_READS = 30;

/**
 * S3 and S4: every acknowledged write survives, and reads are linearizable. The workload writes increasing counters,
 * each from a single writer that waits for the response, so comparing numbers is enough. A read returns at least what
 * was acknowledged or read before it started, and never a value that was not written. Any two reads see the writes in
 * the same order.
 */
export class AcknowledgedWritesChecker {
  readonly #acknowledged = new Map<string, number>();
  readonly #attempted = new Map<string, number>();
  readonly #observed = new Map<string, number>();
  #reads: { readonly who: string; readonly values: Values }[] = [];
  readonly #report: Report;
  acknowledgements = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  attempt(key: string, value: number): void {
    this.#attempted.set(key, Math.max(value, this.#attempted.get(key) ?? 0));
  }

  acknowledge(key: string, value: number): void {
    this.acknowledgements++;
    this.#acknowledged.set(key, Math.max(value, this.#acknowledged.get(key) ?? 0));
  }

  /** Returns the minimum values for a read that starts now. */
  floor(): ReadFloor {
    return { acknowledged: new Map(this.#acknowledged), observed: new Map(this.#observed) };
  }

  /** Checks the values that a read returned against the `floor` taken when it started. */
  read(reader: string, floor: ReadFloor, values: Values): void {
    for (const [key, least] of floor.acknowledged) {
      const found = values.get(key) ?? 0;
      if (found < least)
        this.#report('S3-acknowledged-survives', `${reader} read ${key}=${found}, acknowledged was ${least}`);
    }
    for (const [key, least] of floor.observed) {
      const found = values.get(key) ?? 0;
      if (found < least)
        this.#report('S4-linearizable', `${reader} read ${key}=${found}, an earlier read returned ${least}`);
    }
    for (const [key, found] of values) {
      const most = this.#attempted.get(key) ?? 0;
      if (found > most)
        this.#report('S4-linearizable', `${reader} read ${key}=${found}, never written (highest ${most})`);
      this.#observed.set(key, Math.max(found, this.#observed.get(key) ?? 0));
    }
    this.#compareOrder(reader, values);
  }

  /** Checks that reads are totally ordered. Concurrent reads may differ, but one must include the other. */
  #compareOrder(reader: string, values: Values): void {
    for (const other of this.#reads) {
      if (contains(values, other.values) || contains(other.values, values)) continue;
      this.#report('S4-linearizable', `${reader} and ${other.who} saw writes in different orders`);
    }
    this.#reads = [...this.#reads, { who: reader, values }].slice(-KEPT_READS);
  }
}

function contains(newer: Values, older: Values): boolean {
  for (const [key, value] of older) if ((newer.get(key) ?? 0) < value) return false;
  return true;
}
