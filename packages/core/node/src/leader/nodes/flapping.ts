import type { NodeRecord } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { FenceReport } from '@holdfast/protocol';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'timing' | 'replica' | 'membership' | 'nowMs' | 'wallMs'>;

/** The numbers of failures from which a node counts as flapping. */
const LIMITS = {
  /** Losses in a row, each soon after an admission, that are a reboot loop even without a sign of overload. */
  earlyLosses: 6,
  /** Resets in a row after which an admission waits. */
  resets: 15,
};
/** Resets count as a row while each follows the last within this time, which covers the boot of a large server. */
const ROW_MS = 900_000;

/** The recent failures of one node. */
interface Failures {
  /** The number of losses in a row that came soon after an admission. */
  earlyLosses: number;
  /** The latest of those. `wasRunning`: a message of that incarnation arrived afterwards, so it had only stalled. */
  last?: { readonly incarnation: number; readonly atMs: number; wasRunning: boolean };
  /** Set while its admission is delayed: since when it has been reachable, or Infinity if it is not. */
  reachableSinceMs?: number | undefined;
}

interface Sources {
  /** Returns true while a command to the node is unfinished. */
  isBusy(name: string): boolean;
  /** The newest entry comes first. */
  readonly history: readonly FenceReport[];
}

/**
 * Keeps the leader from resetting a node over and over. A node that each boot overloads gets a grace period. One that
 * is reset all the same is admitted only once it has been stable; until then it owns nothing, and needs no fencing.
 */
export class Flapping {
  readonly #context: Context;
  readonly #sources: Sources;
  readonly #failures = new Map<string, Failures>();

  constructor(context: Context, sources: Sources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Returns true if the node was admitted only a short time ago. */
  isSettling({ sinceMs }: NodeRecord): boolean {
    const { wallMs, timing } = this.#context;
    return sinceMs !== undefined && Math.abs(wallMs - sinceMs) < timing.settlingMs;
  }

  /**
   * Returns true if fencing this node, which has just fallen silent, would probably continue a reboot loop. Two losses
   * in quick succession do not show that: its power may have failed twice, and its resources must be recovered at once.
   */
  isLooping(record: NodeRecord): boolean {
    const { name } = record;
    const { earlyLosses, last } = this.#of(name);
    if (earlyLosses === 0 || !this.isSettling(record)) return false;
    if (last?.wasRunning || earlyLosses >= LIMITS.earlyLosses) return true;
    return this.#context.membership.peer(name)?.health === 'late' || this.#sources.isBusy(name);
  }

  /** Records that a node was declared lost. `isEarly`: whether it was still settling when it fell silent. */
  declared(name: string, isEarly: boolean): void {
    const { replica, nowMs } = this.#context;
    const failures = this.#of(name);
    failures.earlyLosses = isEarly ? failures.earlyLosses + 1 : 0;
    failures.last = {
      incarnation: replica.state.members.get(name)?.incarnation ?? 0,
      atMs: nowMs,
      wasRunning: false,
    };
  }

  /** Checks whether a lost incarnation has sent anything since. Membership forgets that when the node restarts. */
  observeAbsent(name: string): void {
    const { last } = this.#of(name);
    const peer = last && this.#context.membership.peer(name);
    if (last && peer?.incarnation === last.incarnation && (peer.lastHeardMs ?? -NEVER) > last.atMs)
      last.wasRunning = true;
  }

  /** Records whether a node that requests admission is reachable. Returns from when it may be admitted. */
  admissionAtMs(name: string, isAlive: boolean): number {
    const { nowMs, timing } = this.#context;
    if (!this.isFlapping(name)) return nowMs;
    const failures = this.#of(name);
    const sinceMs = isAlive ? Math.min(failures.reachableSinceMs ?? NEVER, nowMs) : NEVER;
    const atMs = sinceMs + timing.flappingStableMs;
    failures.reachableSinceMs = nowMs < atMs ? sinceMs : undefined;
    return atMs;
  }

  /** Returns true if the node was reset many times recently and has not been stable for long enough since. */
  isFlapping(name: string): boolean {
    let [resets, laterMs] = [0, this.#context.wallMs];
    for (const { target, action, state, atMs } of this.#sources.history) {
      // The history also lists unfencing, which resets nothing.
      if (target !== name || action === 'on' || state !== 'done') continue;
      if (Math.abs(laterMs - atMs) >= ROW_MS) break;
      [resets, laterMs] = [resets + 1, atMs];
    }
    return this.#of(name).reachableSinceMs !== undefined || resets >= LIMITS.resets;
  }

  #of(name: string): Failures {
    const failures = this.#failures.get(name) ?? { earlyLosses: 0 };
    this.#failures.set(name, failures);
    return failures;
  }
}
