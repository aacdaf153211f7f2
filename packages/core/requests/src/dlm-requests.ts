import { refusal } from '@holdfast/cluster-state';
import type { NodeContext } from '@holdfast/node';
import type { ApiResponse, DlmRequest, DlmView } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** How long a `dlmView` request waits for a change. */
const VIEW_TIMEOUT_MS = 30_000;
/** A node has one controller. The requests of those that have exited remain until their timeout. */
const MAX_WAITING = 16;

/** Returns the log command for a controller's batch, or an error response. */
export function dlmCommand({
  batch,
  from,
}: Extract<DlmRequest, { kind: 'dlm' }>): ReplicatedCommand | ApiResponse {
  if (!from) return refusal('REQUEST_INVALID', { problem: 'a DLM request must come from a cluster node' });
  return { kind: 'dlm', ...from, batch };
}

/** Serves `dlmView` requests from this node's own state. A controller tolerates a stale view, so no leader is needed. */
export class DlmViews {
  readonly #context: NodeContext;
  #waiting: { readonly requestId: number; readonly after: number; readonly deadlineMs: number }[] = [];

  constructor(context: NodeContext) {
    this.#context = context;
  }

  accept(requestId: number, after = -1): void {
    const { nowMs, outbox } = this.#context;
    if (this.#waiting.length < MAX_WAITING)
      this.#waiting.push({ requestId, after, deadlineMs: nowMs + VIEW_TIMEOUT_MS });
    else
      outbox.emit({
        kind: 'answer',
        requestId,
        response: refusal('TOO_MANY_REQUESTS', { limit: MAX_WAITING }),
      });
  }

  advance(): void {
    if (this.#waiting.length === 0) return;
    const { nowMs, options, outbox, replica } = this.#context;
    const version = replica.state.dlm.versionFor(options.name);
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const each of waiting) {
      if (version <= each.after && nowMs < each.deadlineMs) this.#waiting.push(each);
      else outbox.emit({ kind: 'answer', requestId: each.requestId, response: this.#view() });
    }
  }

  nextDeadlineMs(): number {
    return this.#waiting[0]?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }

  #view(): ApiResponse {
    const { name, clusterName } = this.#context.options;
    const { members, dlm } = this.#context.replica.state;
    const link = members.get(name)?.addresses[0];
    if (link === undefined) return refusal('NO_LEADER');
    return { ok: true, value: { ...dlm.stateFor(name), clusterName, link } satisfies DlmView };
  }
}
