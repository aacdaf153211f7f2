import { type CheckResult, essenceOf } from './check-result.ts';

const SUSPECT_MS = 10_000;

/** One recurring check of one resource. It reports a finding only once that has lasted, so a deployment can finish. */
export class RecurringCheck {
  /** The result to report. */
  result: CheckResult = { state: 'unchecked', reason: 'its first check is yet to run' };
  dueMs = 0;
  readonly #graceMs: number;
  #foundAtMs: number | undefined;

  /** @param graceMs how long a finding must last; any positive value demands a second run */
  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  /** Whether the last run has found something, which may not be reported yet. */
  get isSuspect(): boolean {
    return this.#foundAtMs !== undefined;
  }

  /** @param intervalMs the time until the next run, if this one has found nothing */
  record(result: CheckResult, nowMs: number, intervalMs: number): void {
    const isFinding = result !== undefined && result.state !== 'unchecked';
    this.#foundAtMs = isFinding ? (this.#foundAtMs ?? nowMs) : undefined;
    const confirmedMs = (this.#foundAtMs ?? -Infinity) + this.#graceMs;
    // A finding is watched closely, so that it is confirmed and cleared soon.
    this.dueMs = nowMs + (isFinding ? Math.min(intervalMs, SUSPECT_MS) : intervalMs);
    if (nowMs < confirmedMs) {
      this.dueMs = Math.min(this.dueMs, confirmedMs);
      return;
    }
    // Each new text would be written to the log.
    if (essenceOf(this.result) !== essenceOf(result)) this.result = result;
  }
}
