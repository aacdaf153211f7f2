import type { StatusReport } from '@holdfast/protocol';

/** The newest status report that a leader has published. If this node becomes the leader, it starts from that. */
export class NewestReport {
  report: StatusReport | undefined;
  #atMs = 0;

  keep(report: StatusReport, nowMs: number): void {
    this.report = report;
    this.#atMs = nowMs;
  }

  /** Returns the milliseconds since the report was stored, or null if there is none. */
  ageMs(nowMs: number): number | null {
    return this.report ? nowMs - this.#atMs : null;
  }
}
