import type { AlertEvent } from './alert-event.ts';
import type { RefusedAddresses } from './program/message.ts';

/** Backoff between attempts, about 45 minutes in total. After the last attempt the event is dropped. */
const BACKOFF_MS = [2_000, 10_000, 60_000, 300_000, 900_000, 1_500_000];
/** Queue limit per recipient, sized for the start of a large cluster. Overflow drops the oldest event. */
const MAX_WAITING = 2000;

/** Consecutive failures before an error is reported, so that a brief outage causes no warning. */
const FAILURE_THRESHOLD = 3;

/** Summary of the events that were dropped as undeliverable. */
export interface GivenUp {
  readonly count: number;
  /** When the last event was dropped, in epoch milliseconds. */
  readonly atMs: number;
  readonly reason: string;
}

interface QueuedEvent {
  readonly event: AlertEvent;
  attempts: number;
  dueMs: number;
  /** The addresses that a mail server has deferred. Retries go only to them, so the others get no duplicate. */
  addresses?: readonly string[];
  /** Whether the event has been counted as dropped. It may still be retried for other addresses. */
  isDropped?: boolean;
}

/** The addresses of one attempt to deliver a mail. Other kinds of alert have a single address, and ignore this. */
export interface DeliveryAttempt {
  /** The addresses that still lack the events; undefined for all. */
  readonly addresses: readonly string[] | undefined;
  /** Called before the attempt fails, if the failure concerns only these addresses. */
  readonly onRefused: (refused: RefusedAddresses) => void;
}

export interface DeliveryQueueOptions {
  /** Delivers a batch. Resolves with an error message, or undefined on success. */
  readonly deliver: (events: readonly AlertEvent[], attempt: DeliveryAttempt) => Promise<string | undefined>;
  readonly batchSize: number;
  /** Minimum time between deliveries. Events that arrive meanwhile are batched. @default 0 */
  readonly minIntervalMs?: number;
  readonly onDelivered: (event: AlertEvent) => void;
  /** Called when an event leaves the queue. `isLost`: the retries have ended without reaching any address. */
  readonly onSettled: (event: AlertEvent, isLost: boolean) => void;
  /** Called after a failed attempt, once enough attempts have failed for `DeliveryQueue.error` to be set. */
  readonly onError: () => void;
  readonly onGivenUp: (reason: string) => void;
  readonly wallMs: () => number;
}

/**
 * The queue of events for one recipient, with one delivery in flight at a time. A failed event is retried with backoff
 * while later events proceed. A recipient that hangs blocks only its own queue.
 */
export class DeliveryQueue {
  readonly #options: DeliveryQueueOptions;
  #waiting: QueuedEvent[] = [];
  #busy = false;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;
  #notBeforeMs = 0;
  /** Number of consecutive failed attempts. */
  #failures = 0;
  #problem: string | undefined;
  givenUp: GivenUp | undefined;

  constructor(options: DeliveryQueueOptions) {
    this.#options = options;
  }

  /** The last error, if events are queued and enough consecutive attempts have failed. */
  get error(): string | undefined {
    return this.#waiting.length > 0 && this.#failures >= FAILURE_THRESHOLD ? this.#problem : undefined;
  }

  push(event: AlertEvent): void {
    if (this.#waiting.length >= MAX_WAITING) {
      const oldest = this.#waiting.shift();
      if (oldest) this.#giveUp([oldest], this.#problem ?? 'the delivery queue is full');
    }
    this.#waiting.push({ event, attempts: 0, dueMs: 0 });
    this.#next();
  }

