import { isPresent, type NodeRecord } from '@holdfast/cluster-state';
import { isMajority } from '@holdfast/consensus';
import type { FenceOrder } from '@holdfast/fencing';
import type { ConfigurationFacts } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import type { Uses } from '../../node-context.ts';
import { stoppedByWatchdogMs } from '../../permissions/may-release.ts';
import { WAITS } from '../../waits.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'replica'
  | 'membership'
  | 'dirtyFlags'
  | 'stalledReports'
  | 'nowMs'
  | 'wallMs'
>;

/** Called when a fencing request finishes. `confirmed` is true if it succeeded and any confirmation is committed. */
export type FenceDone = (confirmed: boolean, reason: string) => void;

interface Request {
  readonly order: FenceOrder;
  /** Whether the target is still admitted, and must be ordered to reset itself. */
  needsReset: boolean;
  readonly done: FenceDone[];
}

/**
 * Fencing by watchdog, on the leader (rule 11). A node without a lease feeds its watchdog only once nothing is active
 * on it. After its lease and twice its recorded timeout, which covers clock drift, it therefore runs nothing. A node
 * that is still reachable is ordered through the log to stop feeding. `Admissions` commits the entries, so that they
 * cannot cross a readmission.
 */
export class WatchdogFencing {
  /** The nodes that a transition wanted to have fenced, for as long as there is an `obstacle`. */
  readonly withheld = new Set<string>();
  readonly #context: Context;
  readonly #onReset: (order: FenceOrder) => void;
  readonly #requests = new Map<string, Request>();
  /** Per lost node, a time by which its last lease had begun, and when the node acknowledged an order to reset. */
  readonly #waits = new Map<string, { readonly sinceMs: number; acknowledgedMs?: number }>();

  readonly #leases: Pick<LeaseGranter, 'newestGrantMs'>;
  /** The index of the voter list, and since when this leader has known it to be committed. */
  #list = { index: -1, sinceMs: NEVER };

  constructor(
    context: Context,
    leases: Pick<LeaseGranter, 'newestGrantMs'>,
    onReset: (order: FenceOrder) => void,
  ) {
    this.#context = context;
    this.#leases = leases;
    this.#onReset = onReset;
  }

  /**
   * Returns true if the policy engine may count on fencing without a fence device. It must not while a node needs a
   * fencing that its watchdog cannot provide, because all starts, and the stops on that node, would wait for it.
   */
  replacesDevices(
    facts = this.#context.replica.facts,
    members = this.#context.replica.state.members,
  ): boolean {
    if (!isConfigured(facts) || this.withheld.size > 0) return false;
    const hosts = [...members.values()].filter(({ witness }) => !witness);
    const counts = ({ name, watchdogMs }: NodeRecord) => watchdogMs !== null && this.#isDispensable(name);
    const running = hosts.filter(({ status }) => status === 'admitted' || status === 'lost');
    return running.some(counts) && running.every((each) => each.status !== 'lost' || counts(each));
  }

