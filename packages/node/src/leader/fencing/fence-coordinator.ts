import {
  type DeviceLevel,
  FenceDesk,
  FenceLifecycle,
  type FenceOrder,
  type FenceOutcome,
  fenceDevices,
} from '@holdfast/fencing';
import { type Configuration, optionValue } from '@holdfast/model';
import type { FenceReport, FencingNote } from '@holdfast/protocol';
import type { NodeContext } from '../../node-context.ts';
import type { ReplicatedCommand } from '../../replicated/command.ts';
import { ConfigurationFacts, holdingSubject } from '../../replicated/configuration-facts.ts';
import { mayAskDevices } from './device-question.ts';
import { DeviceReturn } from './device-return.ts';
import { behindFabric } from './fabric-scope.ts';
import { FenceCommands } from './fence-commands.ts';
import type { FenceHosts } from './fence-hosts.ts';
import { FencingElsewhere } from './fencing-elsewhere.ts';
import { ReturningMembers } from './returning-members.ts';

/** Called once a request has ended: with committed proof, or without. */
export type FenceDone = (proven: boolean, reason: string) => void;

/** Work on one target, with those who wait for its end. */
interface Work {
  readonly order: FenceOrder;
  readonly done: FenceDone[];
  readonly lifecycle: FenceLifecycle;
}

type Proof = Extract<ReplicatedCommand, { kind: 'proof' }>;

const KEPT_HISTORY = 50;
/** From this feature level on a proof may leave a part of what its target holds. */
const KNOWS_KEEPS = 2;

/** The leader's fencing: takes orders, has agents run by members, commits proof (rule 8). */
export class FenceCoordinator {
  readonly desk: FenceDesk;
  readonly hosts: Pick<FenceHosts, 'of' | 'bans'>;
  readonly #context: NodeContext;
  readonly #commands: FenceCommands;
  readonly #elsewhere: FencingElsewhere;
  readonly #returning: ReturningMembers;
  readonly #devicesBack: DeviceReturn;
  readonly #work = new Map<string, Work>();
  /** The newest first. */
  readonly history: FenceReport[];
  /** Lives that were heard of machines when their power went, and when that was. */
  readonly #reset = new Map<string, { readonly life: number; readonly atMs: number }>();

  /** @param earlier what the leader before had fenced */
  constructor(
    context: NodeContext,
    hosts: Pick<FenceHosts, 'of' | 'bans'>,
    earlier: readonly FenceReport[] = [],
  ) {
    this.#context = context;
    this.hosts = hosts;
    this.history = [...earlier];
    this.#commands = new FenceCommands(context);
    this.#elsewhere = new FencingElsewhere(context);
    this.#returning = new ReturningMembers(context);
    this.#devicesBack = new DeviceReturn(context);
    this.desk = new FenceDesk({
      random: context.random,
      hostsOf: (step, target) => this.hosts.of(step, target),
    });
  }

  /** Devices exist and fencing is not switched off. */
  get enabled(): boolean {
    this.#configure();
    return this.#context.fenceSetup.enabled;
  }

  /** Devices that would be used against a member, level by level; none where fencing is switched off. */
  levelsAgainst(target: string): readonly DeviceLevel[] {
    if (!this.enabled) return [];
    return this.#context.fenceSetup.levelsOf(this.desk, target, 'reboot');
  }

  /** The same, if this were the configuration. */
  enabledBy(configuration: Configuration): boolean {
    const isOn = new ConfigurationFacts(configuration).value('fencing-enabled');
    return isOn && fenceDevices(configuration).length > 0;
  }

  /**
   * True if something is being done about this member that a newer life of it has to wait for. Fencing that it carries
   * out on itself ends with it, and does not count.
   */
  isFencing(target: string): boolean {
    if (this.desk.endsItself(target)) return false;
    return this.#work.has(target) || this.#elsewhere.busyUntilMs(target) > this.#context.nowMs;
  }

  /** True if this life began before its machine was reset, so recently that its silence cannot be noticed yet. */
  mayHaveReset(target: string, life: number): boolean {
    const { nowMs, timing } = this.#context;
    const known = this.#reset.get(target);
    return known !== undefined && life <= known.life && nowMs <= known.atMs + timing.detectionMs;
  }

