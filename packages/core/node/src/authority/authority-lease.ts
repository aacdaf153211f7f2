/**
 * The lease that allows this node to start resources (rule 5). It lasts only while a leader with a majority keeps
 * receiving this node's messages. It is measured from this node's own send times, so network delay can only shorten it.
 */
export class AuthorityLease {
  #leaseMs: number;
  #baseMs = Number.NEGATIVE_INFINITY;
  untilMs = Number.NEGATIVE_INFINITY;

  constructor(leaseMs: number) {
    this.#leaseMs = leaseMs;
  }

  /** Applies a lease grant and returns whether it extended the lease. An older grant never shortens it. */
  extend(baseMs: number): boolean {
    if (baseMs <= this.#baseMs) return false;
    this.#baseMs = baseMs;
    this.untilMs = baseMs + this.#leaseMs;
    return true;
  }

  /** Changes the length of later leases. The current one can only become shorter. */
  setLength(leaseMs: number): void {
    this.#leaseMs = leaseMs;
    this.untilMs = Math.min(this.untilMs, this.#baseMs + leaseMs);
  }

  holds(nowMs: number): boolean {
    return nowMs < this.untilMs;
  }
}
