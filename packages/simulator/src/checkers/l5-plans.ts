import type { Report } from './finding.ts';

const WINDOW_MS = 10_000;
/** Limit per window. Even constant failures justify only a few transitions a second, and retries back off. */
const MOST = 400;

/** L5: a transition that cannot be executed is not recomputed without a backoff. */
export class PlanRateChecker {
  readonly #report: Report;
  #sinceMs = 0;
  #plans = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  computes(nowMs: number): void {
    if (nowMs - this.#sinceMs > WINDOW_MS) {
      this.#sinceMs = nowMs;
      this.#plans = 0;
    }
    if (++this.#plans === MOST)
      this.#report('L5-plans', `${MOST} plans in ${Math.round(nowMs - this.#sinceMs)} ms`);
  }
}