  /** Orders that a member be put out of action. `done` is called exactly once, unless this leader ends before. */
  order(target: string, action: FenceOrder['action'], who: string, reason: string, done: FenceDone): void {
    this.#configure();
    const { replica, nowMs, timing } = this.#context;
    const known = this.#work.get(target);
    if (known) {
      // To switch it on proves nothing that an order to put it out of action would need, and the other way round.
      if ((known.order.action === 'on') === (action === 'on')) known.done.push(done);
      else done(false, 'another request about it is under way');
      return;
    }
    const isRetry = this.#isRetry({ target, action, requestedBy: who });
    if (isRetry && this.#returning.isReturning(target)) {
      done(false, 'it is heard again');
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
    const work = { order, done: [done], lifecycle: new FenceLifecycle() };
    // Links that come back together with the device are seen before it is used.
    const delayed = isRetry ? { ...work, order: { ...order, delayMs: timing.detectionMs } } : work;
    if (action !== 'on' && this.#elsewhere.busyUntilMs(target) > nowMs) {
      delayed.lifecycle.send('awaitAgent');
      this.#work.set(target, delayed);
    } else if (isRetry && mayAskDevices(this.#context) && this.desk.retryAtMs(target) <= nowMs)
      this.#askFirst(work);
    else this.#begin(delayed);
  }

  #idOf(target: string, incarnation: number): string {
    return `${this.#context.replica.consensus.term}-${target}-${incarnation}`;
  }

  /** The order under which a proof is reported that this leader did not ask for. */
  #orderFor(proof: Pick<Proof, 'target' | 'targetIncarnation' | 'method'>, reason: string): FenceOrder {
    const { target, targetIncarnation, method } = proof;
    const requestedBy = this.#context.replica.consensus.self;
    const action = method === 'reset' ? 'reboot' : 'off';
    const id = this.#idOf(target, targetIncarnation);
    return { id, target, targetIncarnation, action, delayMs: 0, requestedBy, reason };
  }

  /** The cluster's own order to put out of action what it could not lately. */
  #isRetry(order: Pick<FenceOrder, 'target' | 'action' | 'requestedBy'>): boolean {
    const { target, action, requestedBy } = order;
    const isOwn = requestedBy === this.#context.replica.consensus.self;
    return isOwn && action !== 'on' && this.desk.backOff.failures(target) > 0;
  }

  /** True while an order about this member is being carried out. */
  isOrdered(target: string): boolean {
    return this.#work.has(target);
  }

