import type { NodeContext } from '../../node-context.ts';

/**
 * Tracks lost nodes that are reachable again. An unreachable fence device often comes back together with the links, and
 * would then reset a healthy node that is about to be admitted.
 */
export class ReturningMembers {
  readonly #context: NodeContext;
  readonly #sinceMs = new Map<string, number>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Returns true while a lost node is reachable again and still within its grace period for admission. */
  isReturning(name: string): boolean {
    const { replica, membership, nowMs, timing } = this.#context;
    const receivedMs = membership.peer(name)?.lastHeardMs;
    const isLost = replica.state.members.get(name)?.status === 'lost';
    if (!isLost || receivedMs === undefined || nowMs - receivedMs >= timing.detectionMs) {
      this.#sinceMs.delete(name);
      return false;
    }
    const sinceMs = this.#sinceMs.get(name) ?? nowMs;
    this.#sinceMs.set(name, sinceMs);
    return nowMs < sinceMs + timing.returningGraceMs;
  }
}
