import { readFileSync } from 'node:fs';

/** A node is overloaded if its main thread has run, or has waited for a CPU, for this share of the time. */
const BUSY_SHARE = 0.4;

/** Tells whether this process is short of CPU time. On systems other than Linux, it never is. */
export class OverloadGauge {
  isOverloaded = false;
  #last: { readonly atMs: number; readonly busyMs: number } | undefined;

  /** Assesses the time since the previous call. */
  sample(atMs = performance.now(), busyMs = readBusyMs()): void {
    const last = this.#last;
    this.isOverloaded = last !== undefined && busyMs - last.busyMs > BUSY_SHARE * (atMs - last.atMs);
    this.#last = { atMs, busyMs };
  }
}

/** The event loop's own measure of utilization would count the wait for a CPU after a wake-up as idle time. */
function readBusyMs(): number {
  try {
    const [runningNs, waitingNs] = readFileSync('/proc/self/schedstat', 'latin1').split(' ');
    return (Number(runningNs) + Number(waitingNs)) / 1e6;
  } catch {
    return Number.NaN;
  }
}
