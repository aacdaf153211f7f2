/**
 * The names of removed nodes, with their last incarnations. A node that later reuses a name starts above that
 * incarnation (rule 16). The leader also removes these names from the voter list.
 */
export class RemovedNodes {
  readonly #incarnations = new Map<string, number>();

  add(name: string, incarnation: number): void {
    this.#incarnations.set(name, Math.max(incarnation, this.lastIncarnation(name)));
  }

  /** Returns the last incarnation of a removed name, or 0 if there is none. */
  lastIncarnation(name: string): number {
    return this.#incarnations.get(name) ?? 0;
  }

  get names(): Iterable<string> {
    return this.#incarnations.keys();
  }

  /** Returns the snapshot form; undefined while no node has been removed, as in format 1. */
  toJson(): readonly (readonly [string, number])[] | undefined {
    return this.#incarnations.size > 0 ? [...this.#incarnations] : undefined;
  }

  restore(entries: readonly (readonly [string, number])[] = []): void {
    this.#incarnations.clear();
    for (const [name, incarnation] of entries) this.#incarnations.set(name, incarnation);
  }
}
