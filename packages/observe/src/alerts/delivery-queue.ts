import type { AlertEvent } from './alert-event.ts';

/** Pauses before an event is tried again; after the last one it is given up. Together three quarters of an hour. */
const PAUSES_MS = [2_000, 10_000, 60_000, 300_000, 900_000, 1_500_000];
/**
 * Events that wait for one recipient; a further one takes the place of the oldest. The start of a large cluster has as
 * many.
 */
const MOST_WAITING = 2000;

/** A recipient that was away for a moment is no trouble yet. */
const FAILURES_THAT_COUNT = 3;

/** Something that a recipient was not told. */
export interface GivenUp {
  readonly count: number;
  /** Time at which the last one was given up. Epoch milliseconds. */
  readonly atMs: number;
  readonly reason: string;
}

interface Waiting {
  readonly event: AlertEvent;
  attempts: number;
  dueMs: number;
}

export interface DeliveryQueueOptions {
  /** Tells some events. Resolves with why it failed, or undefined. */
  readonly deliver: (events: readonly AlertEvent[]) => Promise<string | undefined>;
  /** Most events that are told together. */
  readonly together: number;
  /** Least time from one telling to the next: what happens meanwhile is told together. Milliseconds. @default 0 */
  readonly gatherMs?: number;
  readonly onTold: (event: AlertEvent) => void;
  /** Told or given up: nobody waits for this event any more. */
  readonly onSettled: (event: AlertEvent) => void;
  /** Called after a failed attempt if `trouble` is set. */
  readonly onTrouble: () => void;
  readonly onGivenUp: (reason: string) => void;
  /** Epoch milliseconds. */
  readonly wallMs: () => number;
}

/**
 * Events on their way to one recipient, told one after the other. One that fails is tried again later while others go
 * on; a recipient that hangs keeps nobody waiting but itself.
 */
export class DeliveryQueue {
  readonly #options: DeliveryQueueOptions;
  #waiting: Waiting[] = [];
  #busy = false;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;
  #gathersUntilMs = 0;
  /** Attempts that failed since one did not, and why the last one did. */
  #failures = 0;
  #problem: string | undefined;
  givenUp: GivenUp | undefined;

  constructor(options: DeliveryQueueOptions) {
    this.#options = options;
  }

  /** Why events wait that were tried; undefined where none does, or where it may have been a moment's trouble. */
  get trouble(): string | undefined {
    return this.#waiting.length > 0 && this.#failures >= FAILURES_THAT_COUNT ? this.#problem : undefined;
  }

  push(event: AlertEvent): void {
    if (this.#waiting.length >= MOST_WAITING) {
      const oldest = this.#waiting.shift();
      if (oldest) this.#giveUp([oldest], this.#problem ?? 'more happened than could be told');
    }
    this.#waiting.push({ event, attempts: 0, dueMs: 0 });
    this.#next();
  }

  /** Tries again at once what failed: the way to the recipient may have been put right. */
  tryAgain(): void {
    for (const each of this.#waiting) each.dueMs = 0;
    this.#failures = 0;
    this.#next();
  }

  /** Ends this queue; events that wait are told by nobody here any more. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** The recipient is not to be told any more. */
  abandon(): void {
    this.stop();
    this.#settle(this.#waiting);
  }

  #next(): void {
    if (this.#busy || this.#stopped) return;
    clearTimeout(this.#timer);
    if (this.#waiting.length === 0) return;
    const nowMs = performance.now();
    const soonestMs = Math.max(this.#gathersUntilMs, Math.min(...this.#waiting.map(({ dueMs }) => dueMs)));
    if (soonestMs <= nowMs) {
      const due = this.#waiting.filter(({ dueMs }) => dueMs <= nowMs).slice(0, this.#options.together);
      this.#busy = true;
      void this.#tell(due);
    } else {
      this.#timer = setTimeout(() => this.#next(), soonestMs - nowMs);
    }
  }

  async #tell(due: readonly Waiting[]): Promise<void> {
    const problem = await this.#options.deliver(due.map(({ event }) => event));
    if (this.#stopped) return;
    this.#problem = problem;
    this.#failures = problem === undefined ? 0 : this.#failures + 1;
    if (problem === undefined) {
      this.#gathersUntilMs = performance.now() + (this.#options.gatherMs ?? 0);
      for (const { event } of due) this.#options.onTold(event);
      this.#settle(due);
    } else {
      for (const each of due) {
        each.dueMs = performance.now() + (PAUSES_MS[each.attempts] ?? 0);
        each.attempts += 1;
      }
      const last = due.filter(({ attempts }) => attempts > PAUSES_MS.length);
      if (last.length > 0) this.#giveUp(last, problem);
      if (this.trouble !== undefined) this.#options.onTrouble();
    }
    this.#busy = false;
    this.#next();
  }

  #settle(done: readonly Waiting[]): void {
    this.#waiting = this.#waiting.filter((each) => !done.includes(each));
    for (const { event } of done) this.#options.onSettled(event);
  }

  #giveUp(lost: readonly Waiting[], reason: string): void {
    const count = (this.givenUp?.count ?? 0) + lost.length;
    this.givenUp = { count, atMs: this.#options.wallMs(), reason };
    this.#options.onGivenUp(reason);
    this.#settle(lost);
  }
}