  /** A node without which there is no quorum keeps feeding its watchdog, even without a lease. */
  #isDispensable(node: string): boolean {
    const { voters, object } = this.#context.replica.consensus.members.members;
    return object !== undefined || isMajority(voters, (name) => name !== node);
  }

  /** Returns true if the watchdog timeout of a lost node is running. */
  isWaitingFor(node: string): boolean {
    return this.#waits.has(node);
  }

  /** Returns why a node cannot be ordered to reset itself: null if it can, and undefined without watchdog fencing. */
  obstacle(target: string): string | null | undefined {
    const { state, facts, consensus } = this.#context.replica;
    const record = state.members.get(target);
    if (!isConfigured(facts) || record?.status !== 'admitted') return undefined;
    if (record.watchdogMs === null) return 'its watchdog is not armed';
    const { voters, object } = consensus.members.members;
    const remains = (name: string) =>
      name !== target &&
      !this.#requests.has(name) &&
      (name === consensus.self
        ? state.members.get(name)?.status === 'admitted'
        : isPresent(this.#context, name));
    const keepsQuorum = object ? voters.some(({ name }) => remains(name)) : isMajority(voters, remains);
    return keepsQuorum ? null : 'a reset by its watchdog would cost the cluster its quorum';
  }

  /** Waits for the watchdog of a lost node, or has an admitted node reset. */
  request(order: FenceOrder, done: FenceDone): void {
    const { replica, dirtyFlags } = this.#context;
    const needsReset = replica.state.members.get(order.target)?.status === 'admitted';
    const request = this.#requests.get(order.target) ?? { order, needsReset, done: [] };
    request.done.push(done);
    this.#requests.set(order.target, request);
    dirtyFlags.dirty = true;
  }

  has(target: string): boolean {
    return this.#requests.has(target);
  }

  get orders(): FenceOrder[] {
    return [...this.#requests.values()].map(({ order }) => order);
  }

  /** Records that a node has stopped feeding its watchdog, as it was ordered to. */
  acknowledged(node: string, incarnation: number): void {
    const { replica, nowMs } = this.#context;
    const wait = this.#waits.get(node);
    if (wait && replica.state.members.get(node)?.incarnation === incarnation) wait.acknowledgedMs ??= nowMs;
  }

  /** Returns the log entry that is due for a node, if one is. */
  next(record: NodeRecord): Extract<ReplicatedCommand, { kind: 'reset' | 'proof' }> | undefined {
    const { replica, nowMs, wallMs, waits } = this.#context;
    const { name, status, incarnation, watchdogMs } = record;
    if (this.withheld.has(name) && !this.obstacle(name)) this.withheld.delete(name);
    const request = this.#requests.get(name);
    if (request?.needsReset) {
      request.needsReset = false;
      return { kind: 'reset', node: name, incarnation: request.order.targetIncarnation };
    }
    if (request && (status !== 'lost' || watchdogMs === null)) this.#finish(request, record);
    // A node that was only cut off from a fabric may still own instances or DLM locks (rules 18 and 26).
    const isInDoubt = status === 'lost' || (status === 'fenced' && replica.state.mayBeInUse(name));
    // The time counts only under a voter list that the target knows to make it dispensable.
    const { index } = replica.consensus.members;
    if (index <= replica.consensus.commitIndex && index !== this.#list.index)
      this.#list = { index, sinceMs: nowMs };
    const isListKnown = this.#waits.has(name) || index === this.#list.index;
    if (watchdogMs === null || !isInDoubt || !isListKnown || !this.#isDispensable(name)) {
      this.#waits.delete(name);
      return undefined;
    }
    const wait = this.#waits.get(name) ?? { sinceMs: this.#waitStartMs(name) };
    this.#waits.set(name, wait);
    if (waits.lasts(WAITS.watchdog, name, stoppedByWatchdogMs(replica.state, { name, watchdogMs }, wait)))
      return undefined;
    const confirmation = { target: name, targetIncarnation: incarnation, device: 'watchdog', atMs: wallMs };
    return {
      kind: 'proof',
      method: 'watchdog',
      ...confirmation,
      ...(wait.acknowledgedMs === undefined ? {} : { wasReset: true }),
    };
  }

  /** The tolerance counts towards the wait, as far as this leader knows that the node got no lease during it. */
  #waitStartMs(name: string): number {
    const { nowMs, timing } = this.#context;
    const toleratedMs = Math.max(0, timing.toleratedMs - timing.detectionMs);
    return Math.max(nowMs - toleratedMs, this.#list.sinceMs, this.#leases.newestGrantMs(name));
  }

  #finish({ order, done }: Request, { name, status }: NodeRecord): void {
    this.#requests.delete(name);
    const isConfirmed = status === 'fenced';
    if (isConfirmed && this.#context.replica.state.confirmations.get(name)?.wasReset) this.#onReset(order);
    const reason = isConfirmed
      ? 'the fencing confirmation was committed'
      : 'the node has rejoined, left or disarmed its watchdog';
    for (const each of done) each(isConfirmed, reason);
  }
}

function isConfigured(facts: ConfigurationFacts): boolean {
  return (
    facts.value('fencing-watchdog-timeout') > 0 &&
    facts.value('fencing-enabled') &&
    !facts.value('unsafe-recovery')
  );
}
