/** Asks once whether the service answers. Rejects or false: it does not. */
export type Question = (signal: AbortSignal) => Promise<boolean>;

export interface ServiceWatchOptions {
  readonly question: Question;
  /** Questions that may be open together: one that hangs must not hide that the next is answered. @default 10 */
  readonly mostOpen?: number;
}

/** Ten times a second. Milliseconds. */
const EVERY_MS = 100;
/** A question without an answer by then is answered with no. Milliseconds. */
const PATIENCE_MS = 1000;
/** An hour of questions. */
const MOST_ANSWERS = 36_000;

interface Answer {
  readonly atMs: number;
  isWell: boolean | undefined;
}

/** Looks ten times a second whether a service answers, and measures the times in which it does not. */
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

  /** True if the last answers, over so many milliseconds, were all good. */
  answersFor(forMs: number, nowMs = performance.now()): boolean {
    const known = this.#answers.filter(({ isWell }) => isWell !== undefined);
    const first = known[known.findLastIndex(({ isWell }) => !isWell) + 1];
    const last = known.at(-1);
    // A monitor may take longer than other probes, so the age of an answer counts from its arrival.
    if (!first || !last || this.#answeredMs < nowMs - PATIENCE_MS - forMs) return false;
    return last.atMs - first.atMs >= forMs;
  }

  /** Times without an answer that began in a span: from the first question in vain to the next one that was not. */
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
      // Cut short by the end of the watch it says nothing.
      if (!this.#ended.signal.aborted) answer.isWell = false;
    } finally {
      this.#open--;
    }
  }
}
