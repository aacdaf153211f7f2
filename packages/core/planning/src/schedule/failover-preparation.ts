import type { ReadOnlyLeader, ReadOnlyNode, TimedPart } from '@holdfast/cluster-state';
import type { ClusterInformation } from '@holdfast/model';
import type { PlannerView } from '../planner-view.ts';

/** Has the policy engine compute ahead. There is no response. */
export type Prepare = (input: ClusterInformation) => void;

type Leader = Pick<ReadOnlyLeader, 'reports' | 'fencing' | 'current'>;

/** Minimum interval between preparations, in detection timeouts. It bounds the work that a flaky link can cause. */
const INTERVAL_FACTOR = 2;

/**
 * Has the transition that fences a node computed while the node is only suspected, and the transition that recovers its
 * resources while it is being fenced. The policy engine's thread keeps the result and uses it only if the real input
 * turns out to be the same, so a wrong guess costs only time.
 */
export class FailoverPreparation implements TimedPart {
  readonly #context: ReadOnlyNode;
  readonly #leader: Leader;
  readonly #planner: PlannerView;
  readonly #prepare: Prepare;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #preparedFor: string | undefined;

  constructor(context: ReadOnlyNode, leader: Leader, planner: PlannerView, prepare: Prepare) {
    this.#prepare = prepare;
    this.#context = context;
    this.#leader = leader;
    this.#planner = planner;
  }

  advance(): void {
    const { nowMs, timing } = this.#context;
    const failing = this.#planner.state === 'computing' ? undefined : this.#failingNode();
    if (failing === undefined) return;
    const { name, isLost } = failing ?? {};
    const key = `${name} ${isLost}`;
    // The transition that fences a lost node may change more than that.
    const isBusy = isLost ? this.#leader.current.pendingCount !== 1 : this.#planner.state === 'running';
    if (key === this.#preparedFor || isBusy || (!isLost && nowMs < this.#notBeforeMs)) return;
    this.#preparedFor = key;
    if (name === undefined) return;
    this.#notBeforeMs = nowMs + INTERVAL_FACTOR * timing.detectionMs;
    this.#prepare(this.#planner.viewWithout(name, isLost === true, true));
  }

  /** Returns a node that is suspected or being fenced; null if there is none, and undefined while that is unknown. */
  #failingNode(): { readonly name: string; readonly isLost: boolean } | null | undefined {
    const { replica, membership } = this.#context;
    const { reports, fencing } = this.#leader;
    let found = null;
    for (const { name, status, incarnation } of replica.state.members.values()) {
      if (status === 'lost' && fencing.isOrdered(name) && !fencing.hasFailed(name))
        found ??= { name, isLost: true };
      if (status !== 'admitted') continue;
      const contact = membership.stateOf(name);
      if (!found && (contact === 'suspected' || contact === 'silent' || contact === 'lost'))
        found = { name, isLost: false };
      // A new leader waits for the reports of the other nodes.
      else if (!reports.current(name, incarnation)) return undefined;
    }
    return found;
  }
}
