import type { NodeContext } from '../../node-context.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';

/** So many resets of one machine in that time are no accident: its network comes and goes, or the machine does. */
const MANY = 15;
const RECENT_MS = 600_000;
/** Then it has to be heard without a break for so long before it is let in again. Milliseconds. */
const WELL_MS = 45_000;

/**
 * A machine whose link fails every few seconds would be reset as often, and its services moved there and back each
 * time. While it is not let in it holds nothing, and so there is no reason to reset it.
 */
export class RepeatedResets {
  readonly #context: NodeContext;
  readonly #fencing: FenceCoordinator;
  /** Machines that wait, and since when they have been heard; undefined: they are not. */
  readonly #waiting = new Map<string, number | undefined>();

  constructor(context: NodeContext, fencing: FenceCoordinator) {
    this.#context = context;
    this.#fencing = fencing;
  }

  /** Takes in whether a machine that wants to be let in is heard. Returns whether it has to wait. */
  mustWait(name: string, isAlive: boolean): boolean {
    const { nowMs } = this.#context;
    if (!this.isOften(name)) return false;
    const sinceMs = isAlive ? (this.#waiting.get(name) ?? nowMs) : undefined;
    this.#waiting.set(name, sinceMs);
    if (sinceMs === undefined || nowMs - sinceMs < WELL_MS) return true;
    this.#waiting.delete(name);
    return false;
  }

  /** True if this machine was reset many times of late, and has not been heard for long enough since. */
  isOften(name: string): boolean {
    if (this.#waiting.has(name)) return true;
    const { wallMs } = this.#context;
    const recent = this.#fencing.history.filter(
      ({ target, state, atMs }) => target === name && state === 'done' && Math.abs(wallMs - atMs) < RECENT_MS,
    );
    return recent.length >= MANY;
  }
}
