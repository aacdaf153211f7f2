import {
  awaitsReset,
  isBelowFloor,
  isLimited,
  isReachable,
  type NodeRecord,
  type ReportRegistry,
} from '@holdfast/cluster-state';
import type { TransitionSchedule } from '@holdfast/planning';
import type { Hello } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import type { NodeContext } from '../../node-context.ts';
import { KeyedProposals } from '../../replicated/keyed-proposals.ts';
import { WAITS } from '../../waits.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import type { LeftRunningParts } from '../ownership/instances-left-running.ts';
import { Departures } from './departures.ts';
import { Flapping } from './flapping.ts';
import { NodeLossPolicy } from './node-loss-policy.ts';
import { VoterReconciler } from './voter-reconciler.ts';

/** The leader components that `Admissions` uses. */
export interface AdmissionParts extends LeftRunningParts {
  readonly leases: LeaseGranter;
  readonly fencing: FenceCoordinator;
  readonly schedule: TransitionSchedule;
}

/** Decides on the leader which nodes are admitted or declared lost (rules 6, 11, 17). */
export class Admissions {
  readonly losses: NodeLossPolicy;
  readonly departures: Departures;
  readonly voters: VoterReconciler;
  readonly flapping: Flapping;
  /** The number of `stopAll` entries in flight. An admission that follows one in the log must not undo it. */
  stopAllProposals = 0;
  readonly #context: NodeContext;
  readonly #reports: ReportRegistry;
  readonly #fencing: FenceCoordinator;
  readonly #schedule: TransitionSchedule;
  readonly #parts: LeftRunningParts;
  /** The latest hello per node, with the peer id that the name had when it arrived. */
  readonly #hellos = new Map<string, { readonly hello: Hello; readonly peerId: string | undefined }>();
  /** Nodes for which a log entry is in flight. */
  readonly #busy: KeyedProposals<string>;
  /** Peer ids for which an `outdated` log entry is in flight. */
  readonly #marking: KeyedProposals<string>;
  #hadWatchdogFencing = false;
  /** Per node that has not reported yet, when to request its report. */
  readonly #reportDueMs = new Map<string, number>();

