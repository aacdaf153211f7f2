import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { Hello } from '@holdfast/protocol';
import type { LeaseGranter } from '../../authority/lease-granter.ts';
import type { NodeContext } from '../../node-context.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import { RepeatedResets } from '../fencing/repeated-resets.ts';
import { instancesLeftRunning, type LeftRunningParts } from '../ownership/instances-left-running.ts';
import type { TransitionSchedule } from '../transitions/computation-schedule.ts';
import { NodeLossPolicy } from './node-loss-policy.ts';
import type { ReportRegistry } from './report-registry.ts';
import { isPresent, VoterReconciler, witnessHasVeto } from './voter-reconciler.ts';

/** The leader components that `Admissions` uses. */
export interface AdmissionParts extends LeftRunningParts {
  readonly leases: LeaseGranter;
  readonly fencing: FenceCoordinator;
  readonly schedule: TransitionSchedule;
}

/** A node that may leave, with the instances that go on running there in maintenance. */
interface Leaver {
  readonly record: MemberRecord;
  readonly keeps: readonly string[];
}

/** Decides on the leader which nodes are admitted, declared lost or released (rules 6, 11, 13, 17). */
export class Admissions {
  readonly losses: NodeLossPolicy;
  readonly voters: VoterReconciler;
  readonly resets: RepeatedResets;
  readonly #context: NodeContext;
  readonly #reports: ReportRegistry;
  readonly #fencing: FenceCoordinator;
  readonly #schedule: TransitionSchedule;
  readonly #parts: LeftRunningParts;
  /** The latest hello per node, with the peer id that the name had when it arrived. */
  readonly #hellos = new Map<string, { readonly hello: Hello; readonly peerId: string | undefined }>();
  /** Nodes for which a log entry is in flight. */
  readonly #busy = new Set<string>();
  /** Peer ids for which an `outdated` log entry is in flight. */
  readonly #marking = new Set<string>();
  readonly #lostHereSinceMs = new Map<string, number>();
  /** Per node that has not reported yet, when to request its report. */
  readonly #reportDueMs = new Map<string, number>();
  #recheckAtMs = NEVER;

  constructor(
    context: NodeContext,
    { reports, leases, fencing, schedule, current, planner }: AdmissionParts,
  ) {
    this.#context = context;
    this.#reports = reports;
    this.#fencing = fencing;
    this.#schedule = schedule;
    this.#parts = { reports, current, planner };
    this.losses = new NodeLossPolicy(context, fencing, leases, current);
    this.voters = new VoterReconciler(context);
    this.resets = new RepeatedResets(context, fencing);
  }

  hello(from: string, hello: Hello): void {
    this.#hellos.set(from, { hello, peerId: this.#context.replica.state.members.get(from)?.peerId });
  }

  /** Records that a node's store is older than state that it has acknowledged (rule 16). */
  outdated(name: string, peerId: string, problem: string): void {
    const { replica, wallMs, outbox } = this.#context;
    const record = replica.state.members.get(name);
    if (record?.peerId !== peerId || record.outdated || this.#marking.has(peerId)) return;
    this.#marking.add(peerId);
    replica.propose([{ kind: 'outdated', node: name, peerId, problem, atMs: wallMs }], () => {
      this.#marking.delete(peerId);
      outbox.log('error', 'member-outdated', `the store of ${name} is outdated: it lacks acknowledged data`, {
        node: name,
        problem,
      });
      this.#recheckIn(0);
    });
  }

  leave(from: string, incarnation: number, demote: boolean): void {
    const record = this.#context.replica.state.members.get(from);
    if (record?.incarnation !== incarnation) return;
    if (record.status === 'left') {
      this.#context.outbox.send(from, { kind: 'released', incarnation });
      return;
    }
    if (record.leaving || this.#busy.has(from)) return;
    this.#commit(from, { kind: 'leaving', node: from, incarnation, demote }, () => {
      this.#schedule.invalidateAndRetry(`${from} is leaving the cluster`);
    });
  }

