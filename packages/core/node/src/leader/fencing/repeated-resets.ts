import type { NodeContext } from '../../node-context.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';

/** A node, or its network, counts as flapping after this many resets within `RECENT_MS`. */
const FLAPPING_RESETS = 15;
const RECENT_MS = 600_000;

/**
 * Delays the admission of a flapping node. If its link failed every few seconds, it would be reset and its services
 * moved away and back each time. While it is not admitted it owns nothing, so it need not be fenced.
 */
export class RepeatedResets {
  readonly #context: NodeContext;
  readonly #fencing: FenceCoordinator;
  /** Flapping nodes that await admission, with the time since which each is reachable (undefined if it is not). */
  readonly #waiting = new Map<string, number | undefined>();

  constructor(context: NodeContext, fencing: FenceCoordinator) {
    this.#context = context;
    this.#fencing = fencing;
  }

  /** Records whether a node that requests admission is reachable. Returns true if it must keep waiting. */
  mustWait(name: string, isAlive: boolean): boolean {
    const { nowMs, timing } = this.#context;
    if (!this.isFlapping(name)) return false;
    const sinceMs = isAlive ? (this.#waiting.get(name) ?? nowMs) : undefined;
    this.#waiting.set(name, sinceMs);
    if (sinceMs === undefined || nowMs - sinceMs < timing.flappingStableMs) return true;
    this.#waiting.delete(name);
    return false;
  }

  /** Returns true if the node was reset many times recently and has not been stable for long enough since. */
  isFlapping(name: string): boolean {
    if (this.#waiting.has(name)) return true;
    const { wallMs } = this.#context;
    // The history also lists unfencing, which resets nothing.
    const recent = this.#fencing.history.filter(
      ({ target, action, state, atMs }) =>
        target === name && action !== 'on' && state === 'done' && Math.abs(wallMs - atMs) < RECENT_MS,
    );
    return recent.length >= FLAPPING_RESETS;
  }
}
