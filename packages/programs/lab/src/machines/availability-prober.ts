import { type ChildProcess, spawn } from 'node:child_process';

/** Interval between probes. Milliseconds. */
const INTERVAL_MS = 50;
/** Maximum number of probes in flight. With more, a busy host would complete none of them in time. */
const MAX_OPEN = 10;

/** Probes a service at a fixed interval, with one process per probe, without waiting for earlier probes. */
export class AvailabilityProber {
  /** Completion times of the successful probes, from `performance.now()`. */
  readonly #successTimes: number[] = [];
  readonly #inFlight = new Set<ChildProcess>();
  readonly #timer: NodeJS.Timeout;

  /** @param command the program and its arguments; it must exit with 0 if the service responded */
  constructor([program = '', ...args]: readonly string[]) {
    this.#timer = setInterval(() => {
      if (this.#inFlight.size >= MAX_OPEN) return;
      const probe = spawn(program, args, { stdio: 'ignore' });
      this.#inFlight.add(probe);
      probe.once('error', () => this.#inFlight.delete(probe));
      probe.once('exit', (code) => {
        this.#inFlight.delete(probe);
        if (code === 0) this.#successTimes.push(performance.now());
      });
    }, INTERVAL_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const probe of this.#inFlight) probe.kill('SIGKILL');
  }

  successesSince(atMs: number): number {
    return this.#successTimes.filter((each) => each >= atMs).length;
  }

  /** Returns the longest gap between successful probes from `sinceMs` until now. Milliseconds. */
  longestOutageMs(sinceMs: number): number {
    const times = [sinceMs, ...this.#successTimes.filter((atMs) => atMs >= sinceMs), performance.now()];
    return Math.round(Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))));
  }
}
