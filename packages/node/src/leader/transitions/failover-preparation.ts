import type { NodeContext } from '../../node-context.ts';
import type { TimedPart } from '../../timed-part.ts';
import type { ReportRegistry } from '../members/report-registry.ts';
import type { TransitionPlanner } from './transition-planner.ts';

/** Minimum interval between preparations, in detection timeouts. It bounds the work that a flaky link can cause. */
const INTERVAL_FACTOR = 2;

/**
 * Has the transition that follows a node's loss computed while the node is only suspected. The policy engine's thread
 * keeps the result and uses it only if the real input turns out to be the same, so a wrong guess costs only time.
 */
export class FailoverPreparation implements TimedPart {
  readonly #context: NodeContext;
  readonly #reports: ReportRegistry;
  readonly #planner: TransitionPlanner;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #preparedFor: string | undefined;

  constructor(context: NodeContext, reports: ReportRegistry, planner: TransitionPlanner) {
    this.#context = context;
    this.#reports = reports;
    this.#planner = planner;
  }

  advance(): void {
    const { replica, membership, outbox, nowMs, timing } = this.#context;
    const { state } = this.#planner;
    if (nowMs < this.#notBeforeMs || state === 'computing' || state === 'running') return;
    let suspect: string | undefined;
    for (const { name, status, incarnation } of replica.state.members.values()) {
      if (status !== 'admitted') continue;
      const contact = membership.stateOf(name);
      if (suspect === undefined && (contact === 'suspected' || contact === 'silent' || contact === 'lost'))
        suspect = name;
      // A new leader waits for the reports of the other nodes.
      else if (!this.#reports.current(name, incarnation)) return;
    }
    const isNew = suspect !== this.#preparedFor;
    this.#preparedFor = suspect;
    if (suspect === undefined || !isNew) return;
    this.#notBeforeMs = nowMs + INTERVAL_FACTOR * timing.detectionMs;
    outbox.emit({ kind: 'prepare', input: this.#planner.viewWithout(suspect, false) });
  }
}
