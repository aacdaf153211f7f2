import type { MemberReport } from '@holdfast/protocol';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'outbox' | 'replica' | 'nowMs'>;

/** An order is not sent again if it is lost, and a node of 0.13.0 gives no receipt. Milliseconds. */
const RECEIPT_MS = 5000;

/**
 * Tracks the requests that are not in the log, such as a cleanup. No transition can take one into account until its
 * nodes have reported the effect.
 */
export class OrderReceipts {
  readonly #context: Context;
  readonly #awaited = new Map<string, { readonly receipt: number; readonly untilMs: number }>();
  #newest = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Asks a node, or all nodes, to confirm the orders that have just been sent. */
  request(node: string | undefined): void {
    const { outbox, replica, nowMs } = this.#context;
    const receipt = ++this.#newest;
    for (const { name, status } of replica.state.members.values()) {
      if (status !== 'admitted' || (node !== undefined && node !== name)) continue;
      // No command is older than transition 0, so this barrier rejects none.
      outbox.send(name, { kind: 'barrier', term: replica.consensus.term, transition: 0, receipt });
      this.#awaited.set(name, { receipt, untilMs: nowMs + RECEIPT_MS });
    }
  }

  reported(from: string, { receipt = 0 }: MemberReport): void {
    if (receipt >= (this.#awaited.get(from)?.receipt ?? 0)) this.#awaited.delete(from);
  }

  get isAwaited(): boolean {
    return this.#awaited.values().some(({ untilMs }) => untilMs > this.#context.nowMs);
  }
}
