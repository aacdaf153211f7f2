/** Number of failed attempts that an address may make without delay, to allow for typos. */
const FAILURE_BURST = 5;
/** Time after which an address is allowed one more failed attempt. */
const REFILL_MS = 20_000;
const MAX_ADDRESSES = 1_000;

/** Rate-limits failed sign-in attempts per client address, using bounded memory. */
export class SignInRateLimiter {
  /** Maps an address to the time at which all its failures expire, ordered by least recent failure. */
  readonly #failuresExpireAt = new Map<string, number>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  mayTry(address: string): boolean {
    return this.#debtMs(address) < FAILURE_BURST * REFILL_MS;
  }

  recordFailure(address: string): void {
    const untilMs = this.#nowMs() + this.#debtMs(address) + REFILL_MS;
    this.#failuresExpireAt.delete(address);
    this.#failuresExpireAt.set(address, untilMs);
    const [oldest] = this.#failuresExpireAt.keys();
    if (this.#failuresExpireAt.size > MAX_ADDRESSES && oldest !== undefined)
      this.#failuresExpireAt.delete(oldest);
  }

  #debtMs(address: string): number {
    return Math.max(0, (this.#failuresExpireAt.get(address) ?? 0) - this.#nowMs());
  }
}
