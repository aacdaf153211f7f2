/**
 * The lease that allows this node to start resources (rule 5). It lasts only while a leader with a majority keeps
 * receiving this node's messages. It is measured from this node's own send times, so network delay can only shorten it.
 */
export class AuthorityLease {
  readonly #leaseMs: number;
  #baseMs = Number.NEGATIVE_INFINITY;

  constructor(leaseMs: number) {
    this.#leaseMs = leaseMs;
  }

  /** Applies a lease grant and returns whether it extended the lease. An older grant never shortens it. */
  extend(baseMs: number): boolean {
    if (baseMs <= this.#baseMs) return false;
    this.#baseMs = baseMs;
    return true;
  }

  drop(): void {
    this.#baseMs = Number.NEGATIVE_INFINITY;
  }

  get untilMs(): number {
    return this.#baseMs + this.#leaseMs;
  }

  holds(nowMs: number): boolean {
    return nowMs < this.untilMs;
  }
}