  constructor(
    context: NodeContext,
    { reports, leases, fencing, schedule, current, planner }: AdmissionParts,
  ) {
    this.#context = context;
    this.#busy = new KeyedProposals(context.replica);
    this.#marking = new KeyedProposals(context.replica);
    this.#reports = reports;
    this.#fencing = fencing;
    this.#schedule = schedule;
    this.#parts = { reports, current, planner };
    this.flapping = new Flapping(context, {
      isBusy: (name) => current.isBusy(name),
      history: fencing.history,
    });
    this.losses = new NodeLossPolicy(context, leases, this.flapping);
    this.departures = new Departures(context, { ...this.#parts, fencing, schedule }, this.#busy);
    this.voters = new VoterReconciler(context);
  }

  hello(from: string, hello: Hello): void {
    if (hello.isResetting) this.#fencing.watchdogs.acknowledged(from, hello.incarnation);
    this.#hellos.set(from, { hello, peerId: this.#context.replica.state.members.get(from)?.peerId });
  }

  /** Records that a node's store is older than state that it has acknowledged (rule 16). */
  outdated(name: string, peerId: string, problem: string): void {
    const { replica, wallMs, outbox } = this.#context;
    const record = replica.state.members.get(name);
    if (record?.peerId !== peerId || record.outdated || this.#marking.has(peerId)) return;
    this.#marking.propose([peerId], [{ kind: 'outdated', node: name, peerId, problem, atMs: wallMs }], () => {
      outbox.log('error', 'member-outdated', `the store of ${name} is outdated: it lacks acknowledged data`, {
        node: name,
        problem,
      });
      this.#context.dirtyFlags.dirty = true;
    });
  }

  advance(): void {
    const { state } = this.#context.replica;
    for (const record of [...state.members.values()]) {
      if (this.#busy.has(record.name)) continue;
      if (record.status !== 'admitted') this.flapping.observeAbsent(record.name);
      if (this.#considerWatchdog(record)) continue;
      this.#considerHello(record);
      if (record.status === 'admitted') this.#considerLoss(record);
      if (record.status === 'admitted') this.#requestReport(record);
      this.departures.consider(record);
    }
    this.departures.considerStopOfAll();
    if (this.#hadWatchdogFencing !== (!this.#fencing.enabled && this.#fencing.watchdogs.replacesDevices())) {
      this.#hadWatchdogFencing = !this.#hadWatchdogFencing;
      this.#schedule.invalidateAndRetry('the availability of watchdog fencing changed');
    }
    this.voters.advance();
  }

  /** Admits nodes and gives them their votes, but judges none. */
  admitOnly(): void {
    for (const record of [...this.#context.replica.state.members.values()])
      if (!this.#busy.has(record.name)) this.#considerHello(record);
    this.voters.advance();
  }

  #considerHello(record: NodeRecord): void {
    const received = this.#hellos.get(record.name);
    if (!received) return;
    // The name now belongs to another identity, and this hello came from the previous one.
    if (received.peerId !== record.peerId) {
      this.#hellos.delete(record.name);
      return;
    }
    const { hello } = received;
    const { incarnation } = hello;
    const known = incarnation === record.incarnation;
    if (known && record.status === 'admitted') {
      const { watchdogMs: timeoutMs, watchdogRound: round } = hello;
      const commands = this.#timingOf(record, hello);
      if (round > record.watchdogRound)
        commands.push({ kind: 'watchdog', node: record.name, incarnation, timeoutMs, round });
      this.#hellos.delete(record.name);
      if (commands.length > 0) this.#commit(record.name, commands, () => undefined);
      return;
    }
    // Ignore stale hellos. A new node that reuses a name must first raise its incarnation above its predecessor's.
    if (incarnation < record.incarnation || (known && record.status !== 'lost') || hello.isResetting) {
      this.#hellos.delete(record.name);
      return;
    }
    if (this.#mustWait(record, incarnation)) {
      this.#context.timers.after('admission', this.#context.timing.heartbeatMs);
      return;
    }
    this.#hellos.delete(record.name);
    this.#admit(record, hello);
  }

  #mustWait(record: NodeRecord, incarnation: number): boolean {
    const { name } = record;
    const { replica, waits } = this.#context;
    const { self } = replica.consensus;
    const fencing = this.#fencing;
    const isResetting = awaitsReset(record) && fencing.watchdogs.isWaitingFor(name);
    // A node that came back during its fencing must show that it was not reset.
    if (isResetting || fencing.isFencing(name) || fencing.mayHaveReset(name, incarnation))
      return waits.lasts(WAITS.fencingFirst, name);
    const isAlive = isReachable(this.#context, name);
    if (waits.lasts(WAITS.flapping, name, this.flapping.admissionAtMs(name, isAlive))) return true;
    if (!isAlive) return waits.lasts(WAITS.unstableLinks, name);
    // A node that is admitted after the entry that releases all others would be left without a leader.
    return this.#isStoppingAll && this.#busy.has(self);
  }

  #admit(record: NodeRecord, hello: Hello): void {
    const { incarnation, featureLevel, life } = hello;
    const { wallMs: atMs } = this.#context;
    this.#parts.current.memberGone(record.name);
    this.#reports.admitting.add(record.name);
    const commands = this.#timingOf(record, hello);
    commands.unshift({ kind: 'admit', node: record.name, incarnation, life, featureLevel, atMs });
    // An admission resumes a stopped cluster. During the stop, the node must stop with the others instead.
    if (this.#isStoppingAll)
      commands.push({ kind: 'stopAll', origin: `the admission of ${record.name}`, atMs });
    this.#commit(record.name, commands, () => {
      const { outbox } = this.#context;
      outbox.log('info', 'member-admitted', `${record.name} joined the cluster`, {
        node: record.name,
        incarnation,
      });
      this.#schedule.invalidateAndRetry(`${record.name} joined the cluster`, 'membership');
    });
  }

  #timingOf(record: NodeRecord, { incarnation, detectionMs, timingIndex }: Hello): ReplicatedCommand[] {
    const { state } = this.#context.replica;
    // An older daemon may still have to read an entry below the floor.
    if (detectionMs === undefined || detectionMs === record.detectionMs || isBelowFloor(state)) return [];
    // A node that has yet to apply a change of the timing may adopt a longer timeout than it states.
    if (timingIndex !== state.timing.detection?.index) return [];
    return [{ kind: 'timing', node: record.name, incarnation, detectionMs }];
  }

  /** Whether a daemon that was running during `cluster stop --all` is still running, or the order is in flight. */
  get #isStoppingAll(): boolean {
    const { replica, membership, options, incarnation: own } = this.#context;
    if (!replica.state.stopAll) return this.stopAllProposals > 0;
    return [...replica.state.members.values()].some(({ name, status, incarnation }) =>
      name === options.name
        ? incarnation === own
        : status === 'admitted' && membership.peer(name)?.incarnation === incarnation,
    );
  }

  /** Requests a full report, because a node that returned without a restart assumes that this leader has its state. */
  #requestReport({ name, incarnation }: NodeRecord): void {
    if (this.#reports.current(name, incarnation)) {
      this.#reportDueMs.delete(name);
      return;
    }
    const { nowMs, timing, timers, outbox, replica } = this.#context;
    let dueMs = this.#reportDueMs.get(name) ?? nowMs + timing.repeatMs;
    if (timers.hasPassed('missing report', dueMs)) {
      outbox.send(name, { kind: 'reportReceived', term: replica.consensus.term, incarnation, sequence: 0 });
      dueMs = timers.after('missing report', timing.repeatMs);
    }
    this.#reportDueMs.set(name, dueMs);
  }

