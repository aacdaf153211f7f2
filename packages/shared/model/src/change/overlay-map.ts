import { runToCompletion } from './slices.ts';

/** Number of entries copied between two yields, which takes a few milliseconds. */
const ENTRIES_PER_SLICE = 10_000;

/**
 * An immutable map optimized for many entries and small updates. An updated map shares the large base table with its
 * predecessor and keeps its differences in a small overlay. The two are merged when the overlay outgrows the square
 * root of the base size, so updating one of n entries costs about O(sqrt(n)).
 */
export class OverlayMap<K, V> {
  readonly #base: ReadonlyMap<K, V>;
  /** Differences from the base; undefined marks a removed entry. */
  readonly #overlay: ReadonlyMap<K, V | undefined>;
  readonly size: number;

  private constructor(base: ReadonlyMap<K, V>, overlay: ReadonlyMap<K, V | undefined>, size: number) {
    this.#base = base;
    this.#overlay = overlay;
    this.size = size;
  }

  /** Creates a map from the given entries. For duplicate keys, the last entry wins. */
  static from<K, V>(entries: Iterable<readonly [K, V]>): OverlayMap<K, V> {
    const base = new Map(entries);
    return new OverlayMap(base, new Map(), base.size);
  }

  get(key: K): V | undefined {
    return this.#overlay.has(key) ? this.#overlay.get(key) : this.#base.get(key);
  }

  has(key: K): boolean {
    return this.get(key) !== undefined;
  }

  /** Returns a map in which the given keys have new values; `undefined` removes a key. */
  with(changes: ReadonlyMap<K, V | undefined>): OverlayMap<K, V> {
    return runToCompletion(this.withInSlices(changes));
  }

  /** Runs `with` incrementally, yielding every few milliseconds. */
  *withInSlices(changes: ReadonlyMap<K, V | undefined>): Generator<void, OverlayMap<K, V>> {
    if (changes.size === 0) return this;
    const overlay = new Map(this.#overlay);
    let size = this.size;
    let steps = 0;
    for (const [key, value] of changes) {
      if (++steps % ENTRIES_PER_SLICE === 0) yield;
      size += (value === undefined ? 0 : 1) - (this.has(key) ? 1 : 0);
      overlay.set(key, value);
    }
    if (overlay.size * overlay.size <= Math.max(1024, this.#base.size))
      return new OverlayMap(this.#base, overlay, size);
    const base = new Map<K, V>();
    for (const [key, value] of this.#base) {
      if (++steps % ENTRIES_PER_SLICE === 0) yield;
      base.set(key, value);
    }
    for (const [key, value] of overlay) {
      if (++steps % ENTRIES_PER_SLICE === 0) yield;
      if (value === undefined) base.delete(key);
      else base.set(key, value);
    }
    return new OverlayMap(base, new Map(), size);
  }

  /** Iterates in an arbitrary order that is deterministic for a given sequence of updates. */
  *entries(): IterableIterator<[K, V]> {
    for (const [key, value] of this.#base) if (!this.#overlay.has(key)) yield [key, value];
    for (const [key, value] of this.#overlay) if (value !== undefined) yield [key, value];
  }
}
