/** Exponential backoff. Each delay is shortened by up to 25 % jitter so that peers do not synchronize. */
export class BackOff {
  readonly #minMs: number;
  readonly #maxMs: number;
  #nextMs: number;

  constructor(minMs: number, maxMs: number) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#nextMs = minMs;
  }

  /** Returns the delay before the next attempt, and doubles the one after it. */
  takeMs(): number {
    const pauseMs = this.#nextMs * (1 - Math.random() / 4);
    this.#nextMs = Math.min(this.#nextMs * 2, this.#maxMs);
    return pauseMs;
  }

  reset(): void {
    this.#nextMs = this.#minMs;
  }
}
