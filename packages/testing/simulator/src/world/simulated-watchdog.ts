import type { EventQueue } from './event-queue.ts';

/** Resets a host whose watchdog has expired. */
export type Reset = () => void;

/** A host's watchdog. Once armed, it resets the machine unless it is petted, even if the daemon is dead. */
export class SimulatedWatchdog {
  #timeoutMs = 0;
  #round = 0;
  readonly #queue: EventQueue;
  readonly #reset: Reset;

  constructor(queue: EventQueue, reset: Reset) {
    this.#queue = queue;
    this.#reset = reset;
  }

  arm(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
    this.pet();
  }

  pet(): void {
    const round = ++this.#round;
    if (this.#timeoutMs === 0) return;
    this.#queue.after(this.#timeoutMs, () => {
      if (this.#round === round) this.#reset();
    });
  }

  /** Stops the timer, when the watchdog is disarmed or the machine is powered off. */
  disarm(): void {
    this.#timeoutMs = 0;
    this.#round++;
  }
}
