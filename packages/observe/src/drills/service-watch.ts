/** Probes the service once. A rejection counts as false. */
export type Question = (signal: AbortSignal) => Promise<boolean>;

export interface ServiceWatchOptions {
  readonly question: Question;
  /** Maximum number of probes in flight, so that a hung probe does not hide a recovery. @default 10 */
  readonly mostOpen?: number;
}

const EVERY_MS = 100;
/** A probe that has not completed within this time counts as failed. */
const PATIENCE_MS = 1000;
/** One hour of probe results. */
const MOST_ANSWERS = 36_000;

interface Answer {
  readonly atMs: number;
  isWell: boolean | undefined;
}

/** Probes a service ten times a second and measures its outages. */
export class ServiceWatch {
  readonly #options: ServiceWatchOptions;
  readonly #answers: Answer[] = [];
  readonly #ended = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #open = 0;
  #answeredMs = 0;

  constructor(options: ServiceWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#ask(), EVERY_MS);
    void this.#ask();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#ended.abort();
  }

  /** Whether all probes have succeeded for at least the last `forMs` milliseconds. */
  answersFor(forMs: number, nowMs = performance.now()): boolean {
    const known = this.#answers.filter(({ isWell }) => isWell !== undefined);
    const first = known[known.findLastIndex(({ isWell }) => !isWell) + 1];
    const last = known.at(-1);
    // A monitor may take longer than other probes, so the age of a result counts from its arrival.
    if (!first || !last || this.#answeredMs < nowMs - PATIENCE_MS - forMs) return false;
    return last.atMs - first.atMs >= forMs;
  }

  /** Returns the durations of the outages that started in a time range: first failure to next success. */
  silences(fromMs: number, toMs: number): number[] {
    const found: number[] = [];
    let beganMs: number | undefined;
    for (const { atMs, isWell } of this.#answers) {
      if (isWell === undefined) continue;
      if (!isWell) beganMs ??= atMs;
      else if (beganMs !== undefined) {
        if (beganMs >= fromMs && beganMs < toMs) found.push(Math.round(atMs - beganMs));
        beganMs = undefined;
      }
    }
    if (beganMs !== undefined && beganMs >= fromMs && beganMs < toMs)
      found.push(Math.round(performance.now() - beganMs));
    return found;
  }

  async #ask(): Promise<void> {
    if (this.#open >= (this.#options.mostOpen ?? 10)) return;
    const answer: Answer = { atMs: performance.now(), isWell: undefined };
    this.#answers.push(answer);
    if (this.#answers.length > MOST_ANSWERS) this.#answers.shift();
    this.#open++;
    try {
      const signal = AbortSignal.any([this.#ended.signal, AbortSignal.timeout(PATIENCE_MS)]);
      const isWell = await this.#options.question(signal);
      answer.isWell = isWell;
      this.#answeredMs = performance.now();
    } catch {
      // A probe aborted by `stop` is not a failure.
      if (!this.#ended.signal.aborted) answer.isWell = false;
    } finally {
      this.#open--;
    }
  }
}
