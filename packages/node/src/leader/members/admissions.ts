import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { Hello } from '@holdfast/protocol';
import type { LeaseDesk } from '../../authority/lease-desk.ts';
import type { NodeContext } from '../../node-context.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import { RepeatedResets } from '../fencing/repeated-resets.ts';
import { type RemainsParts, remainsOf } from '../ownership/remains.ts';
import type { PlanSchedule } from '../transitions/plan-schedule.ts';
import { LossJudge } from './loss-judge.ts';
import type { MemberBoard } from './member-board.ts';
import { isPresent, leansOnWitness, VoterList } from './voter-list.ts';

/** The leader components that `Admissions` uses. */
export interface AdmissionParts extends RemainsParts {
  readonly leases: LeaseDesk;
  readonly fencing: FenceCoordinator;
  readonly schedule: PlanSchedule;
}

/** A node that may leave, with the instances that go on running there in maintenance. */
interface Leaver {
  readonly record: MemberRecord;
  readonly keeps: readonly string[];
}

/** Decides on the leader which nodes are admitted, declared lost or released (rules 6, 11, 13, 17). */
export class Admissions {
  readonly losses: LossJudge;
  readonly voters: VoterList;
  readonly resets: RepeatedResets;
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #fencing: FenceCoordinator;
  readonly #schedule: PlanSchedule;
  readonly #parts: RemainsParts;
  /** The latest hello per node, with the peer id that the name had when it arrived. */
  readonly #hellos = new Map<string, { readonly hello: Hello; readonly peerId: string | undefined }>();
  /** Nodes for which a log entry is in flight. */
  readonly #busy = new Set<string>();
  /** Peer ids for which an `outdated` log entry is in flight. */
  readonly #marking = new Set<string>();
  /** Per node, when this leader first saw it recorded as lost. */
  readonly #lostHereSinceMs = new Map<string, number>();
  /** Per node that has not reported yet, when to request its report. */
  readonly #askAtMs = new Map<string, number>();
  #againAtMs = NEVER;

