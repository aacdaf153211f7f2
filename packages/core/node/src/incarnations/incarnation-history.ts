/** An incarnation of a node: its number and its random id. */
export type IncarnationEntry = readonly [incarnation: number, life: string];

/** Key of the record that lists this store's incarnations, oldest first. */
export const INCARNATIONS_KEY = 'lives';
/** Number of its own incarnations that a store retains. If a peer remembers an older one, it cannot be verified. */
const KEPT_INCARNATIONS = 1000;

/** The incarnations of one store, including the current one. A restored store lacks those after its backup. */
export class IncarnationHistory {
  readonly #ids: ReadonlyMap<number, string>;
  readonly #oldest: number;
  readonly #newest: number;

  constructor(entries: readonly IncarnationEntry[]) {
    this.#ids = new Map(entries);
    this.#oldest = entries[0]?.[0] ?? 0;
    this.#newest = entries.at(-1)?.[0] ?? 0;
  }

  /** Checks an incarnation that peers have seen. Returns why this store lacks it, unless it is too old to check. */
  lacks(incarnation: number, id: string): string | undefined {
    if (incarnation > this.#newest)
      return `other nodes have seen incarnation ${incarnation}, but the store is at incarnation ${this.#newest}`;
    if (incarnation < this.#oldest || this.#ids.get(incarnation) === id) return undefined;
    return `incarnation ${incarnation} in the store differs from the one that other nodes have seen`;
  }
}

export function appendIncarnation(stored: unknown, id: IncarnationEntry): readonly IncarnationEntry[] {
  const before = Array.isArray(stored) ? (stored as readonly IncarnationEntry[]) : [];
  return [...before, id].slice(-KEPT_INCARNATIONS);
}