  advance(): void {
    this.#recheckAtMs = NEVER;
    const { state } = this.#context.replica;
    for (const record of [...state.members.values()]) {
      if (this.#busy.has(record.name)) continue;
      if (record.status !== 'admitted') this.losses.observeAbsent(record.name);
      this.#considerHello(record);
      if (record.status === 'admitted') this.#considerLoss(record);
      if (record.status === 'admitted') this.#requestReport(record);
      if (record.status === 'lost' || this.#isPartlyFenced(record)) this.#considerWatchdog(record);
      else this.#lostHereSinceMs.delete(record.name);
      if (record.leaving && !state.stopAll && !this.#busy.has(record.name)) this.#considerRelease(record);
    }
    if (state.stopAll) this.#considerReleaseOfAll();
    this.voters.advance();
  }

  nextDeadlineMs(): number {
    return Math.min(this.#recheckAtMs, this.voters.nextDeadlineMs());
  }

  #considerHello(record: MemberRecord): void {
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
    if (known && record.status === 'admitted' && hello.watchdogRound > record.watchdogRound) {
      const { watchdogMs: timeoutMs, watchdogRound: round } = hello;
      this.#hellos.delete(record.name);
      this.#commit(
        record.name,
        { kind: 'watchdog', node: record.name, incarnation, timeoutMs, round },
        () => undefined,
      );
      return;
    }
    // Ignore stale hellos. A new node that reuses a name must first raise its incarnation above its predecessor's.
    const dead = known && record.status !== 'lost' && record.status !== 'admitted';
    if (incarnation < record.incarnation || dead || (known && record.status === 'admitted')) {
      this.#hellos.delete(record.name);
      return;
    }
    // Fencing in progress finishes first, and a node that came back during it must show that it was not reset. A lost
    // incarnation is readmitted only once its links are healthy again.
    if (this.#fencing.isFencing(record.name) || this.#fencing.mayHaveReset(record.name, incarnation)) {
      this.#recheckIn(this.#context.timing.heartbeatMs);
      return;
    }
    const { self } = this.#context.replica.consensus;
    const alive = record.name === self || this.#context.membership.stateOf(record.name) === 'alive';
    if (this.resets.mustWait(record.name, alive) || !alive) {
      this.#recheckIn(this.#context.timing.heartbeatMs);
      return;
    }
    this.#hellos.delete(record.name);
    this.#parts.current.memberGone(record.name);
    const { featureLevel, life } = hello;
    this.#reports.admitting.add(record.name);
    const admission = { node: record.name, incarnation, life, featureLevel, atMs: this.#context.wallMs };
    this.#commit(record.name, { kind: 'admit', ...admission }, () => {
      const { outbox } = this.#context;
      outbox.log('info', 'member-admitted', `${record.name} joined the cluster`, {
        node: record.name,
        incarnation,
      });
      this.#schedule.invalidateAndRetry(`${record.name} joined the cluster`);
    });
  }

  /** Requests a full report, because a node that returned without a restart assumes that this leader has its state. */
  #requestReport({ name, incarnation }: MemberRecord): void {
    if (this.#reports.current(name, incarnation)) {
      this.#reportDueMs.delete(name);
      return;
    }
    const { nowMs, timing, outbox, replica } = this.#context;
    const reportDueMs = this.#reportDueMs.get(name) ?? nowMs + timing.repeatMs;
    if (reportDueMs <= nowMs) {
      outbox.send(name, { kind: 'reportReceived', term: replica.consensus.term, incarnation, sequence: 0 });
    }
    const nextMs = reportDueMs <= nowMs ? nowMs + timing.repeatMs : reportDueMs;
    this.#reportDueMs.set(name, nextMs);
    this.#recheckIn(nextMs - nowMs);
  }

