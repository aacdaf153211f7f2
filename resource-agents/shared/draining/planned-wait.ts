import type { AgentContext } from '@holdfast/agent-sdk';
import { findStopCause } from './stop-cause.ts';

const CAUSE_INTERVAL_MS = 1000;
/** The part of a timeout that no wait may use. A stop that times out gets the node fenced. */
const RESERVE_MS = 2000;

/** Waits for the sake of clients. The waits end when the cluster recovers from a failure, which they could hold up. */
export class PlannedWait {
  isRecovering = false;
  readonly #context: AgentContext;
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor(context: AgentContext) {
    this.#context = context;
  }

  /** Returns false after the limit, or shortly before the operation's timeout. */
  until(
    condition: (() => Promise<boolean>) | undefined,
    limitMs = Number.POSITIVE_INFINITY,
  ): Promise<boolean> {
    const context = this.#context;
    const isOver = async () => {
      if (this.isRecovering || (await condition?.())) return true;
      if (performance.now() < this.#askedMs + CAUSE_INTERVAL_MS) return false;
      this.isRecovering = (await findStopCause(context)) === 'recovery';
      this.#askedMs = performance.now();
      return this.isRecovering;
    };
    return context.waitUntil(isOver, Math.min(limitMs, context.remainingMs - RESERVE_MS));
  }
}
