import type { ReportRegistry } from '@holdfast/cluster-state';
import { isPresent } from '@holdfast/cluster-state';
import type { GraphAction } from '@holdfast/model';
import type { PolicyAnswer, TransitionSchedule } from '@holdfast/planning';
import type { Uses } from '../../node-context.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'fenceRuns'
  | 'oneWayPeers'
  | 'stalledReports'
  | 'nowMs'
  | 'wallMs'
>;

/**
 * Maximum number of times per incarnation that a leader that is to be fenced transfers leadership instead of ordering
 * its own fencing. The count spans terms, because a successor that is also to be fenced transfers leadership straight
 * back.
 */
const MAX_TRANSFERS = 3;
/** Node attribute with the time of the last unfencing. While it is set, the policy engine does not unfence again. */
const UNFENCED = '#node-unfenced';

/**
 * Executes the fencing actions of transitions without waiting for their other actions. While an aborted transition has
 * slow operations in flight, the next transition cannot start, but a node that the next one would fence first is fenced
 * at once. No operation in flight can make that fencing unnecessary: a lost node stays lost, and a failed stop stays
 * failed.
 */
export class TransitionFencing {
  readonly #context: Context;
  readonly #fencing: FenceCoordinator;
  readonly #reports: ReportRegistry;
  readonly #schedule: TransitionSchedule;
  /** Status and incarnation of each node when the current policy engine run was started. */
  #seen: ReadonlyMap<string, string> = new Map();
  #reasons: Readonly<Record<string, string>> = {};

  constructor(
    context: Context,
    parts: { fencing: FenceCoordinator; reports: ReportRegistry; schedule: TransitionSchedule },
  ) {
    this.#context = context;
    this.#fencing = parts.fencing;
    this.#reports = parts.reports;
    this.#schedule = parts.schedule;
  }

  /** Executes a fencing action. `complete` is called once, unless this leader steps down first. */
  execute(action: GraphAction, complete: (success: boolean) => void): void {
    const target = action.onNode ?? '';
    const { replica, oneWayPeers, outbox, nowMs } = this.#context;
    // Refuse a non-member: the log cannot record its fencing, so every transition would fence it again.
    if (!replica.state.members.has(target)) {
      outbox.log('error', 'fencing-refused', `cannot fence ${target}: not a cluster node`, { target });
      complete(false);
      return;
    }
    if (replica.state.members.get(target)?.status === 'fenced') {
      complete(true);
      this.#recover(target);
      return;
    }
    const wanted = fenceActionOf(action);
    if (this.#reports.admitting.has(target)) {
      complete(false);
      this.#schedule.invalidate(`${target} is rejoining the cluster`);
      return;
    }
    if (wanted !== 'on' && target === replica.consensus.self && this.#transferLeadership()) {
      complete(false);
      this.#schedule.invalidate('the leader is transferring leadership before it is fenced');
      return;
    }
    const causes = [
      this.#reasons[target] ?? 'the node is lost, or a resource failed to stop on it',
      oneWayPeers.problem(target, nowMs) ?? [],
    ].flat();
    const reason = wanted === 'on' ? 'the node requires unfencing' : causes.join('; ');
    const retryAtMs = this.#fencing.backOff.retryAtMs(target);
    this.#fencing.order(target, wanted, replica.consensus.self, reason, (ok, why) => {
      if (ok && wanted === 'on') this.#noteUnfenced(target, action);
      complete(ok);
      if (ok && wanted !== 'on') this.#recover(target);
      if (ok) return;
      if (this.#context.nowMs < retryAtMs)
        this.#schedule.postponed(`fencing of ${target}: ${why}`, retryAtMs);
      else this.#schedule.invalidate(`fencing of ${target}: ${why}`);
    });
  }

  /** The transition that fences a lost node leaves its resources to the next one. */
  #recover(target: string): void {
    this.#schedule.nodeFailed(`${target} was fenced`);
  }

  updateFromResult({ fenceBans = {}, fenceReasons = {} }: PolicyAnswer): void {
    this.#fencing.hosts.bans = fenceBans;
    this.#reasons = fenceReasons;
  }

  /**
   * Transfers leadership before this leader is fenced, and returns whether it did. Without a transfer, the result of
   * the fencing would be lost with this node, and the next leader would fence it again.
   */
  #transferLeadership(): boolean {
    const { replica, fenceRuns, nowMs } = this.#context;
    const { consensus } = replica;
    if (fenceRuns.leadershipTransfers >= MAX_TRANSFERS) return false;
    // Skip witnesses, which would transfer back at once. A witness reports its fence agent runs to the next leader.
    const successor = consensus.members.members.voters.find(
      ({ name, witness }) => !witness && name !== consensus.self && isPresent(this.#context, name),
    );
    if (!successor) return false;
    fenceRuns.leadershipTransfers++;
    return consensus.transferLeadership(successor.name, nowMs).ok;
  }

  /** Sets the node attributes from which the policy engine sees that the node is already unfenced. */
  #noteUnfenced(target: string, { attributes }: GraphAction): void {
    const { outbox, replica, wallMs } = this.#context;
    const values: Readonly<Record<string, string | undefined>> = {
      '#digests-all': attributes.CRM_meta_digests_all,
      '#digests-secure': attributes.CRM_meta_digests_secure,
      [UNFENCED]: String(Math.floor(wallMs / 1000)),
    };
    const base = { kind: 'records', order: 'attribute', resource: null, operation: null } as const;
    for (const [name, value] of Object.entries(values)) {
      if (value !== undefined) outbox.send(target, { ...base, term: replica.consensus.term, name, value });
    }
  }

  /** Snapshots the node states before a policy engine run that looks ahead of the transitions in progress. */
  snapshotNodeStates(): void {
    this.#seen = this.#nodeStates();
  }

  /** Fences the nodes that the next transition would fence first. Returns whether there were any. */
  fenceEarly(answer: PolicyAnswer): boolean {
    let any = false;
    const states = this.#nodeStates();
    for (const { action, inputs } of answer.graph.synapses) {
      const target = action.onNode ?? '';
      if (!fencesClusterNode(action) || inputs.length > 0 || this.#fencing.isOrdered(target)) continue;
      // The node's state changed during the computation, so compute again before fencing it.
      if (this.#seen.get(target) !== states.get(target)) this.#schedule.scheduleLookahead();
      else {
        any = true;
        this.execute(action, () => undefined);
      }
    }
    return any;
  }

  #nodeStates(): Map<string, string> {
    const { members } = this.#context.replica.state;
    return new Map([...members.values()].map((each) => [each.name, `${each.status}#${each.incarnation}`]));
  }
}

function fenceActionOf({ attributes }: GraphAction): 'off' | 'on' | 'reboot' {
  const text = attributes.CRM_meta_stonith_action ?? 'reboot';
  return text === 'off' || text === 'poweroff' ? 'off' : text === 'on' ? 'on' : 'reboot';
}

/** Returns true if the action fences a cluster node, as opposed to unfencing it or fencing a guest with its host. */
function fencesClusterNode(action: GraphAction): boolean {
  return action.operation === 'stonith' && action.kind === 'cluster' && fenceActionOf(action) !== 'on';
}
