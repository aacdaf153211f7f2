import type { ReportRegistry, TimedPart } from '@holdfast/cluster-state';
import type { Uses } from '../../node-context.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';

type Context = Uses<'timers' | 'outbox' | 'replica' | 'nowMs'>;

/** Each node is resynchronized once per round. A longer round hides a missed update for longer. Milliseconds. */
const ROUND_MS = 5 * 60_000;

/**
 * Requests a full report from each idle node in turn (anti-entropy). Normal reports carry only changes, so a missed one
 * would leave a service unmonitored while the status shows it as healthy.
 */
export class ReportResync implements TimedPart {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #current: ActiveTransitions;
  #dueMs: number;
  #turn = 0;

  constructor(context: Context, reports: ReportRegistry, current: ActiveTransitions) {
    this.#context = context;
    this.#reports = reports;
    this.#current = current;
    this.#dueMs = context.nowMs + this.#pauseMs;
  }

  advance(): void {
    const { timers, replica, outbox } = this.#context;
    if (!timers.hasPassed('full report', this.#dueMs)) return;
    this.#dueMs = timers.after('full report', this.#pauseMs);
    const members = [...replica.state.members.values()];
    const member = members[this.#turn++ % members.length];
    if (member?.status !== 'admitted' || this.#current.isBusy(member.name)) return;
    const { name, incarnation } = member;
    if (!this.#reports.current(name, incarnation)) return;
    // Acknowledging sequence 0 signals that the leader has no state, so the node sends a full report.
    outbox.send(name, { kind: 'reportReceived', term: replica.consensus.term, incarnation, sequence: 0 });
  }

  get #pauseMs(): number {
    return ROUND_MS / Math.max(1, this.#context.replica.state.members.size);
  }
}
