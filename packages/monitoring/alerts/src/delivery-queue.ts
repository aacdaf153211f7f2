import type { AlertEvent } from './alert-event.ts';
import type { Refusal, RefusedAddresses } from './program/message.ts';

/** The pauses after consecutive failures. The last repeats, and leaves half a minute to work off the queue. */
const BACKOFF_MS = [2_000, 10_000, 30_000] as const;
/** The longest pause that a recipient can ask for with `Retry-After`. */
const MAX_RETRY_AFTER_MS = 50_000;
/** Interval between attempts with a message that was refused as invalid. PagerDuty also refuses a wrong key so. */
const REFUSED_RETRY_MS = 5 * 60_000;
const EVENT_LIFETIME_MS = 45 * 60_000;
/** As long as Alertmanager keeps an alert open. */
const INCIDENT_LIFETIME_MS = 30 * 24 * 3_600_000;
/** A failure that takes longer is a timeout, and only every tenth of those is followed by a probe. */
const SLOW_FAILURE_MS = 5_000;
const SLOW_FAILURES_PER_PROBE = 10;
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
  readonly queuedMs: number;
  attempts: number;
  dueMs: number;
  /** Whether the recipient has refused it as invalid, alone or in a batch. It is then sent alone. */
  isRefused?: boolean;
  /** The addresses that a mail server has deferred. Retries go only to them, so the others get no duplicate. */
  addresses?: readonly string[];
  /** Whether the event has been counted as dropped. It may still be retried for other addresses. */
  isDropped?: boolean;
}

export interface DeliveryAttempt {
  /** The addresses of a mail that still lack the events; undefined for all. */
  readonly addresses: readonly string[] | undefined;
  /** Called before the attempt fails, if the recipient has said what it refuses or when to try again. */
  readonly onRefused: (refusal: Refusal) => void;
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
  /** Called when `DeliveryQueue.error` is set, and when it has ended. */
  readonly onError: () => void;
  readonly onGivenUp: (reason: string) => void;
  readonly wallMs: () => number;
}

/**
 * The queue of events for one recipient, with one delivery in flight at a time. A failure pauses the whole queue, which
 * keeps the order. The fault may also lie with the first event, so after repeated failures later events are tried as
 * probes. If one is accepted, the rest overtake the first.
 */
export class DeliveryQueue {
  readonly #options: DeliveryQueueOptions;
  #waiting: QueuedEvent[] = [];
  #busy = false;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;
  #notBeforeMs = 0;
  #pausedUntilMs = 0;
  #isProbing = false;
  /** Number of consecutive failed attempts. */
  #failures = 0;
  #problem: string | undefined;
  givenUp: GivenUp | undefined;

  constructor(options: DeliveryQueueOptions) {
    this.#options = options;
  }

  /** The last error, from when enough attempts have failed until the queue is empty. */
  get error(): string | undefined {
    return this.#waiting.length > 0 ? this.#problem : undefined;
  }

  push(event: AlertEvent): void {
    if (this.#waiting.length >= MAX_WAITING) {
      const oldest = this.#waiting.shift();
      if (oldest) this.#giveUp([oldest], this.#problem ?? 'the delivery queue is full');
    }
    const nowMs = performance.now();
    // The end of an incident is queued only once its beginning has been delivered.
    const later = event.incident ? this.#waiting.findIndex((each) => each.event.atMs > event.atMs) : -1;
    const queued = { event, queuedMs: nowMs, attempts: 0, dueMs: 0 };
    this.#waiting.splice(later < 0 ? this.#waiting.length : later, 0, queued);
    this.#pausedUntilMs = Math.min(this.#pausedUntilMs, nowMs + BACKOFF_MS[0]);
    this.#next();
  }

