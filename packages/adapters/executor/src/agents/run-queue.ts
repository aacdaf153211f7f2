export interface QueuedRun {
  /** Runs with the same key execute one at a time, in order. If absent, the run is unrestricted. */
  readonly key?: string;
  /** Whether the run is recurring, which gives it the lowest priority. */
  readonly recurring: boolean;
}

/** FIFO queue of agent runs with a concurrency limit, one run per resource, and recurring runs last. */
export class RunQueue<Run extends QueuedRun> {
  readonly #maxParallel: number;
  readonly #busy = new Set<string>();
  #waiting: Run[] = [];
  #running = 0;

  constructor(options: { maxParallel: number }) {
    this.#maxParallel = options.maxParallel;
  }

  get length(): number {
    return this.#waiting.length;
  }

  push(run: Run): void {
    this.#waiting.push(run);
  }

  /** Takes the next run that may start now. The caller must call `release` when it finishes. */
  take(): Run | undefined {
    if (this.#running >= this.#maxParallel) return undefined;
    const skipped = new Set<string>();
    let recurring: number | undefined;
    let chosen: number | undefined;
    for (let index = 0; index < this.#waiting.length; index += 1) {
      const run = this.#waiting[index]!;
      if (run.key !== undefined) {
        if (this.#busy.has(run.key) || skipped.has(run.key)) continue;
        skipped.add(run.key);
      }
      if (!run.recurring) {
        chosen = index;
        break;
      }
      recurring ??= index;
    }
    chosen ??= recurring;
    if (chosen === undefined) return undefined;
    const run = this.#waiting.splice(chosen, 1)[0]!;
    if (run.key !== undefined) this.#busy.add(run.key);
    this.#running += 1;
    return run;
  }

  release(run: Run): void {
    if (run.key !== undefined) this.#busy.delete(run.key);
    this.#running -= 1;
  }

  remove(matches: (run: Run) => boolean): Run | undefined {
    const index = this.#waiting.findIndex(matches);
    return index < 0 ? undefined : this.#waiting.splice(index, 1)[0];
  }

  drain(): Run[] {
    const rest = this.#waiting;
    this.#waiting = [];
    return rest;
  }
}
