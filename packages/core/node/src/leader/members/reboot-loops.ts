import type { MemberRecord } from '@holdfast/cluster-state';
import type { NodeContext } from '../../node-context.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';

/** After this many early losses in a row, a node counts as being in a reboot loop even without a sign of overload. */
const MAX_EARLY_LOSSES = 6;

/** A node's latest loss, if that came soon after its admission. */
interface EarlyLoss {
  /** Number of early losses in a row, including this one. */
  readonly count: number;
  readonly incarnation: number;
  readonly declaredAtMs: number;
  /** Whether a message from that incarnation arrived afterwards, so that it had only stalled. */
  wasRunning: boolean;
}

/**
 * Recognizes a node that is reset over and over because each boot overloads it. Losing a node twice in quick succession
 * does not show that: its power may have failed twice, and its resources must then be recovered at once.
 */
export class RebootLoops {
  readonly #context: NodeContext;
  readonly #current: ActiveTransitions;
  readonly #losses = new Map<string, EarlyLoss>();

  constructor(context: NodeContext, current: ActiveTransitions) {
    this.#context = context;
    this.#current = current;
  }

  /** Returns true if the node was admitted only a short time ago. */
  isSettling({ sinceMs }: MemberRecord): boolean {
    const { wallMs, timing } = this.#context;
    return sinceMs !== undefined && Math.abs(wallMs - sinceMs) < timing.settlingMs;
  }

  /** Returns true if fencing this node, which has just fallen silent, would probably continue a reboot loop. */
  isLooping(record: MemberRecord): boolean {
    const { name } = record;
    const previous = this.#losses.get(name);
    if (previous === undefined || !this.isSettling(record)) return false;
    if (previous.wasRunning || previous.count >= MAX_EARLY_LOSSES) return true;
    return this.#context.membership.peer(name)?.health === 'late' || this.#current.isBusy(name);
  }

  /** Records that a node was declared lost. `isEarly`: whether it was still settling when it fell silent. */
  declared(name: string, isEarly: boolean): void {
    const { replica, nowMs } = this.#context;
    const incarnation = replica.state.members.get(name)?.incarnation;
    if (!isEarly || incarnation === undefined) {
      this.#losses.delete(name);
      return;
    }
    const count = (this.#losses.get(name)?.count ?? 0) + 1;
    this.#losses.set(name, { count, incarnation, declaredAtMs: nowMs, wasRunning: false });
  }

  /** Checks whether a lost incarnation has sent anything since. Membership forgets that when the node restarts. */
  observe(name: string): void {
    const loss = this.#losses.get(name);
    if (loss === undefined) return;
    const peer = this.#context.membership.peer(name);
    if (peer === undefined || peer.incarnation !== loss.incarnation) return;
    if ((peer.lastHeardMs ?? Number.NEGATIVE_INFINITY) > loss.declaredAtMs) loss.wasRunning = true;
  }
}
