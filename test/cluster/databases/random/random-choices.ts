import { createHash } from 'node:crypto';
import { randomNumbers } from '../../random/random-numbers.ts';

/** Reproducible random choices. Each name has its own sequence, so timing in one step cannot change another step. */
export class RandomChoices {
  readonly #name: string;
  readonly #next: () => number;

  constructor(name: string) {
    this.#name = name;
    this.#next = randomNumbers(createHash('sha256').update(name).digest().readUInt32BE());
  }

  /** Returns an independent sequence. */
  fork(name: string): RandomChoices {
    return new RandomChoices(`${this.#name}/${name}`);
  }

  /** Returns an integer from `least` up to, but not including, `limit`. */
  between(least: number, limit: number): number {
    return least + Math.floor(this.#next() * (limit - least));
  }

  pick<T>(list: readonly T[]): T {
    const chosen = list[this.between(0, list.length)];
    if (chosen === undefined) throw new Error('There is nothing to choose from.');
    return chosen;
  }

  shuffle<T>(list: readonly T[]): T[] {
    const keyed = list.map((item) => ({ item, key: this.#next() }));
    return keyed.sort((one, other) => one.key - other.key).map(({ item }) => item);
  }
}
