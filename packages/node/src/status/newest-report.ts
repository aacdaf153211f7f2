import type { StatusReport } from '@holdfast/protocol';

/** The newest status that a leader made, told here or heard: also what the next leader here begins with. */
export class NewestReport {
  report: StatusReport | undefined;
  #atMs = 0;

  keep(report: StatusReport, nowMs: number): void {
    this.report = report;
    this.#atMs = nowMs;
  }

  /** Milliseconds since it was told; null without one. */
  ageMs(nowMs: number): number | null {
    return this.report ? nowMs - this.#atMs : null;
  }
}
