import type { ActionGraph, GraphAction } from '@holdfast/model';
import { executingNode } from './throttle.ts';

/** Operations that only change a node's records, and so have no agent call to delay. */
const BOOKKEEPING: ReadonlySet<string> = new Set(['cancel', 'delete', 'lrm_delete', 'clear_failcount']);

/** Returns an action's `start-delay` in milliseconds, which the policy engine also derives from `interval-origin`. */
export function startDelayMs({ attributes }: GraphAction): number {
  const delayMs = Number(attributes.CRM_meta_start_delay ?? 0);
  return delayMs > 0 ? delayMs : 0;
}

/**
 * Tracks the `start-delay` of one-time actions across transitions. The leader waits before it sends such an action, so
 * that an abort cancels it, and ownership and authority are checked when it really begins. Recurring operations wait on
 * their nodes instead.
 */
export class ActionDelays {
  readonly #dueMs = new Map<string, number>();
  /** Whether only starts and promotions wait, because a deadline depends on the stops. */
  isUrgent = false;

  /** Forgets the waits of the actions that a complete new transition no longer has. */
  retain({ synapses }: ActionGraph): void {
    if (this.#dueMs.size === 0) return;
    const planned = new Set(synapses.map(({ action }) => keyOf(action)));
    for (const key of this.#dueMs.keys()) if (!planned.has(key)) this.#dueMs.delete(key);
  }

  /**
   * Returns when an action whose predecessors have finished may begin. It continues a wait that an abort interrupted,
   * or frequent aborts would postpone it for ever.
   *
   * @param isAfterChange a predecessor has started or stopped something, so that an earlier wait does not count
   */
  dueMs(action: GraphAction, nowMs: number, isAfterChange: boolean): number {
    const { kind, operation, attributes } = action;
    const delayMs = startDelayMs(action);
    if (delayMs === 0 || kind !== 'resource' || BOOKKEEPING.has(operation)) return nowMs;
    if (Number(attributes.CRM_meta_interval ?? 0) > 0) return nowMs;
    if (this.isUrgent && operation !== 'start' && operation !== 'promote') return nowMs;
    const earlierMs = isAfterChange ? undefined : this.#dueMs.get(keyOf(action));
    const dueMs = Math.min(earlierMs ?? Number.POSITIVE_INFINITY, nowMs + delayMs);
    this.#dueMs.set(keyOf(action), dueMs);
    return dueMs;
  }

  /** Ends the wait of an action that has run, so that a repetition waits again. */
  finished(action: GraphAction): void {
    if (this.#dueMs.size > 0) this.#dueMs.delete(keyOf(action));
  }
}

function keyOf(action: GraphAction): string {
  return `${action.operationKey} ${executingNode(action)}`;
}
