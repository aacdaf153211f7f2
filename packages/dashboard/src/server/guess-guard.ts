/** Number of failed attempts that an address may make without delay, to allow for typos. */
const FREE_GUESSES = 5;
/** Time after which one more attempt is allowed. */
const FORGET_MS = 20_000;
const MOST_ADDRESSES = 1_000;

/** Rate-limits failed sign-in attempts per client address, using bounded memory. */
export class GuessGuard {
  /** Maps an address to the time at which all its failures expire, ordered by least recent failure. */
  readonly #guesses = new Map<string, number>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  mayTry(address: string): boolean {
    return this.#debtMs(address) < FREE_GUESSES * FORGET_MS;
  }

  wrong(address: string): void {
    const untilMs = this.#nowMs() + this.#debtMs(address) + FORGET_MS;
    this.#guesses.delete(address);
    this.#guesses.set(address, untilMs);
    const [oldest] = this.#guesses.keys();
    if (this.#guesses.size > MOST_ADDRESSES && oldest !== undefined) this.#guesses.delete(oldest);
  }

  #debtMs(address: string): number {
    return Math.max(0, (this.#guesses.get(address) ?? 0) - this.#nowMs());
  }
}
