import type { GraphAction } from '@holdfast/model';

/** Returns whether the action is a probe: a one-time monitor that detects a resource's state on a node. */
export function isProbe({ operation, attributes }: GraphAction): boolean {
  return operation === 'monitor' && !Number(attributes.CRM_meta_interval ?? 0);
}

/** A priority queue of throttled actions: lowest rank first, and FIFO within a rank. */
export class RankedQueue<T extends { readonly rank: number }> {
  readonly #ranks: T[][] = [];

  get length(): number {
    return this.#ranks.reduce((sum, { length }) => sum + length, 0);
  }

  push(entry: T): void {
    for (let rank = this.#ranks.length; rank <= entry.rank; rank++) this.#ranks.push([]);
    this.#ranks[entry.rank]?.push(entry);
  }

  shift(): T | undefined {
    return this.#ranks.find(({ length }) => length > 0)?.shift();
  }

  all(): readonly T[] {
    return this.#ranks.flat();
  }
}
