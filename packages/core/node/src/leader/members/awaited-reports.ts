import { isLimited, type ReportRegistry } from '@holdfast/cluster-state';
import type { NodeContext } from '../../node-context.ts';

/** Tracks the admitted nodes that have not yet reported to this leader. Transitions wait for their reports. */
export class AwaitedReports {
  readonly #context: NodeContext;
  readonly #reports: ReportRegistry;
  /** Per node incarnation, when the wait started. */
  readonly #sinceMs = new Map<string, number>();

  constructor(context: NodeContext, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Returns true if every admitted node has reported, unless it is cut off, or owns nothing and has timed out. */
  areComplete(cutOff: readonly string[]): boolean {
    const { replica, nowMs, timing, timers } = this.#context;
    const { members } = replica.state;
    // A leader that is not admitted itself, or counts as lost, must not schedule as if it were another node.
    if (members.get(replica.consensus.self)?.status !== 'admitted') return false;
    const before = new Map(this.#sinceMs);
    this.#sinceMs.clear();
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted' || this.#reports.current(name, incarnation) || cutOff.includes(name))
        continue;
      const key = `${name}#${incarnation}`;
      this.#sinceMs.set(key, before.get(key) ?? nowMs);
    }
    if (this.#sinceMs.size === 0) return true;
    const untilMs = Math.max(...this.#sinceMs.values()) + timing.reportWaitMs;
    return timers.hasPassed('missing report', untilMs) && !this.#awaitsOwner();
  }

  /** Returns true if an awaited node owns a limited instance. Only its report can show whether that still runs. */
  #awaitsOwner(): boolean {
    const { state, facts } = this.#context.replica;
    return [...this.#sinceMs.keys()].some((key) =>
      [...state.ownershipRecords.heldAt(key.slice(0, key.lastIndexOf('#')))].some((each) =>
        isLimited(state, facts, each),
      ),
    );
  }
}
