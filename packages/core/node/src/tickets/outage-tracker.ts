/**
 * A site that has had no quorum for this long may have been replaced by another site. The limit is longer than an
 * election or a tie-break with a slow fence device, and shorter than a manual site switch. Milliseconds.
 */
const SITE_OUTAGE_MS = 120_000;

/** Records whether this node has recently been without a lease for longer than `SITE_OUTAGE_MS`. */
export class OutageTracker {
  /** End of the newest lease; undefined before the first lease of this incarnation. */
  #leaseEndMs: number | undefined;
  #outageSeenMs = Number.NEGATIVE_INFINITY;

  observe(nowMs: number, leaseEndMs: number): void {
    if (nowMs - (this.#leaseEndMs ?? nowMs) > SITE_OUTAGE_MS) this.#outageSeenMs = nowMs;
    if (leaseEndMs > nowMs) this.#leaseEndMs = leaseEndMs;
  }

  /** Returns true during an outage and for a while after, as a new leader grants leases before it checks tickets. */
  isRecent(nowMs: number): boolean {
    return nowMs - this.#outageSeenMs < SITE_OUTAGE_MS;
  }
}