  #begin(work: Work): void {
    const { order, done, lifecycle } = work;
    const { target, targetIncarnation, action, requestedBy, reason } = order;
    if (!this.#context.fenceSetup.request(this.desk, order, this.#context.nowMs, lifecycle)) {
      this.#work.delete(target);
      for (const each of done) each(false, 'it failed lately and is tried again after a wait');
      return;
    }
    this.#work.set(target, work);
    this.#context.outbox.log('warn', 'fencing', `fencing ${target} (${action}): ${reason}`, {
      target,
      targetIncarnation,
      action,
      requestedBy,
      reason,
    });
  }

  /** Sends due runs, counts silent ones, commits proof. */
  advance(): void {
    const { nowMs } = this.#context;
    this.#followTargets();
    if (this.desk.nextDeadlineMs() <= nowMs) this.desk.tick(nowMs);
    for (const { attempt, problem } of this.#commands.advance())
      this.desk.answer(attempt, false, problem, nowMs);
    for (const attempt of this.desk.takeAttempts(nowMs)) this.#commands.send(attempt);
    for (const outcome of this.desk.takeOutcomes()) this.#settle(outcome);
  }

  answered(attempt: number, ok: boolean, problem: string): void {
    if (this.#devicesBack.answered(attempt, ok)) return;
    this.#commands.answered(attempt);
    this.desk.answer(attempt, ok, problem, this.#context.nowMs);
  }

  /** Takes in what fence agents do or did on a member, also by order of an earlier leader. */
  heard(from: string, notes: readonly FencingNote[]): void {
    this.#elsewhere.heard(from, notes);
  }

  /** Ends what is being done about a target: a person has vouched for it. */
  confirmed(target: string): void {
    this.desk.cancel(target);
    this.#finish(target, true, 'an operator confirmed it');
  }

  pendingReports(): FenceReport[] {
    return [...this.#work.values()].map(({ order }) => this.#report(order, 'pending', null));
  }

  nextDeadlineMs(): number {
    let soonestMs = Math.min(
      this.desk.nextDeadlineMs(),
      this.#commands.nextDeadlineMs(),
      this.#devicesBack.nextDeadlineMs(),
    );
    for (const [target, { lifecycle }] of this.#work) {
      if (lifecycle.state === 'awaitingAgent')
        soonestMs = Math.min(soonestMs, this.#elsewhere.busyUntilMs(target));
    }
    return soonestMs;
  }

  /** Takes over what an earlier leader had begun, and lets go of lives that have ended by themselves. */
  #followTargets(): void {
    const { replica, nowMs } = this.#context;
    for (const [target, work] of [...this.#work]) {
      const { order, lifecycle } = work;
      const incarnation = replica.state.members.get(target)?.incarnation ?? 0;
      const isRetry = lifecycle.state === 'probingDevices' || this.#isRetry(order);
      if (incarnation > order.targetIncarnation && lifecycle.can('targetRestarted')) {
        this.#withdraw(work, 'targetRestarted', 'it has come back with a new life');
      } else if (isRetry && lifecycle.can('targetReachable') && this.#returning.isReturning(target)) {
        this.#withdraw(work, 'targetReachable', 'it is heard again');
      } else if (lifecycle.state === 'probingDevices' && this.#devicesBack.isOver(target)) {
        this.#devicesBack.end(target);
        this.#begin(work);
      } else if (lifecycle.state === 'awaitingAgent' && this.#elsewhere.busyUntilMs(target) <= nowMs) {
        if (!this.#elsewhere.proofOf(target, order.targetIncarnation)) this.#begin(work);
      }
    }
    for (const { target, targetIncarnation, method, device } of this.#elsewhere.proofs()) {
      const work = this.#work.get(target);
      // Only a request that has not reached the devices adopts the proof of an earlier leader.
      if (method === null || (work && !work.lifecycle.can('begin'))) continue;
      const reason = 'an agent confirmed it to the leader before';
      const order = work?.order ?? this.#orderFor({ target, targetIncarnation, method }, reason);
      this.#settle({ order, ok: true, method, device, reason });
    }
  }

  #withdraw({ order, lifecycle }: Work, event: 'targetRestarted' | 'targetReachable', reason: string): void {
    lifecycle.send(event);
    this.desk.cancel(order.target);
    this.#finish(order.target, false, reason);
  }

  /** A device that fails once has its whims; one that goes on failing was out of reach, and others with it. */
  #askFirst(work: Work): void {
    const { target } = work.order;
    const { detectionMs, linksReturnMs } = this.#context.timing;
    const devices = [...new Set(this.levelsAgainst(target).flat())].flatMap((device) => {
      const hosts = this.hosts.of({ device, action: 'reboot', proves: true }, target);
      const member = hosts.find((name) => name !== target);
      return member === undefined ? [] : [{ device, member }];
    });
    work.lifecycle.send('probeDevices');
    this.#work.set(target, work);
    this.#devicesBack.ask(
      target,
      devices,
      this.desk.backOff.failures(target) > 1 ? linksReturnMs : detectionMs,
    );
  }

  #settle(outcome: FenceOutcome): void {
    const { order, ok, device, method, reason, tookMs } = outcome;
    const { outbox, wallMs, nowMs, membership } = this.#context;
    const report = this.#report(order, ok ? 'done' : 'failed', device);
    this.#keep(ok ? report : { ...report, error: reason });
    const { target, targetIncarnation, action } = order;
    if (!ok) {
      outbox.log('error', 'fencing-failed', `fencing ${target} failed: ${reason}`, {
        target,
        targetIncarnation,
        action,
        reason,
      });
      this.#finish(target, false, reason);
      return;
    }
    const done = { target, targetIncarnation, device, action };
    outbox.log('warn', 'fenced', `${target} is fenced by ${device}`, done);
    if (action === 'on') {
      this.#finish(target, true, reason);
      return;
    }
    const life = membership.peer(target)?.incarnation ?? 0;
    if (method !== 'fabric') this.#reset.set(target, { life, atMs: nowMs });
    const keeps = method === 'fabric' ? this.#notBehindFabric(target) : [];
    const took = tookMs === undefined ? {} : { tookMs };
    const proof = {
      kind: 'proof',
      target,
      targetIncarnation,
      method,
      device,
      atMs: wallMs,
      ...took,
    } as const;
    this.#prove(order, keeps.length === 0 ? proof : { ...proof, keeps });
  }

  /** Takes over what this member had proven before it led: of two voters it could lead only with that. */
  record(proof: Proof): void {
    const order = this.#orderFor(proof, `proven by ${proof.device}`);
    this.#keep(this.#report(order, 'done', proof.device));
    this.#prove(order, proof);
  }

  /** Has the log record a proof. Until it has, orders about the same life wait, or it would be fenced once more. */
  #prove(order: FenceOrder, proof: Proof): void {
    const { target } = order;
    const known = this.#work.get(target);
    // A proof that the present request did not obtain, such as that of a withdrawn request, gets its own lifecycle.
    const lifecycle = known?.lifecycle.can('propose') ? known.lifecycle : new FenceLifecycle();
    this.#work.set(target, { order, done: known?.done ?? [], lifecycle: lifecycle.send('propose') });
    this.#context.replica.propose([proof], (outcomes) => {
      if (outcomes !== null) this.#finish(target, true, 'proof is committed');
      // Nobody can tell yet whether it is recorded. Who asked for it looks into the log (`RequestDesk`).
      else this.#work.delete(target);
    });
  }

  /** Rule 18: what the target holds and a cut through storage or network does not end. */
  #notBehindFabric(target: string): string[] {
    const { state } = this.#context.replica;
    if (state.featureLevel < KNOWS_KEEPS) return [];
    const isBehind = behindFabric(state.configuration.configuration);
    const held = [...state.holders].filter(([, holders]) => holders.some(({ node }) => node === target));
    return held.map(([instance]) => instance).filter((each) => !isBehind(holdingSubject(each).resource));
  }

  #finish(target: string, proven: boolean, reason: string): void {
    const done = this.#work.get(target)?.done ?? [];
    this.#work.delete(target);
    this.#devicesBack.end(target);
    for (const each of done) each(proven, reason);
  }

  #configure(): void {
    const { replica, fenceSetup } = this.#context;
    const { facts } = replica;
    fenceSetup.configure(this.desk);
    this.desk.backOff.maxAttempts = Math.max(1, facts.value('fencing-max-attempts'));
    this.desk.backOff.recheckMs =
      facts.value('cluster-recheck-interval') || optionValue('cluster-recheck-interval', undefined);
  }

  #keep(report: FenceReport): void {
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
