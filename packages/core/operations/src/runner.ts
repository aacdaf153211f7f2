import type { Log } from '@holdfast/cluster-state';
import type { AgentResult, AgentRun, FenceRun } from '@holdfast/ports';

/** All that running an operation can do to the world. */
export interface AgentOutbox {
  emit(
    output:
      | { readonly kind: 'runAgent'; readonly run: AgentRun }
      | { readonly kind: 'runFence'; readonly run: FenceRun }
      | { readonly kind: 'cancelAgent' | 'cancelFence'; readonly runId: number },
  ): void;
  readonly log: Log;
}

/** A run that needs no place in the queue of a resource, because it neither starts nor stops anything. */
type UnqueuedRun = Omit<AgentRun, 'runId' | 'operation'> & {
  readonly operation: 'meta-data' | 'monitor' | 'probe-address' | 'announce';
};

type Done = (result: AgentResult, nowMs: number) => void;

/** Numbers the runs of one incarnation, and gives each agent's result to whoever awaits it. */
export class Runner {
  readonly #outbox: AgentOutbox;
  readonly #awaited = new Map<number, Done>();
  #last = 0;

  constructor(outbox: AgentOutbox) {
    this.#outbox = outbox;
  }

  /** Returns an id for a run whose owner emits it, because it may cancel or continue it. */
  next(): number {
    this.#last++;
    return this.#last;
  }

  start(run: UnqueuedRun, done?: Done): void {
    const runId = this.next();
    if (done) this.#awaited.set(runId, done);
    this.#outbox.emit({ kind: 'runAgent', run: { runId, ...run } });
  }

  /** Returns false if the run was not begun by `start`, or nobody awaits it. */
  deliver(result: AgentResult, nowMs: number): boolean {
    const done = this.#awaited.get(result.runId);
    this.#awaited.delete(result.runId);
    done?.(result, nowMs);
    return done !== undefined;
  }
}
