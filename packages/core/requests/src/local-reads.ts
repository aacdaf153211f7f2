import { refusal, storesNothing } from '@holdfast/cluster-state';
import { StreamableConfiguration } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiResponse } from '@holdfast/protocol';

interface WaitingRead {
  readonly requestId: number;
  readonly index: number;
  readonly deadlineMs: number;
}

/**
 * Serves linearizable configuration reads (S4) from local state, once this node has applied the log up to the leader's
 * read index. The configuration itself is therefore never sent between nodes for a read.
 */
export class LocalReads {
  readonly #context: NodeContext;
  #waiting: WaitingRead[] = [];

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Queues a read until the index in the leader's `response` is applied here, or fails it if there is none. */
  confirmed(requestId: number, response: ApiResponse, deadlineMs: number): void {
    const index = response.ok ? (response.value as { readonly index?: unknown } | null)?.index : undefined;
    if (Number.isSafeInteger(index)) this.#waiting.push({ requestId, index: index as number, deadlineMs });
    else this.#respond(requestId, response.ok ? refusal('NO_LEADER') : response);
  }

  advance(): void {
    if (this.#waiting.length === 0) return;
    const { nowMs, replica, timing, options } = this.#context;
    const isStalled = storesNothing(this.#context, options.name);
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const read of waiting) {
      if (replica.appliedIndex >= read.index) {
        const value = new StreamableConfiguration(replica.state.configuration);
        this.#respond(read.requestId, { ok: true, value });
      } else if (isStalled) {
        const problem = `the disk of ${options.name} accepts no writes, so its configuration is out of date; use another node`;
        this.#respond(read.requestId, refusal('STORE_WRITE_FAILED', { problem }));
      } else if (nowMs >= read.deadlineMs) {
        const problem = 'this node is behind on the replicated log; try another node';
        const details = { operation: 'the read', timeoutMs: timing.requestMs, problem };
        this.#respond(read.requestId, refusal('TIMEOUT', details));
      } else this.#waiting.push(read);
    }
  }

  get size(): number {
    return this.#waiting.length;
  }

  nextDeadlineMs(): number {
    return Math.min(...this.#waiting.map(({ deadlineMs }) => deadlineMs));
  }

  #respond(requestId: number, response: ApiResponse): void {
    this.#context.outbox.emit({ kind: 'answer', requestId, response });
  }
}