  /** Retries all failed events at once, for use when the cause may have been fixed. */
  retryNow(): void {
    for (const each of this.#waiting) each.dueMs = 0;
    this.#failures = 0;
    this.#pausedUntilMs = 0;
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
    this.#next();
  }

  #next(): void {
    if (this.#busy || this.#stopped) return;
    clearTimeout(this.#timer);
    if (this.#waiting.length === 0) {
      this.#reset();
      return;
    }
    const nowMs = performance.now();
    const firstDueMs = Math.min(...this.#waiting.map(({ dueMs }) => dueMs));
    const soonestMs = Math.max(this.#notBeforeMs, this.#pausedUntilMs, firstDueMs);
    if (soonestMs <= nowMs) {
      this.#busy = true;
      void this.#deliver(this.#batchOf(this.#waiting.filter(({ dueMs }) => dueMs <= nowMs)));
    } else {
      this.#timer = setTimeout(() => this.#next(), soonestMs - nowMs);
    }
  }

  #reset(): void {
    const hadError = this.#problem !== undefined;
    this.#problem = undefined;
    this.#failures = 0;
    this.#pausedUntilMs = 0;
    this.#isProbing = false;
    if (hadError) this.#options.onError();
  }

  #batchOf(due: QueuedEvent[]): QueuedEvent[] {
    if (this.#isProbing) due.sort((one, other) => one.attempts - other.attempts);
    // Events that no address has received go first, so that a deferred address does not delay the others.
    const addresses = due.some((each) => each.addresses === undefined) ? undefined : due[0]?.addresses;
    const batch = due.filter((each) => each.addresses?.join() === addresses?.join());
    return batch.slice(0, batch[0]?.isRefused ? 1 : this.#options.batchSize);
  }

  async #deliver(due: readonly QueuedEvent[]): Promise<void> {
    const startMs = performance.now();
    let refusal: Refusal = {};
    const events = due.map(({ event }) => event);
    const onRefused = (given: Refusal) => {
      refusal = given;
    };
    let problem: string | undefined;
    try {
      problem = await this.#options.deliver(events, { addresses: due[0]?.addresses, onRefused });
    } catch (error) {
      problem = `internal error: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (this.#stopped) return;
    try {
      if (problem === undefined) this.#accept(due);
      else this.#fail(due, problem, refusal, startMs);
      // Lets the follow-up of a settled message take its place in the queue.
      await Promise.resolve();
    } finally {
      this.#busy = false;
    }
    this.#next();
  }

  #accept(due: readonly QueuedEvent[]): void {
    // The recipient may have recovered just before the probe.
    if (this.#isProbing) for (const each of this.#waiting) if (!each.isRefused) each.dueMs = 0;
    this.#failures = 0;
    this.#isProbing = false;
    this.#notBeforeMs = performance.now() + (this.#options.minIntervalMs ?? 0);
    for (const { event, isDropped } of due) if (!isDropped) this.#options.onDelivered(event);
    this.#settle(due);
  }

  #fail(due: readonly QueuedEvent[], problem: string, refusal: Refusal, startMs: number): void {
    const { deferred, rejected = [], isInvalid = false } = refusal;
    for (const each of due) {
      each.attempts += 1;
      each.dueMs = startMs + backoffMs(each.attempts);
      each.isRefused ||= isInvalid;
    }
    if (deferred) this.#retryDeferred(due, { deferred, rejected }, problem);
    // The events of a refused batch are tried one by one, to find the invalid one.
    else if (isInvalid) for (const each of due) each.dueMs = due.length > 1 ? 0 : startMs + REFUSED_RETRY_MS;
    else this.#pause(due, startMs, refusal);
    const isRefusedAlone = isInvalid && due.length === 1;
    const expired = this.#waiting.filter(
      (each) => performance.now() - each.queuedMs >= lifetimeMs(each, isRefusedAlone && each === due[0]),
    );
    if (expired.length > 0) this.#giveUp(expired, problem);
    const attempts = Math.max(this.#failures, due[0]?.attempts ?? 0);
    if (attempts < FAILURE_THRESHOLD && !isRefusedAlone && this.#problem === undefined) return;
    this.#problem = problem;
    this.#options.onError();
  }

  /** Pauses the queue after a failure that may concern any event, unless a probe is due. */
  #pause(failed: readonly QueuedEvent[], startMs: number, refusal: Refusal): void {
    const { retryAfterMs, isUnavailable } = refusal;
    const nowMs = performance.now();
    this.#failures += 1;
    const attempts = failed[0]?.attempts ?? 0;
    const others = this.#waiting.filter((each) => each.dueMs <= nowMs && !failed.includes(each));
    const isProbeDue =
      nowMs - startMs < SLOW_FAILURE_MS
        ? this.#isProbing
          ? others.some((each) => each.attempts === 0)
          : attempts >= FAILURE_THRESHOLD
        : attempts % SLOW_FAILURES_PER_PROBE === 0;
    this.#isProbing = isProbeDue && others.length > 0 && !isUnavailable && retryAfterMs === undefined;
    if (this.#isProbing) return;
    this.#pausedUntilMs = startMs + backoffMs(this.#failures);
    this.#notBeforeMs = nowMs + Math.min(retryAfterMs ?? 0, MAX_RETRY_AFTER_MS);
    for (const each of this.#waiting) if (!each.isRefused || failed.includes(each)) each.dueMs = 0;
  }

  /** Drops the events for the addresses that were rejected, and retries them for those that were deferred. */
  #retryDeferred(due: readonly QueuedEvent[], refused: RefusedAddresses, problem: string): void {
    if (refused.rejected.length > 0) this.#countDropped(due, problem);
    for (const each of due) each.addresses = refused.deferred;
    if (refused.deferred.length === 0) this.#settle(due);
    this.#notBeforeMs = performance.now() + (this.#options.minIntervalMs ?? 0);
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

function backoffMs(failures: number): number {
  return BACKOFF_MS[failures - 1] ?? BACKOFF_MS[2];
}

/** Returns how long an event is retried. Without its "resolved", an alert would stay open at the receiver. */
function lifetimeMs({ event: { incident, phase }, addresses }: QueuedEvent, isRefused: boolean): number {
  if (addresses !== undefined) return EVENT_LIFETIME_MS;
  if (!isRefused) return incident ? INCIDENT_LIFETIME_MS : EVENT_LIFETIME_MS;
  return phase === 'resolved' ? INCIDENT_LIFETIME_MS : phase === 'opened' ? EVENT_LIFETIME_MS : 0;
}
