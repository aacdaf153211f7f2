import { LATE_MS, type OwnStalls } from './link-meter.ts';

/** The period of the timer. A stall that could make a heartbeat late is longer than a fast period and its slack. */
const PERIOD_MS = { slow: 1000, fast: LATE_MS.min / 2 } as const;
const SLACK_MS = 20;
/** The timer stays fast for this long, so that at most one short stall per two minutes goes unnoticed. */
const FAST_FOR_MS = 120_000;

/**
 * Notices when this process does not run, so that a heartbeat that has waited in the socket is not blamed on its link.
 * Waking an idle process costs CPU time, so the timer is fast only while heartbeats are late.
 */
export class StallDetector {
  readonly #nowMs: () => number;
  #timer: NodeJS.Timeout | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #periodMs: number = PERIOD_MS.slow;
  #stalls: OwnStalls = { lastEndMs: Number.NEGATIVE_INFINITY, totalMs: 0 };
  #fastUntilMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  start(): void {
    this.#pulse();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Returns the stalls up to now. After a stall, sockets may be read before the timer fires. */
  stalls(nowMs: number): OwnStalls {
    const lateMs = nowMs - this.#dueMs;
    if (lateMs <= SLACK_MS) return this.#stalls;
    this.#dueMs = nowMs;
    // The stall may have begun a whole period before the timer was due.
    this.#stalls = { lastEndMs: nowMs, totalMs: this.#stalls.totalMs + lateMs + this.#periodMs };
    return this.#stalls;
  }

  watchClosely(nowMs: number): void {
    const wasSlow = nowMs >= this.#fastUntilMs;
    this.#fastUntilMs = nowMs + FAST_FOR_MS;
    if (wasSlow && this.#timer) this.#pulse();
  }

  #pulse(): void {
    const nowMs = this.#nowMs();
    this.stalls(nowMs);
    this.#periodMs = nowMs < this.#fastUntilMs ? PERIOD_MS.fast : PERIOD_MS.slow;
    this.#dueMs = nowMs + this.#periodMs;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#pulse(), this.#periodMs);
  }
}
