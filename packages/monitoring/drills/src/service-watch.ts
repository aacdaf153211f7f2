/** Probes the service once. A rejection counts as false. */
export type Probe = (signal: AbortSignal) => Promise<boolean>;

export interface ServiceWatchOptions {
  readonly question: Probe;
  /** Maximum number of probes in flight, so that a hung probe does not hide a recovery. @default 10 */
  readonly maxOpen?: number;
}

const PROBE_INTERVAL_MS = 100;
/** A probe that has not completed within this time counts as failed. */
const PROBE_TIMEOUT_MS = 1000;
/** One hour of probe results. */
const MAX_RESULTS = 36_000;

interface ProbeResult {
  readonly atMs: number;
  isUp: boolean | undefined;
}

/** Probes a service ten times a second and measures its outages. */
export class ServiceWatch {
  readonly #options: ServiceWatchOptions;
  readonly #results: ProbeResult[] = [];
  readonly #stopped = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #inFlight = 0;
  #lastResultMs = 0;

  constructor(options: ServiceWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#probe(), PROBE_INTERVAL_MS);
    void this.#probe();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#stopped.abort();
  }

  /** Whether all probes have succeeded for at least the last `forMs` milliseconds. */
  isUpFor(forMs: number, nowMs = performance.now()): boolean {
    const known = this.#results.filter(({ isUp }) => isUp !== undefined);
    const first = known[known.findLastIndex(({ isUp }) => !isUp) + 1];
    const last = known.at(-1);
    // A monitor can be slow, so the age of the last result counts from its arrival, not from the probe's start.
    if (!first || !last || this.#lastResultMs < nowMs - PROBE_TIMEOUT_MS - forMs) return false;
    return last.atMs - first.atMs >= forMs;
  }

  /** Returns the duration, from first failure to next success, of each outage that started in the range. */
  outages(fromMs: number, toMs: number): number[] {
    const found: number[] = [];
    let startMs: number | undefined;
    for (const { atMs, isUp } of this.#results) {
      if (isUp === undefined) continue;
      if (!isUp) startMs ??= atMs;
      else if (startMs !== undefined) {
        if (startMs >= fromMs && startMs < toMs) found.push(Math.round(atMs - startMs));
        startMs = undefined;
      }
    }
    if (startMs !== undefined && startMs >= fromMs && startMs < toMs)
      found.push(Math.round(performance.now() - startMs));
    return found;
  }

  async #probe(): Promise<void> {
    if (this.#inFlight >= (this.#options.maxOpen ?? 10)) return;
    const result: ProbeResult = { atMs: performance.now(), isUp: undefined };
    this.#results.push(result);
    if (this.#results.length > MAX_RESULTS) this.#results.shift();
    this.#inFlight++;
    try {
      const signal = AbortSignal.any([this.#stopped.signal, AbortSignal.timeout(PROBE_TIMEOUT_MS)]);
      const isUp = await this.#options.question(signal);
      result.isUp = isUp;
      this.#lastResultMs = performance.now();
    } catch {
      // A probe aborted by `stop` is not a failure.
      if (!this.#stopped.signal.aborted) result.isUp = false;
    } finally {
      this.#inFlight--;
    }
  }
}
