import { isMerelyExpired } from '@holdfast/cluster-state';
import {
  type DeviceLevel,
  FenceLifecycle,
  type FenceOrder,
  type FenceOutcome,
  type FenceService,
  fenceDevices,
  type Requester,
} from '@holdfast/fencing';
import { type Configuration, type ConfigurationFacts, optionValue } from '@holdfast/model';
import { notBehindFabric } from '@holdfast/planning';
import type { FenceReport, FencingNote } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import type { Uses } from '../../node-context.ts';
import { WAITS } from '../../waits.ts';
import type { FenceHosts } from './fence-hosts.ts';
import { PowerOn } from './power-on.ts';
import { ReportedFenceRuns } from './reported-fence-runs.ts';
import { ReturningNodes } from './returning-nodes.ts';
import { type FenceDone, WatchdogFencing } from './watchdog-fencing.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'random'
  | 'fenceSetup'
  | 'dirtyFlags'
  | 'stalledReports'
  | 'nowMs'
  | 'wallMs'
>;

/** Fencing in progress for one target, with the callbacks that wait for it. */
interface Work {
  readonly order: FenceOrder;
  readonly done: FenceDone[];
  readonly lifecycle: FenceLifecycle;
}

type Confirmation = Extract<ReplicatedCommand, { kind: 'proof' }>;

const KEPT_HISTORY = 50;

