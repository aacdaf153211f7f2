import type { TimedPart } from '@holdfast/cluster-state';
import { type LogRecord, NEVER } from '@holdfast/ports';
import { partFailedWarning, type StatusWarning } from '@holdfast/protocol';

/** How long a part stays disabled after an exception, in milliseconds. */
const RETRY_MS = 5000;
/** A part that has not thrown for this long no longer counts as failed. Milliseconds. */
const FORGET_MS = 60_000;

/**
 * Contains the exceptions of parts on which no safety decision depends, such as the status. A part that throws is
 * disabled for a few seconds, and is reported until it works again. Any other exception in a step ends the daemon.
 */
export class ErrorBoundaries {
  readonly #self: string;
  readonly #log: (record: LogRecord) => void;
  readonly #nowMs: () => number;
  readonly #failures = new Map<string, { readonly problem: string; readonly atMs: number }>();

  constructor(self: string, log: (record: LogRecord) => void, nowMs: () => number) {
    this.#self = self;
    this.#log = log;
    this.#nowMs = nowMs;
  }

  /** Returns the result of `work`, or undefined if it throws or the part is disabled. */
  attempt<T>(part: string, work: () => T): T | undefined {
    const known = this.#failures.get(part);
    if (known && this.#nowMs() < known.atMs + RETRY_MS) return undefined;
    try {
      const result = work();
      if (known) this.#failures.delete(part);
      return result;
    } catch (error) {
      this.report(part, error);
      return undefined;
    }
  }

  /** Records an exception of a part. One that keeps recurring is logged only once. */
  report(part: string, error: unknown): void {
    const { message: problem, stack } =
      error instanceof Error ? error : { message: String(error), stack: undefined };
    const known = this.#failures.get(part);
    const atMs = this.#nowMs();
    this.#failures.set(part, { problem, atMs });
    if (known?.problem === problem && atMs < known.atMs + FORGET_MS) return;
    const message = `internal error in ${part}: ${problem}`;
    this.#log({ level: 'error', event: 'part-failed', message, fields: { part, problem, stack } });
  }

  /** Returns a component with a boundary around it. Its deadlines do not count while it is disabled. */
  around(part: string, component: TimedPart): Required<TimedPart> {
    return {
      advance: () => this.attempt(part, () => component.advance()),
      nextDeadlineMs: () => {
        const failure = this.#failures.get(part);
        if (!failure) return component.nextDeadlineMs?.() ?? NEVER;
        // The owner may have reasons of its own not to advance the component, so an overdue retry needs no tick.
        return failure.atMs + RETRY_MS > this.#nowMs() ? failure.atMs + RETRY_MS : NEVER;
      },
    };
  }

  warnings(): StatusWarning[] {
    return [...this.#failures]
      .filter(([, { atMs }]) => this.#nowMs() < atMs + FORGET_MS)
      .map(([part, { problem }]) => partFailedWarning(this.#self, part, problem));
  }
}
