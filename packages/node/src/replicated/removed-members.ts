/**
 * The names of removed nodes, with their last incarnations. A node that later reuses a name starts above that
 * incarnation (rule 16). The leader also removes these names from the voter list.
 */
export class RemovedMembers {
  readonly #lives = new Map<string, number>();

  add(name: string, incarnation: number): void {
    this.#lives.set(name, Math.max(incarnation, this.lastLife(name)));
  }

  /** Returns the last incarnation of a removed name, or 0 if there is none. */
  lastLife(name: string): number {
    return this.#lives.get(name) ?? 0;
  }

  get names(): Iterable<string> {
    return this.#lives.keys();
  }

  /** Returns the snapshot form; undefined while no node has been removed, as in format 1. */
  toJson(): readonly (readonly [string, number])[] | undefined {
    return this.#lives.size > 0 ? [...this.#lives] : undefined;
  }

  restore(lives: readonly (readonly [string, number])[] = []): void {
    this.#lives.clear();
    for (const [name, life] of lives) this.#lives.set(name, life);
  }
}