  #considerLoss(record: MemberRecord): void {
    const { name, incarnation } = record;
    const { nowMs, wallMs, replica, membership, outbox } = this.#context;
    if (name === replica.consensus.self) return;
    if (this.#hasExitedCleanly(record)) {
      this.#release([{ record, keeps: [] }]);
      return;
    }
    const dueMs = this.losses.lossDueMs(record, membership.stateOf(name));
    if (dueMs > nowMs) {
      if (dueMs < NEVER) this.#recheckIn(dueMs - nowMs);
      return;
    }
    this.losses.declared(name);
    const unsafe = this.losses.releasesWithoutProof(record);
    const receivedMs = membership.peer(name)?.lastHeardMs;
    const silence = receivedMs === undefined ? {} : { silentMs: nowMs - receivedMs };
    this.#commit(name, { kind: 'lost', node: name, incarnation, unsafe, atMs: wallMs }, () => {
      outbox.log('warn', 'member-lost', `${name} is lost`, { node: name, incarnation, unsafe, ...silence });
      this.#reports.drop(name);
      this.#parts.current.memberGone(name);
      this.#schedule.nodeFailed(`${name} is lost`);
    });
  }

  /** Returns true if a leaving node has announced its exit, which it does only once nothing is active on it. */
  #hasExitedCleanly({ name, incarnation, leaving }: MemberRecord): boolean {
    const { membership, replica } = this.#context;
    if (!leaving || membership.stateOf(name) !== 'left') return false;
    return membership.peer(name)?.incarnation === incarnation && !replica.state.holdings.mayHold(name);
  }

  /** Returns true if the node was fabric-fenced but still owns instances or DLM locks (rules 18 and 26). */
  #isPartlyFenced({ name, status, watchdogMs }: MemberRecord): boolean {
    return status === 'fenced' && watchdogMs !== null && this.#context.replica.state.mayBeInUse(name);
  }

  /**
   * Commits fencing by watchdog (rule 11). This leader has a majority, and the log records that the lost node armed a
   * watchdog, which it feeds only while its lease holds. After the lease plus twice the watchdog timeout, the node has
   * therefore been reset. The factor of two covers clock drift.
   */
  #considerWatchdog({ name, incarnation, watchdogMs }: MemberRecord): void {
    if (watchdogMs === null) return;
    const { nowMs, wallMs, timing, outbox } = this.#context;
    const sinceMs = this.#lostHereSinceMs.get(name) ?? nowMs;
    this.#lostHereSinceMs.set(name, sinceMs);
    const dueMs = sinceMs + 2 * watchdogMs + timing.leaseMs;
    if (nowMs < dueMs) {
      this.#recheckIn(dueMs - nowMs);
      return;
    }
    const proof = {
      target: name,
      targetIncarnation: incarnation,
      method: 'watchdog',
      device: 'watchdog',
    } as const;
    this.#commit(name, { kind: 'proof', ...proof, atMs: wallMs }, () => {
      const { target, targetIncarnation, device } = proof;
      const text = `${name} was reset by its watchdog`;
      outbox.log('warn', 'fenced', text, { target, targetIncarnation, device, action: 'reboot' });
      this.#schedule.nodeFailed(`${name} was fenced by its watchdog`);
    });
  }

  #considerRelease(record: MemberRecord): void {
    const keeps = instancesLeftRunning(record, this.#context, this.#parts);
    if (!keeps) return;
    const { replica, nowMs, timing } = this.#context;
    const { name } = record;
    const { members } = replica.consensus.members;
    const isSelf = name === replica.consensus.self;
    const rest = members.voters.filter((voter) => voter.name !== name);
    const successor = rest.find((voter) => !voter.witness && isPresent(this.#context, voter.name));
    if (isSelf && successor) {
      this.#recheckIn(timing.heartbeatMs);
      replica.consensus.transferLeadership(successor.name, nowMs);
      return;
    }
    const votes = findVoter(members, name) !== undefined;
    // Demote the voter first, even if it started to leave in a cluster-wide stop that a later admission cancelled.
    if (votes && !isSelf && !witnessHasVeto(rest)) {
      const refused = replica.proposeMembershipChange(
        { type: 'demote', member: name, details: 'leave' },
        nowMs,
      );
      this.#recheckIn(timing.heartbeatMs);
      if (refused && refused.reason !== 'no-majority-after' && refused.reason !== 'weight-not-one') return;
      if (!refused) return;
    }
    if (isSelf && this.#anyoneElsePresent(name)) {
      this.#recheckIn(timing.heartbeatMs);
      return;
    }
    this.#release([{ record, keeps }]);
  }

  /**
   * When the whole cluster stops, every node stays until the services of all have stopped, and one entry releases them
   * all, the leader included. A node that exited before that entry would be lost to the next leader, and fenced.
   */
  #considerReleaseOfAll(): void {
    const leavers: Leaver[] = [];
    for (const record of this.#context.replica.state.members.values()) {
      if (record.status !== 'admitted') continue;
      if (!record.leaving || this.#busy.has(record.name)) return;
      const keeps = instancesLeftRunning(record, this.#context, this.#parts);
      if (!keeps) return;
      leavers.push({ record, keeps });
    }
    if (leavers.length > 0) this.#release(leavers);
  }

  #release(leavers: readonly Leaver[]): void {
    const { replica, outbox } = this.#context;
    const commands = leavers.map(({ record: { name: node, incarnation }, keeps }) => {
      return { kind: 'left', node, incarnation, ...(keeps.length > 0 ? { keeps } : {}) } as const;
    });
    for (const { node } of commands) this.#busy.add(node);
    // Anonymous clone instances and shared roles have no ownership records yet, and get them here.
    const holdings = leavers.flatMap(({ record: { name: node, incarnation }, keeps }) =>
      keeps.map((instance) => ({ instance, node, incarnation })),
    );
    replica.propose(
      holdings.length > 0 ? [{ kind: 'grant', holdings }, ...commands] : commands,
      (outcomes) => {
        for (const { node, incarnation } of commands) {
          this.#busy.delete(node);
          if (outcomes === null || replica.state.members.get(node)?.status !== 'left') continue;
          outbox.log('info', 'member-left', `${node} left the cluster`, { node, incarnation });
          this.#reports.drop(node);
          this.#schedule.invalidateAndRetry(`${node} left the cluster`);
          outbox.send(node, { kind: 'released', incarnation });
        }
        this.#recheckIn(0);
      },
    );
  }

  /**
   * Returns true if the leader, which leaves last, must still wait for another node. A witness does not count, as it
   * runs no resources. A voter that is merely suspected or has just reconnected does count, as it would be left without
   * a majority.
   */
  #anyoneElsePresent(self: string): boolean {
    const { state, consensus } = this.#context.replica;
    for (const { name, witness, status } of state.members.values()) {
      if (name === self || witness) continue;
      if (isPresent(this.#context, name) || (status === 'admitted' && consensus.isActiveFollower(name)))
        return true;
    }
    return false;
  }

  #commit(
    name: string,
    command: Parameters<NodeContext['replica']['propose']>[0][number],
    done: () => void,
  ): void {
    this.#busy.add(name);
    this.#context.replica.propose([command], (outcomes) => {
      this.#busy.delete(name);
      this.#reports.admitting.delete(name);
      if (outcomes !== null) done();
      this.#recheckIn(0);
    });
  }

  #recheckIn(afterMs: number): void {
    this.#recheckAtMs = Math.min(this.#recheckAtMs, this.#context.nowMs + afterMs);
  }
}