  /** Retries all failed events at once, for use when the cause may have been fixed. */
  retryNow(): void {
    for (const each of this.#waiting) each.dueMs = 0;
    this.#failures = 0;
    this.#next();
  }

  /** Stops delivering. Queued events are not settled, so another node can take them over. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** Stops delivering and discards the queued events, because the recipient has been removed. */
  abandon(): void {
    this.stop();
    this.#settle(this.#waiting);
  }

  /** Forgets the queued events without settling them. A delivery in flight is completed, but not retried. */
  withdraw(): void {
    this.#waiting = [];
  }

  #next(): void {
    if (this.#busy || this.#stopped) return;
    clearTimeout(this.#timer);
    if (this.#waiting.length === 0) return;
    const nowMs = performance.now();
    const soonestMs = Math.max(this.#notBeforeMs, Math.min(...this.#waiting.map(({ dueMs }) => dueMs)));
    if (soonestMs <= nowMs) {
      const due = this.#waiting.filter(({ dueMs }) => dueMs <= nowMs);
      // Events that no address has received go first, so that a deferred address does not delay the others.
      const addresses = due.some((each) => each.addresses === undefined) ? undefined : due[0]?.addresses;
      const batch = due.filter((each) => each.addresses?.join() === addresses?.join());
      this.#busy = true;
      void this.#deliver(batch.slice(0, this.#options.batchSize));
    } else {
      this.#timer = setTimeout(() => this.#next(), soonestMs - nowMs);
    }
  }

  async #deliver(due: readonly QueuedEvent[]): Promise<void> {
    const outcome: { refused?: RefusedAddresses } = {};
    const events = due.map(({ event }) => event);
    const onRefused = (refused: RefusedAddresses) => {
      outcome.refused = refused;
    };
    let problem: string | undefined;
    try {
      problem = await this.#options.deliver(events, { addresses: due[0]?.addresses, onRefused });
    } catch (error) {
      problem = `internal error: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (this.#stopped) return;
    try {
      this.#conclude(due, problem, outcome.refused);
    } finally {
      this.#busy = false;
    }
    this.#next();
  }

  #conclude(
    due: readonly QueuedEvent[],
    problem: string | undefined,
    refused: RefusedAddresses | undefined,
  ): void {
    this.#problem = problem;
    this.#failures = problem === undefined ? 0 : this.#failures + 1;
    if (problem === undefined || refused)
      this.#notBeforeMs = performance.now() + (this.#options.minIntervalMs ?? 0);
    if (problem === undefined) {
      for (const { event, isDropped } of due) if (!isDropped) this.#options.onDelivered(event);
      this.#settle(due);
    } else if (refused) this.#retryDeferred(due, refused, problem);
    else this.#retryLater(due, problem);
  }

  /** Drops the events for the addresses that were rejected, and retries them for those that were deferred. */
  #retryDeferred(due: readonly QueuedEvent[], refused: RefusedAddresses, problem: string): void {
    if (refused.rejected.length > 0) this.#countDropped(due, problem);
    for (const each of due) each.addresses = refused.deferred;
    if (refused.deferred.length > 0) this.#retryLater(due, problem);
    else this.#settle(due);
  }

  #retryLater(due: readonly QueuedEvent[], problem: string): void {
    for (const each of due) {
      each.dueMs = performance.now() + (BACKOFF_MS[each.attempts] ?? 0);
      each.attempts += 1;
    }
    const last = due.filter(({ attempts }) => attempts > BACKOFF_MS.length);
    if (last.length > 0) this.#giveUp(last, problem);
    if (this.error !== undefined) this.#options.onError();
  }

  #settle(done: readonly QueuedEvent[], isGivenUp = false): void {
    this.#waiting = this.#waiting.filter((each) => !done.includes(each));
    for (const { event, addresses } of done)
      this.#options.onSettled(event, isGivenUp && addresses === undefined);
  }

  #giveUp(lost: readonly QueuedEvent[], reason: string): void {
    this.#countDropped(lost, reason);
    this.#settle(lost, true);
  }

  #countDropped(lost: readonly QueuedEvent[], reason: string): void {
    const count = (this.givenUp?.count ?? 0) + lost.filter(({ isDropped }) => !isDropped).length;
    for (const each of lost) each.isDropped = true;
    this.givenUp = { count, atMs: this.#options.wallMs(), reason };
    this.#options.onGivenUp(reason);
  }
}
