/** More events than this at one instant indicate a livelock, such as a timer that is always overdue. */
const MAX_AT_ONCE = 100_000;

interface QueuedEvent {
  atMs: number;
  sequence: number;
  run: (subject: unknown) => void;
  subject: unknown;
}

/** The virtual clock: a binary heap of events, ordered by time and then by insertion. */
export class EventQueue {
  /** Virtual milliseconds since the start of the simulation. */
  nowMs = 0;
  executed = 0;
  readonly #heap: QueuedEvent[] = [];
  #sequence = 0;
  #atOnce = 0;
  readonly #onLivelock: () => void;

  /** @param onLivelock called when events keep running without virtual time advancing */
  constructor(onLivelock: () => void = () => undefined) {
    this.#onLivelock = onLivelock;
  }

  /** Schedules `run(subject)` at a virtual time, or now if that has passed. `subject` avoids allocating a closure. */
  at(atMs: number, run: (subject: unknown) => void, subject?: unknown): void {
    const event = { atMs: Math.max(atMs, this.nowMs), sequence: this.#sequence++, run, subject };
    const heap = this.#heap;
    let index = heap.length;
    heap.push(event);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const other = heap[parent] as QueuedEvent;
      if (!before(event, other)) break;
      heap[index] = other;
      index = parent;
    }
    heap[index] = event;
  }

  after(delayMs: number, run: (subject: unknown) => void, subject?: unknown): void {
    this.at(this.nowMs + delayMs, run, subject);
  }

  /** Executes events up to and including `untilMs`, then sets the clock to it. Stops early when `halt` is true. */
  runUntil(untilMs: number, halt: () => boolean): void {
    while (this.#runNext(untilMs, halt)) {}
    if (!halt() && this.nowMs < untilMs) this.nowMs = untilMs;
  }

  /**
   * Runs one event. It is a separate method that also calls `halt`, because V8 would keep deoptimizing a long loop that
   * is entered with a different `halt` each time.
   */
  #runNext(untilMs: number, halt: () => boolean): boolean {
    if (halt()) return false;
    const next = this.#heap[0];
    if (!next || next.atMs > untilMs) return false;
    this.#removeFirst();
    this.#atOnce = next.atMs === this.nowMs ? this.#atOnce + 1 : 0;
    if (this.#atOnce === MAX_AT_ONCE) this.#onLivelock();
    this.nowMs = next.atMs;
    this.executed++;
    next.run(next.subject);
    return true;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as QueuedEvent;
    const size = heap.length;
    if (size === 0) return;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= size) break;
      if (child + 1 < size && before(heap[child + 1] as QueuedEvent, heap[child] as QueuedEvent)) child++;
      if (!before(heap[child] as QueuedEvent, last)) break;
      heap[index] = heap[child] as QueuedEvent;
      index = child;
    }
    heap[index] = last;
  }
}

function before(a: QueuedEvent, b: QueuedEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);
}