  constructor(context: NodeContext, { board, leases, fencing, schedule, current, planner }: AdmissionParts) {
    this.#context = context;
    this.#board = board;
    this.#fencing = fencing;
    this.#schedule = schedule;
    this.#parts = { board, current, planner };
    this.losses = new LossJudge(context, fencing, leases);
    this.voters = new VoterList(context);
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
      outbox.log('error', 'member-outdated', `the store of ${name} is older than what it has promised`, {
        node: name,
        problem,
      });
      this.#again(0);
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
      this.#schedule.renewed(`${from} wants to leave`);
    });
  }

  advance(): void {
    this.#againAtMs = NEVER;
    const { state } = this.#context.replica;
    for (const record of [...state.members.values()]) {
      if (this.#busy.has(record.name)) continue;
      this.#considerHello(record);
      if (record.status === 'admitted') this.#considerLoss(record);
      if (record.status === 'admitted') this.#askForReport(record);
      if (record.status === 'lost' || this.#isHalfProven(record)) this.#considerWatchdog(record);
      else this.#lostHereSinceMs.delete(record.name);
      if (record.leaving && !state.stopAll && !this.#busy.has(record.name)) this.#considerRelease(record);
    }
    if (state.stopAll) this.#considerReleaseOfAll();
    this.voters.advance();
  }

  nextDeadlineMs(): number {
    return Math.min(this.#againAtMs, this.voters.nextDeadlineMs());
  }

  #considerHello(record: MemberRecord): void {
    const said = this.#hellos.get(record.name);
    if (!said) return;
    // The name now belongs to another identity, and this hello came from the previous one.
    if (said.peerId !== record.peerId) {
      this.#hellos.delete(record.name);
      return;
    }
    const { hello } = said;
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
    // A new node that reuses a name must first raise its incarnation above that of its predecessor.
    const dead = known && record.status !== 'lost' && record.status !== 'admitted';
    if (incarnation < record.incarnation || dead || (known && record.status === 'admitted')) {
      this.#hellos.delete(record.name);
      return;
    }
    // Fencing in progress finishes first, and a node that came back during it must show that it was not hit. A lost
    // incarnation is readmitted only once its links are healthy again.
    if (this.#fencing.isFencing(record.name) || this.#fencing.mayHaveReset(record.name, incarnation)) {
      this.#again(this.#context.timing.heartbeatMs);
      return;
    }
    const { self } = this.#context.replica.consensus;
    const alive = record.name === self || this.#context.membership.stateOf(record.name) === 'alive';
    if (this.resets.mustWait(record.name, alive) || !alive) {
      this.#again(this.#context.timing.heartbeatMs);
      return;
    }
    this.#hellos.delete(record.name);
    this.#parts.current.memberGone(record.name);
    const { featureLevel, life } = hello;
    this.#board.admitting.add(record.name);
    const admission = { node: record.name, incarnation, life, featureLevel, atMs: this.#context.wallMs };
    this.#commit(record.name, { kind: 'admit', ...admission }, () => {
      const { outbox } = this.#context;
      outbox.log('info', 'member-admitted', `${record.name} is acknowledged`, {
        node: record.name,
        incarnation,
      });
      this.#schedule.renewed(`${record.name} joined`);
    });
  }

  /** Requests a full report. A node that returned without a restart assumes that this leader still has its state. */
  #askForReport({ name, incarnation }: MemberRecord): void {
    if (this.#board.current(name, incarnation)) {
      this.#askAtMs.delete(name);
      return;
    }
    const { nowMs, timing, outbox, replica } = this.#context;
    const askAtMs = this.#askAtMs.get(name) ?? nowMs + timing.repeatMs;
    if (askAtMs <= nowMs) {
      outbox.send(name, { kind: 'reportReceived', term: replica.consensus.term, incarnation, sequence: 0 });
    }
    const nextMs = askAtMs <= nowMs ? nowMs + timing.repeatMs : askAtMs;
    this.#askAtMs.set(name, nextMs);
    this.#again(nextMs - nowMs);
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
      if (dueMs < NEVER) this.#again(dueMs - nowMs);
      return;
    }
    this.losses.declared(name);
    const unsafe = this.losses.releasesWithoutProof(record);
    const heardMs = membership.peer(name)?.lastHeardMs;
    const silence = heardMs === undefined ? {} : { silentMs: nowMs - heardMs };
    this.#commit(name, { kind: 'lost', node: name, incarnation, unsafe, atMs: wallMs }, () => {
      outbox.log('warn', 'member-lost', `${name} is lost`, { node: name, incarnation, unsafe, ...silence });
      this.#board.drop(name);
      this.#parts.current.memberGone(name);
      this.#schedule.renewed(`${name} is lost`);
    });
  }

  /** Returns true if a leaving node has announced its exit, which it does only once nothing is active on it. */
  #hasExitedCleanly({ name, incarnation, leaving }: MemberRecord): boolean {
    const { membership, replica } = this.#context;
    if (!leaving || membership.stateOf(name) !== 'left') return false;
    return membership.peer(name)?.incarnation === incarnation && !replica.state.holdings.mayHold(name);
  }

  /** Returns true if the node was fabric-fenced but still owns instances that do not need the fabric (rule 18). */
  #isHalfProven({ name, status, watchdogMs }: MemberRecord): boolean {
    if (status !== 'fenced' || watchdogMs === null) return false;
    const all = [...this.#context.replica.state.holders.values()];
    return all.some((holders) => holders.some(({ node }) => node === name));
  }

  /**
   * Commits fencing by watchdog (rule 11). This leader has a majority, and the lost node had committed an armed
   * watchdog that it feeds only while its lease holds. After the lease plus twice the timeout, the node has been reset.
   * The factor of two covers clock drift.
   */
  #considerWatchdog({ name, incarnation, watchdogMs }: MemberRecord): void {
    if (watchdogMs === null) return;
    const { nowMs, wallMs, timing, outbox } = this.#context;
    const sinceMs = this.#lostHereSinceMs.get(name) ?? nowMs;
    this.#lostHereSinceMs.set(name, sinceMs);
    const dueMs = sinceMs + 2 * watchdogMs + timing.leaseMs;
    if (nowMs < dueMs) {
      this.#again(dueMs - nowMs);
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
      const text = `${name} has been reset by its watchdog`;
      outbox.log('warn', 'fenced', text, { target, targetIncarnation, device, action: 'reboot' });
      this.#schedule.renewed(`the watchdog of ${name} has ended it`);
    });
  }

  #considerRelease(record: MemberRecord): void {
    const keeps = remainsOf(record, this.#context, this.#parts);
    if (!keeps) return;
    const { replica, nowMs, timing } = this.#context;
    const { name } = record;
    const { members } = replica.consensus.members;
    const isSelf = name === replica.consensus.self;
    const rest = members.voters.filter((voter) => voter.name !== name);
    const heir = rest.find((voter) => !voter.witness && isPresent(this.#context, voter.name));
    if (isSelf && heir) {
      this.#again(timing.heartbeatMs);
      replica.consensus.transferLeadership(heir.name, nowMs);
      return;
    }
    const votes = findVoter(members, name) !== undefined;
    // This also covers a node that started to leave in a cluster-wide stop that a later admission cancelled.
    if (votes && !isSelf && !leansOnWitness(rest)) {
      const refused = replica.proposeMembershipChange(
        { type: 'demote', member: name, details: 'leave' },
        nowMs,
      );
      this.#again(timing.heartbeatMs);
      if (refused && refused.reason !== 'no-majority-after' && refused.reason !== 'weight-not-one') return;
      if (!refused) return;
    }
    if (isSelf && this.#anyoneElsePresent(name)) {
      this.#again(timing.heartbeatMs);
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
      const keeps = remainsOf(record, this.#context, this.#parts);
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
          outbox.log('info', 'member-left', `${node} left`, { node, incarnation });
          this.#board.drop(node);
          this.#schedule.renewed(`${node} left`);
          outbox.send(node, { kind: 'released', incarnation });
        }
        this.#again(0);
      },
    );
  }

  /**
   * Returns true if the leader, which leaves last, must still wait for another node. A witness does not count, as it
   * runs no resources. A voter that is merely suspected or has just reconnected does, as it would be left without a
   * majority.
   */
  #anyoneElsePresent(self: string): boolean {
    const { state, consensus } = this.#context.replica;
    for (const { name, witness, status } of state.members.values()) {
      if (name === self || witness) continue;
      if (isPresent(this.#context, name) || (status === 'admitted' && consensus.follows(name))) return true;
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
      this.#board.admitting.delete(name);
      if (outcomes !== null) done();
      this.#again(0);
    });
  }

  #again(afterMs: number): void {
    this.#againAtMs = Math.min(this.#againAtMs, this.#context.nowMs + afterMs);
  }
}