/** Decides on the leader whether an order is carried out, and commits the fencing confirmation (rule 8). */
export class FenceCoordinator {
  readonly hosts: Pick<FenceHosts, 'of' | 'bans'>;
  readonly watchdogs: WatchdogFencing;
  readonly #context: Context;
  readonly #service: FenceService;
  readonly #requester: Requester = {
    isTie: false,
    hostsOf: (step, target) => this.hosts.of(step, target),
    ended: (outcome) => this.#handleOutcome(outcome),
  };
  readonly #reportedRuns: ReportedFenceRuns;
  readonly #returning: ReturningNodes;
  readonly #powerOn: PowerOn;
  readonly #work = new Map<string, Work>();
  /** Recent fencing results, newest first. */
  readonly history: FenceReport[];
  /** Per power-fenced node, the newest incarnation seen when it was fenced, and the time. */
  readonly #reset = new Map<string, { readonly incarnation: number; readonly atMs: number }>();

  /** @param earlier the fencing history of the previous leader */
  constructor(
    context: Context,
    {
      hosts,
      leases,
      service,
    }: {
      hosts: Pick<FenceHosts, 'of' | 'bans'>;
      leases: Pick<LeaseGranter, 'newestGrantMs'>;
      service: FenceService;
    },
    earlier: readonly FenceReport[] = [],
  ) {
    this.#context = context;
    this.hosts = hosts;
    this.history = [...earlier];
    this.watchdogs = new WatchdogFencing(context, leases, (order) =>
      this.#addToHistory(this.#report(order, 'done', 'watchdog')),
    );
    this.#service = service;
    this.#powerOn = new PowerOn(context, hosts, service.runs);
    this.#reportedRuns = new ReportedFenceRuns(context);
    this.#returning = new ReturningNodes(context);
  }

  get enabled(): boolean {
    return this.#context.fenceSetup.enabled;
  }

  /** The failed attempts per target, and when each may be repeated. */
  get backOff(): FenceService['queue']['backOff'] {
    return this.#service.queue.backOff;
  }

  /** Returns the devices that would fence a node, by fencing level. Empty if fencing is disabled. */
  levelsAgainst(target: string): readonly DeviceLevel[] {
    if (!this.enabled) return [];
    return this.#context.fenceSetup.levelsOf(target, 'reboot');
  }

  enabledBy(configuration: Configuration, facts: ConfigurationFacts): boolean {
    return facts.value('fencing-enabled') && fenceDevices(configuration).length > 0;
  }

  /**
   * Returns true if the node is being fenced, so that its new incarnation must wait to be admitted. Self-fencing does
   * not count, because the fence agent dies with the node that runs it.
   */
  isFencing(target: string): boolean {
    if (this.#service.queue.isSelfFencing(target)) return false;
    return this.#work.has(target) || this.#reportedRuns.busyUntilMs(target) > this.#context.nowMs;
  }

  /** Returns true if this incarnation predates a reset so recent that the node's silence cannot be detected yet. */
  mayHaveReset(target: string, incarnation: number): boolean {
    const { nowMs, timing } = this.#context;
    const known = this.#reset.get(target);
    return (
      known !== undefined && incarnation <= known.incarnation && nowMs <= known.atMs + timing.detectionMs
    );
  }

  /** Orders a node to be fenced or unfenced. `done` is called exactly once, unless this leader steps down first. */
  order(target: string, action: FenceOrder['action'], who: string, reason: string, done: FenceDone): void {
    const { replica, nowMs, timing } = this.#context;
    const known = this.#work.get(target);
    if (known) {
      // Unfencing and fencing cannot share a result, so only requests of the same kind are merged.
      if ((known.order.action === 'on') === (action === 'on')) known.done.push(done);
      else done(false, 'another fencing request for the node is in progress');
      return;
    }
    const isRetry = this.#isRetry({ target, action, requestedBy: who });
    if (this.#isBack({ target, action, requestedBy: who }, isRetry)) {
      done(false, 'the node is reachable again');
      return;
    }
    const targetIncarnation = replica.state.members.get(target)?.incarnation ?? 0;
    const order = {
      id: this.#idOf(target, targetIncarnation),
      target,
      targetIncarnation,
      action,
      delayMs: 0,
      requestedBy: who,
      reason,
    };
    if (this.#handleWithoutDevice(order, done)) return;
    const work = { order, done: [done], lifecycle: new FenceLifecycle() };
    // Delay a retry, so that if the target's links came back together with the device, that is noticed before fencing.
    const delayed = isRetry ? { ...work, order: { ...order, delayMs: timing.detectionMs } } : work;
    if (action !== 'on' && this.#reportedRuns.busyUntilMs(target) > nowMs) {
      delayed.lifecycle.send('awaitAgent');
      this.#work.set(target, delayed);
    } else if (isRetry && this.backOff.retryAtMs(target) <= nowMs) {
      work.lifecycle.send('probeDevices');
      this.#work.set(target, work);
    } else this.#start(delayed);
    this.#context.dirtyFlags.dirty = true;
  }

  /** Leaves an order to the target's watchdog if no device can carry it out. Returns whether the order is handled. */
  #handleWithoutDevice(order: FenceOrder, done: FenceDone): boolean {
    const { target, action, requestedBy } = order;
    const { state, consensus } = this.#context.replica;
    const record = state.members.get(target);
    const isOwn = requestedBy === consensus.self;
    if (action === 'on') {
      if (!isOwn || this.enabled) return false;
      done(true, 'there is no fence device to unfence the node with');
      return true;
    }
    const hasDevice = this.levelsAgainst(target).length > 0;
    if (record?.status === 'lost') {
      // The timeout of a lost node runs in any case. It does not show a reset, which is what an operator asks for.
      if (!isOwn || record.watchdogMs === null || (hasDevice && !this.watchdogs.has(target))) return false;
    } else {
      const needsDevice = (hasDevice && !this.#isRetry(order)) || (!isOwn && action === 'off');
      const obstacle = this.watchdogs.obstacle(target);
      if (isOwn && obstacle) this.watchdogs.withheld.add(target);
      if (needsDevice || obstacle !== null) return false;
      this.#logStart({ ...order, action: 'reboot' });
    }
    this.watchdogs.request({ ...order, action: 'reboot' }, (isConfirmed, reason) => {
      if (isOwn || !isConfirmed || !isMerelyExpired(state.confirmations.get(target)))
        done(isConfirmed, reason);
      else done(false, 'the node runs no resources, but it did not acknowledge the order to reset');
    });
    return true;
  }

  #idOf(target: string, incarnation: number): string {
    return `${this.#context.replica.consensus.term}-${target}-${incarnation}`;
  }

  /** Builds an order under which to report a fencing confirmation that this leader did not request. */
  #orderFor(
    confirmation: Pick<Confirmation, 'target' | 'targetIncarnation' | 'method' | 'powerOn'>,
    reason: string,
  ): FenceOrder {
    const { target, targetIncarnation, method, powerOn } = confirmation;
    const requestedBy = this.#context.replica.consensus.self;
    const action = method === 'reset' || powerOn ? 'reboot' : 'off';
    const id = this.#idOf(target, targetIncarnation);
    return { id, target, targetIncarnation, action, delayMs: 0, requestedBy, reason };
  }

  /** Returns true if the cluster itself ordered this fencing and a recent attempt on the target has failed. */
  #isRetry(order: Pick<FenceOrder, 'target' | 'action' | 'requestedBy'>): boolean {
    const { target, action, requestedBy } = order;
    const isOwn = requestedBy === this.#context.replica.consensus.self;
    return isOwn && action !== 'on' && this.backOff.failures(target) > 0;
  }

  /** Returns true if the cluster itself ordered this fencing, and the lost target is about to be admitted again. */
  #isBack(
    { target, action, requestedBy }: Pick<FenceOrder, 'target' | 'action' | 'requestedBy'>,
    isRetry: boolean,
  ): boolean {
    if (isRetry) return this.#returning.isReturning(target);
    const isOwn = requestedBy === this.#context.replica.consensus.self;
    return isOwn && action !== 'on' && this.#returning.isInContact(target);
  }

  /** Returns true if the last attempt to fence a node has failed. */
  hasFailed(target: string): boolean {
    return this.backOff.failures(target) > 0;
  }

  isOrdered(target: string): boolean {
    return this.#work.has(target) || this.watchdogs.has(target);
  }

  #start(work: Work): void {
    const { order, done, lifecycle } = work;
    const { target } = order;
    const { facts } = this.#context.replica;
    this.backOff.maxAttempts = Math.max(1, facts.value('fencing-max-attempts'));
    this.backOff.recheckMs =
      facts.value('cluster-recheck-interval') || optionValue('cluster-recheck-interval', undefined);
    if (!this.#service.order(order, this.#requester, lifecycle)) {
      this.#work.delete(target);
      for (const each of done) each(false, 'a recent attempt failed; waiting before the next one');
      return;
    }
    this.#work.set(target, work);
    this.#logStart(order);
  }

  #logStart({ target, targetIncarnation, action, requestedBy, reason }: FenceOrder): void {
    this.#context.outbox.log('warn', 'fencing', `fencing ${target} (${action}): ${reason}`, {
      target,
      targetIncarnation,
      action,
      requestedBy,
      reason,
    });
  }

  advance(): void {
    this.#followTargets();
    const isBusy = ({ lifecycle }: Work) => ['running', 'proven', 'proposed'].includes(lifecycle.state);
    this.#powerOn.advance([...this.#work.values()].some(isBusy));
  }

  /** Records the fence agent runs that a node reports, including those ordered by an earlier leader. */
  recordReportedRuns(from: string, notes: readonly FencingNote[]): void {
    this.#reportedRuns.reported(from, notes);
  }

  /** Finishes the fencing of a target because an operator has confirmed that it is off. */
  confirmed(target: string): void {
    this.#finish(target, true, 'confirmed by an operator');
  }

  pendingReports(): FenceReport[] {
    return [
      ...[...this.#work.values()].map(({ order }) => {
        const error = this.#service.queue.problemOf(order.target);
        return { ...this.#report(order, 'pending', null), ...(error && { error }) };
      }),
      ...this.watchdogs.orders.map((order) => this.#report(order, 'pending', 'watchdog')),
    ];
  }

  /** Advances waiting orders, cancels those whose target is back, and adopts the results of earlier leaders. */
  #followTargets(): void {
    const { replica, waits } = this.#context;
    for (const { name, status } of replica.state.members.values())
      if (status === 'lost') waits.lasts(WAITS.retry, name, this.backOff.retryAtMs(name));
    for (const [target, work] of [...this.#work]) {
      const { order, lifecycle } = work;
      const incarnation = replica.state.members.get(target)?.incarnation ?? 0;
      const isRetry = lifecycle.state === 'probingDevices' || this.#isRetry(order);
      if (incarnation > order.targetIncarnation && lifecycle.can('targetRestarted')) {
        this.#withdraw(work, 'targetRestarted', 'the node restarted and rejoined the cluster');
      } else if (
        (isRetry || !lifecycle.hasRun) &&
        lifecycle.can('targetReachable') &&
        this.#isBack(order, isRetry)
      ) {
        this.#withdraw(work, 'targetReachable', 'the node is reachable again');
      } else if (lifecycle.state === 'probingDevices') {
        if (!waits.lasts(WAITS.retry, target, this.#retryAtMs(target))) this.#start(work);
      } else if (
        lifecycle.state === 'awaitingAgent' &&
        !waits.lasts(WAITS.earlierFencing, target, this.#reportedRuns.busyUntilMs(target))
      ) {
        if (!this.#reportedRuns.confirmationOf(target, order.targetIncarnation)) this.#start(work);
      }
    }
    for (const { target, targetIncarnation, method, device, powerOn } of this.#reportedRuns.confirmations()) {
      const work = this.#work.get(target);
      // A request adopts an earlier leader's fencing confirmation only if it has not reached the devices yet.
      if (method === null || (work && !work.lifecycle.can('begin'))) continue;
      const reason = 'confirmed by a fence agent under the previous leader';
      const rest = powerOn && work?.order.action !== 'off' ? { powerOn } : {};
      const order = work?.order ?? this.#orderFor({ target, targetIncarnation, method, ...rest }, reason);
      this.#handleOutcome({ order, ok: true, method, device, reason, ...rest });
    }
  }

  #withdraw({ order, lifecycle }: Work, event: 'targetRestarted' | 'targetReachable', reason: string): void {
    lifecycle.send(event);
    this.#finish(order.target, false, reason);
  }

  /** After one failure the retry follows soon. After several, the network was probably down and needs time. */
  #retryAtMs(target: string): number {
    const { detectionMs, linksReturnMs } = this.#context.timing;
    const graceMs = this.backOff.failures(target) > 1 ? linksReturnMs : detectionMs;
    return this.#service.retryAtMs(target, this.#requester, this.levelsAgainst(target).flat(), graceMs);
  }

  #handleOutcome(outcome: FenceOutcome): void {
    const { order, ok, device, method, tookMs, powerOn } = outcome;
    const obstacle = ok || order.action === 'on' ? undefined : this.watchdogs.obstacle(order.target);
    const reason = obstacle ? `${outcome.reason}, and ${obstacle}` : outcome.reason;
    const { outbox, wallMs, nowMs, membership } = this.#context;
    const report = this.#report(order, ok ? 'done' : 'failed', device);
    this.#addToHistory(ok ? report : { ...report, error: reason });
    const { target, targetIncarnation, action } = order;
    if (!ok) {
      outbox.log('error', 'fencing-failed', `fencing of ${target} failed: ${reason}`, {
        target,
        targetIncarnation,
        action,
        reason,
      });
      this.#finish(target, false, reason);
      return;
    }
    const done = { target, targetIncarnation, device, action };
    outbox.log(
      'warn',
      'fenced',
      `${target} was ${action === 'on' ? 'unfenced' : 'fenced'} by ${device}`,
      done,
    );
    if (action === 'on') {
      this.#finish(target, true, reason);
      return;
    }
    const incarnation = membership.peer(target)?.incarnation ?? 0;
    if (method !== 'fabric') this.#reset.set(target, { incarnation, atMs: nowMs });
    const { replica } = this.#context;
    const keeps = method === 'fabric' ? notBehindFabric(replica, target) : [];
    const took = tookMs === undefined ? {} : { tookMs };
    const confirmation = {
      kind: 'proof',
      target,
      targetIncarnation,
      method,
      device,
      atMs: wallMs,
      ...took,
      ...(powerOn && { powerOn }),
    } as const;
    this.#commitConfirmation(order, keeps.length === 0 ? confirmation : { ...confirmation, keeps });
  }

  /** Commits the fencing confirmation with which this node won a tie of two voters, before it was the leader. */
  record(confirmation: Confirmation): void {
    const order = this.#orderFor(confirmation, `confirmed by ${confirmation.device}`);
    this.#addToHistory(this.#report(order, 'done', confirmation.device));
    this.#commitConfirmation(order, confirmation);
  }

  /** Commits a fencing confirmation. Meanwhile further orders wait, so that the node is not fenced twice. */
  #commitConfirmation(order: FenceOrder, confirmation: Confirmation): void {
    const { target } = order;
    const known = this.#work.get(target);
    // A confirmation that the current request did not obtain, e.g. that of a withdrawn request, gets its own lifecycle.
    const lifecycle = known?.lifecycle.can('propose') ? known.lifecycle : new FenceLifecycle();
    this.#work.set(target, { order, done: known?.done ?? [], lifecycle: lifecycle.send('propose') });
    this.#context.replica.propose([confirmation], (outcomes) => {
      if (outcomes !== null) this.#finish(target, true, 'the fencing confirmation was committed');
      // The commit outcome is unknown. The requester watches the log for the confirmation (`RequestForwarder`).
      else this.#work.delete(target);
    });
  }

  #finish(target: string, confirmed: boolean, reason: string): void {
    const done = this.#work.get(target)?.done ?? [];
    this.#work.delete(target);
    this.#service.cancel(target, this.#requester);
    for (const each of done) each(confirmed, reason);
  }

  #addToHistory(report: FenceReport): void {
    this.history.unshift(report);
    this.history.length = Math.min(this.history.length, KEPT_HISTORY);
  }

  #report(order: FenceOrder, state: FenceReport['state'], device: string | null): FenceReport {
    const { target, targetIncarnation, action, requestedBy, reason } = order;
    return {
      target,
      targetIncarnation,
      action,
      device,
      state,
      requestedBy,
      reason,
      atMs: this.#context.wallMs,
    };
  }
}
