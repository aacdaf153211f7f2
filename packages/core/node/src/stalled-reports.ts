import { type NodeClock, stalledAtMs } from '@holdfast/cluster-state';
import type { LeaseAsk } from '@holdfast/protocol';

/** How long a complaint counts, in detection timeouts. A node repeats it with every heartbeat. */
const VALID_DETECTIONS = 2;

/**
 * Tells the leader of reports that do not reach it. Only their sender can know of them, so it complains in its lease
 * requests, which are small and do not wait behind the reports.
 */
export class StalledReports {
  /** Since when this node's report has been unacknowledged; undefined if none is. */
  ownSinceMs: number | undefined;
  readonly #complaints = new Map<string, { readonly sinceMs: number; readonly receivedMs: number }>();

  /** Returns the fields for this node's next lease request. */
  complaint(clock: NodeClock): Pick<LeaseAsk, 'reportStalledMs'> {
    const { ownSinceMs = clock.nowMs } = this;
    return clock.nowMs < stalledAtMs(clock, ownSinceMs) ? {} : { reportStalledMs: clock.nowMs - ownSinceMs };
  }

  /** Records the complaint in a lease request, if there is one. Returns whether it is a new one. */
  note(clock: NodeClock, from: string, { reportStalledMs }: LeaseAsk): boolean {
    if (reportStalledMs === undefined) return false;
    const knownMs = this.sinceMs(clock, from);
    const sinceMs = knownMs ?? Math.max(0, clock.nowMs - reportStalledMs);
    this.#complaints.set(from, { sinceMs, receivedMs: clock.nowMs });
    return knownMs === undefined;
  }

  /** Returns since when a node's report has not got through, if it has lately complained of that. */
  sinceMs({ nowMs, timing }: NodeClock, name: string): number | undefined {
    const complaint = this.#complaints.get(name);
    const isValid = complaint && nowMs - complaint.receivedMs < VALID_DETECTIONS * timing.detectionMs;
    return isValid ? complaint.sinceMs : undefined;
  }
}
