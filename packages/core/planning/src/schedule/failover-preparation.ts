import type { ReadOnlyNode, ReportRegistry, TimedPart } from '@holdfast/cluster-state';
import type { ClusterInformation } from '@holdfast/model';
import type { PlannerView } from '../planner-view.ts';

/** Has the policy engine compute ahead. There is no response. */
export type Prepare = (input: ClusterInformation) => void;

/** Minimum interval between preparations, in detection timeouts. It bounds the work that a flaky link can cause. */
const INTERVAL_FACTOR = 2;

/**
 * Has the transition that follows a node's loss computed while the node is only suspected. The policy engine's thread
 * keeps the result and uses it only if the real input turns out to be the same, so a wrong guess costs only time.
 */
export class FailoverPreparation implements TimedPart {
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  readonly #planner: PlannerView;
  readonly #prepare: Prepare;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #preparedFor: string | undefined;

  constructor(context: ReadOnlyNode, reports: ReportRegistry, planner: PlannerView, prepare: Prepare) {
    this.#prepare = prepare;
    this.#context = context;
    this.#reports = reports;
    this.#planner = planner;
  }

  advance(): void {
    const { replica, membership, nowMs, timing } = this.#context;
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
    this.#prepare(this.#planner.viewWithout(suspect, false, true));
  }
}
