import type { Report } from './finding.ts';

const WINDOW_MS = 10_000;
/** Limit per window. Even constant failures justify only a few transitions a second, and retries back off. */
const MAX_TRANSITIONS = 400;

/** L5: a transition that cannot be executed is not recomputed without a backoff. */
export class TransitionRateChecker {
  readonly #report: Report;
  #sinceMs = 0;
  #transitions = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  computes(nowMs: number): void {
    if (nowMs - this.#sinceMs > WINDOW_MS) {
      this.#sinceMs = nowMs;
      this.#transitions = 0;
    }
    if (++this.#transitions === MAX_TRANSITIONS)
      this.#report('L5-plans', `${MAX_TRANSITIONS} plans in ${Math.round(nowMs - this.#sinceMs)} ms`);
  }
}
