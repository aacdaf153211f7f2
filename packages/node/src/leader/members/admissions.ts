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

/** Parts of the leader that the care for the member list takes into account. */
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

/** The leader's care for the member list: who is admitted, lost or leaving (rules 6, 11, 13, 17). */
export class Admissions {
  readonly losses: LossJudge;
  readonly voters: VoterList;
  readonly resets: RepeatedResets;
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #fencing: FenceCoordinator;
  readonly #schedule: PlanSchedule;
  readonly #parts: RemainsParts;
  /** With the identity that the name had when it was said. */
  readonly #hellos = new Map<string, { readonly hello: Hello; readonly peerId: string | undefined }>();
  /** Members about which a command is on its way into the log. */
  readonly #busy = new Set<string>();
  /** Identities about whose store a command is on its way into the log. */
  readonly #marking = new Set<string>();
  /** Time since which this leader has seen the log call a member lost. */
  readonly #lostHereSinceMs = new Map<string, number>();
  /** Members that have not reported yet -> when to ask them. */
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

  /** Rule 16: the store of a member is older than what it has promised. */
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
    // Another machine has the name now: lives of the one before are none of its own.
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
    // A new machine under an old name has to learn first how many lives came before its own.
    const dead = known && record.status !== 'lost' && record.status !== 'admitted';
    if (incarnation < record.incarnation || dead || (known && record.status === 'admitted')) {
      this.#hellos.delete(record.name);
      return;
    }
    // Fencing under way ends first, and a machine that came back in the middle of it has to show that it was not hit; a
    // life that was lost is readmitted only when it is heard well again.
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

  /** A member that came back without a restart believes that this leader knows it already. */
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

  /** True if a node that was shutting down has said goodbye, which it does only once nothing is active on it. */
  #hasExitedCleanly({ name, incarnation, leaving }: MemberRecord): boolean {
    const { membership, replica } = this.#context;
    if (!leaving || membership.stateOf(name) !== 'left') return false;
    return membership.peer(name)?.incarnation === incarnation && !replica.state.holdings.mayHold(name);
  }

  /** Rule 18: cut off from storage or network, with something left that does not need it. */
  #isHalfProven({ name, status, watchdogMs }: MemberRecord): boolean {
    if (status !== 'fenced' || watchdogMs === null) return false;
    const all = [...this.#context.replica.state.holders.values()];
    return all.some((holders) => holders.some(({ node }) => node === name));
  }

  /**
   * Rule 11: this leader has a majority, the lost member had committed an armed watchdog, and feeds it only while its
   * own lease holds. After lease and twice the timeout it has ended; the factor covers errors of its clock's rate.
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
    // This includes a node that began to leave in a cluster-wide stop, which the admission of another node has ended.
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
    // Anonymous instances and shared roles get their holdings here.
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
   * The leader goes last. For a witness alone it need not wait: that has nothing to be led for. It does wait for a
   * voter that is merely suspected or has only just reconnected, which would be left without a majority.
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
