import type { Report } from './finding.ts';

/** How long after losing quorum a node may still act, in detection timeouts: the lease, with 5 % clock error. */
const LEASE_GRACE = 1.1;

/**
 * S8: a node without quorum neither starts resources nor fences. A node has quorum while it is connected in both
 * directions, directly or indirectly, to a majority of the voters. It may take one lease period to notice a loss.
 */
export class QuorumChecker {
  readonly #lastQuorateMs = new Map<string, number>();
  /** The detection timeout of each host's daemon. */
  readonly detectionMs = new Map<string, number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  /** Must be called just before every change of connectivity or of the set of running daemons. */
  observe(nowMs: number, quorate: readonly string[]): void {
    for (const host of quorate) this.#lastQuorateMs.set(host, nowMs);
  }

  withoutQuorumMs(host: string, nowMs: number): number {
    return nowMs - (this.#lastQuorateMs.get(host) ?? nowMs);
  }

  acts(host: string, what: string, nowMs: number): void {
    const last = this.#lastQuorateMs.get(host) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - last > LEASE_GRACE * (this.detectionMs.get(host) ?? 0)) {
      this.#report(
        'S8-quorum',
        `${host}: ${what} although it has had no quorum for ${Math.round(nowMs - last)} ms`,
      );
    }
  }
}