  #considerLoss(record: NodeRecord): void {
    const { name, incarnation } = record;
    const { nowMs, wallMs, replica, membership, outbox } = this.#context;
    if (name === replica.consensus.self) return;
    if (this.departures.releaseIfExited(record) || !this.losses.isLost(record)) return;
    this.losses.declared(name);
    const unsafe = this.losses.releasesWithoutConfirmation(record);
    const receivedMs = membership.peer(name)?.lastHeardMs;
    const silence = receivedMs === undefined ? {} : { silentMs: nowMs - receivedMs };
    const { state, facts } = replica;
    const held = unsafe ? [...state.ownershipRecords.heldAt(name)] : [];
    const keeps = held.filter((each) => !isLimited(state, facts, each));
    const lost = { kind: 'lost', node: name, incarnation, unsafe, atMs: wallMs } as const;
    this.#commit(name, [keeps.length > 0 ? { ...lost, keeps } : lost], () => {
      outbox.log('warn', 'member-lost', `${name} is lost`, { node: name, incarnation, unsafe, ...silence });
      this.#forget(name, `${name} is lost`);
    });
  }

  #forget(name: string, cause: string): void {
    this.#reports.drop(name);
    this.#parts.current.memberGone(name);
    this.#schedule.nodeFailed(cause);
  }

  /** Commits the next step of fencing by watchdog (rule 11). Returns true if one was due. */
  #considerWatchdog(record: NodeRecord): boolean {
    const { replica, outbox } = this.#context;
    const { name: target, incarnation: targetIncarnation } = record;
    const next = this.#fencing.watchdogs.next(record);
    if (!next) return false;
    this.#commit(target, [next], () => {
      if (replica.state.members.get(target)?.status !== (next.kind === 'reset' ? 'lost' : 'fenced')) return;
      const fields = { target, targetIncarnation };
      if (next.kind === 'reset') this.#forget(target, `${target} was ordered to reset itself`);
      else if (next.wasReset) {
        outbox.log('warn', 'fenced', `${target} was reset by its watchdog`, {
          ...fields,
          device: next.device,
          action: 'reboot',
        });
        this.#schedule.nodeFailed(`${target} was fenced by its watchdog`);
      } else {
        outbox.log(
          'warn',
          'watchdog-expired',
          `${target} has stopped its resources, or its watchdog has reset it`,
          fields,
        );
        this.#schedule.nodeFailed(`the watchdog timeout of ${target} has passed`);
      }
    });
    return true;
  }

  #commit(name: string, commands: readonly ReplicatedCommand[], done: () => void): void {
    this.#busy.propose([name], commands, (outcomes) => {
      this.#reports.admitting.delete(name);
      if (outcomes !== null) done();
      this.#context.dirtyFlags.dirty = true;
    });
  }
}
