/** An incarnation of a node: its number and its random id. */
export type Life = readonly [incarnation: number, life: string];

/** Key of the record that lists this store's incarnations, oldest first. */
export const LIVES_KEY = 'lives';
/** Number of its own incarnations that a store retains. A peer's memory of an older one cannot be verified. */
const KEPT_LIVES = 1000;

/** The incarnations of one store, including the current one. A restored store lacks those after its backup. */
export class Lineage {
  readonly #lives: ReadonlyMap<number, string>;
  readonly #oldest: number;
  readonly #newest: number;

  constructor(lives: readonly Life[]) {
    this.#lives = new Map(lives);
    this.#oldest = lives[0]?.[0] ?? 0;
    this.#newest = lives.at(-1)?.[0] ?? 0;
  }

  /**
   * Returns why an incarnation that peers have seen is not this store's; undefined if it is, or is too old to check.
   */
  lacks(incarnation: number, life: string): string | undefined {
    if (incarnation > this.#newest)
      return `others have seen life ${incarnation} of this member, its store knows of ${this.#newest}`;
    if (incarnation < this.#oldest || this.#lives.get(incarnation) === life) return undefined;
    return `others have seen another life ${incarnation} of this member than its store had`;
  }
}

/** Returns the stored list with a new incarnation appended. */
export function withLife(stored: unknown, life: Life): readonly Life[] {
  const before = Array.isArray(stored) ? (stored as readonly Life[]) : [];
  return [...before, life].slice(-KEPT_LIVES);
}
