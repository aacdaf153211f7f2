import type { NodeContext } from '../../node-context.ts';

/** So long a lost member that is heard again has time to be admitted, in detection times. */
const PATIENCE = 10;

/**
 * Lost members that are heard again. Power control that was out of reach often comes back together with the links, and
 * would then reset a healthy machine that is about to be let in.
 */
export class ReturningMembers {
  readonly #context: NodeContext;
  /** Time since which each is heard again. */
  readonly #sinceMs = new Map<string, number>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** True while a member that counts as lost is heard again, and not yet for so long that this leads to nothing. */
  isReturning(name: string): boolean {
    const { replica, membership, nowMs, timing } = this.#context;
    const heardMs = membership.peer(name)?.lastHeardMs;
    const isLost = replica.state.members.get(name)?.status === 'lost';
    if (!isLost || heardMs === undefined || nowMs - heardMs >= timing.detectionMs) {
      this.#sinceMs.delete(name);
      return false;
    }
    const sinceMs = this.#sinceMs.get(name) ?? nowMs;
    this.#sinceMs.set(name, sinceMs);
    return nowMs < sinceMs + PATIENCE * timing.detectionMs;
  }
}
