import type { Logger, LogRecord } from '@holdfast/ports';

const WINDOW_MS = 10_000;
const PER_EVENT = 100;
const PER_PEER = 20;

/** Rate-limits log records per event and per peer, so that a remote host cannot flood the log. */
export class LogThrottle {
  readonly #logger: Logger | undefined;
  readonly #counts = new Map<string, number>();
  #windowStartMs = performance.now();

  constructor(logger: Logger | undefined) {
    this.#logger = logger;
  }

  log(record: LogRecord): void {
    const nowMs = performance.now();
    if (nowMs - this.#windowStartMs > WINDOW_MS) {
      this.#counts.clear();
      this.#windowStartMs = nowMs;
    }
    // Check the per-event limit first, so that peers with ever-changing identities cannot grow the map.
    if (this.#count(record.event) > PER_EVENT) return;
    if (this.#count(`${record.event} ${String(record.fields.peer ?? record.fields.node)}`) > PER_PEER) return;
    this.#logger?.log(record);
  }

  #count(kind: string): number {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return count;
  }
}
