import { isLimited, type ReportRegistry } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../../node-context.ts';
import { WAITS } from '../../waits.ts';

type Context = Uses<'timing' | 'waits' | 'replica' | 'nowMs'>;

/** Tracks the admitted nodes that have not yet reported to this leader. Transitions wait for their reports. */
export class AwaitedReports {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  /** Per node incarnation, when the wait started. */
  readonly #sinceMs = new Map<string, number>();

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Returns true if every admitted node has reported, unless it is cut off, or owns nothing and has timed out. */
  areComplete(cutOff: readonly string[]): boolean {
    const { replica, nowMs, timing, waits } = this.#context;
    const { state, facts } = replica;
    const { members } = state;
    // A leader that is not admitted itself, or counts as lost, must not schedule as if it were another node.
    if (members.get(replica.consensus.self)?.status !== 'admitted') return false;
    const before = new Map(this.#sinceMs);
    this.#sinceMs.clear();
    let areComplete = true;
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted' || this.#reports.current(name, incarnation) || cutOff.includes(name))
        continue;
      const key = `${name}#${incarnation}`;
      const sinceMs = before.get(key) ?? nowMs;
      this.#sinceMs.set(key, sinceMs);
      // Only the report of its owner can show whether a limited instance still runs.
      const isOwner = [...state.ownershipRecords.heldAt(name)].some((each) => isLimited(state, facts, each));
      if (waits.lasts(WAITS.report, name, isOwner ? NEVER : sinceMs + timing.reportWaitMs))
        areComplete = false;
    }
    return areComplete;
  }
}
