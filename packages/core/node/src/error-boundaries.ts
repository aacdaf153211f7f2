import type { TimedPart } from '@holdfast/cluster-state';
import type { LogRecord } from '@holdfast/ports';
import { partFailedWarning, type StatusWarning } from '@holdfast/protocol';
import type { Timers } from './timers.ts';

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
    if (this.#nowMs() < this.retryAtMs(part)) return undefined;
    try {
      const result = work();
      this.#failures.delete(part);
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

  /** Returns when a part that has thrown is enabled again. */
  retryAtMs(part: string): number {
    return (this.#failures.get(part)?.atMs ?? Number.NEGATIVE_INFINITY) + RETRY_MS;
  }

  warnings(): StatusWarning[] {
    return [...this.#failures]
      .filter(([, { atMs }]) => this.#nowMs() < atMs + FORGET_MS)
      .map(([part, { problem }]) => partFailedWarning(this.#self, part, problem));
  }
}

/** Returns a role with a boundary around it. */
export function guarded(
  { boundaries, timers }: { readonly boundaries: ErrorBoundaries; readonly timers: Timers },
  name: string,
  role: TimedPart,
): TimedPart {
  return {
    advance: () => {
      boundaries.attempt(name, () => role.advance());
      timers.hasPassed('retry of a failed part', boundaries.retryAtMs(name));
    },
  };
}
