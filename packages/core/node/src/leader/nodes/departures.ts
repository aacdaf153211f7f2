import {
  hasExited,
  isFollowing,
  isPresent,
  type NodeRecord,
  type ReportRegistry,
  unconfirmedNodes,
  witnessHasVeto,
} from '@holdfast/cluster-state';
import { findVoter, isMajority } from '@holdfast/consensus';
import type { TransitionSchedule } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import type { KeyedProposals } from '../../replicated/keyed-proposals.ts';
import { WAITS } from '../../waits.ts';
import type { FenceCoordinator } from '../fencing/fence-coordinator.ts';
import { instancesLeftRunning, type LeftRunningParts } from '../ownership/instances-left-running.ts';
import { lockCommands } from './shutdown-locks.ts';

interface DepartureParts extends LeftRunningParts {
  readonly fencing: FenceCoordinator;
  readonly schedule: TransitionSchedule;
}

/** A node that may leave, with the instances that go on running there in maintenance. */
interface Leaver {
  readonly record: NodeRecord;
  readonly keeps: readonly string[];
}

/** How long a stop of the whole cluster waits for fencing. The daemons give up after a minute. */
const STOP_ALL_FENCING_MS = 45_000;
/** How long the source of a migration stays for the probe on its target. */
const ARRIVAL_MS = 20_000;

/**
 * Takes a node out of the cluster at its request (rule 13). Its resources stop first. It then gives up the leadership
 * and its vote, and is released last.
 */
export class Departures {
  readonly #context: NodeContext;
  readonly #parts: LeftRunningParts;
  readonly #reports: ReportRegistry;
  readonly #fencing: FenceCoordinator;
  readonly #schedule: TransitionSchedule;
  readonly #busy: KeyedProposals<string>;
  #stopAllSinceMs = NEVER;
  /** Since when each leaving node has been kept only for the outcome of a migration. */
  readonly #arrivalSinceMs = new Map<string, number>();

  /** @param busy the nodes for which a log entry is in flight, be it of an admission, a loss or a departure */
  constructor(context: NodeContext, parts: DepartureParts, busy: KeyedProposals<string>) {
    this.#context = context;
    this.#parts = parts;
    this.#reports = parts.reports;
    this.#fencing = parts.fencing;
    this.#schedule = parts.schedule;
    this.#busy = busy;
  }

  leave(from: string, incarnation: number, demote: boolean): void {
    const record = this.#context.replica.state.members.get(from);
    if (record?.incarnation !== incarnation) return;
    if (record.status === 'left') {
      this.#sendReleased(from, incarnation);
      return;
    }
    if (record.leaving || this.#busy.has(from)) return;
    this.#arrivalSinceMs.delete(from);
    const locks = record.status === 'admitted' ? lockCommands(this.#context, from) : [];
    this.#busy.propose(
      [from],
      [{ kind: 'leaving', node: from, incarnation, demote }, ...locks],
      (outcomes) => {
        if (outcomes !== null)
          this.#schedule.invalidateAndRetry(`${from} is leaving the cluster`, 'membership');
        this.#context.dirtyFlags.dirty = true;
      },
    );
  }

  /** Releases a leaving node that has announced its exit, which it does only once nothing is active on it. */
  releaseIfExited(record: NodeRecord): boolean {
    const { ownershipRecords } = this.#context.replica.state;
    if (!record.leaving || !hasExited(this.#context, record) || ownershipRecords.mayHold(record.name))
      return false;
    this.#release([{ record, keeps: [] }]);
    return true;
  }

  /** Takes the next step for a node that leaves by itself. */
  consider(record: NodeRecord): void {
    const { replica, timers, timing, waits } = this.#context;
    if (!record.leaving || replica.state.stopAll || this.#busy.has(record.name)) return;
    const keeps = instancesLeftRunning(record, this.#context, this.#parts);
    if (!keeps) {
      if (record.status === 'admitted') waits.lasts(WAITS.leaving, record.name);
      return;
    }
    const isNeeded =
      this.#awaitsArrival(record.name) ||
      (record.name === replica.consensus.self ? this.#handOver() : this.#takeVote(record.name));
    if (isNeeded) timers.after('release of a node', timing.heartbeatMs);
    else this.#release([{ record, keeps }]);
  }

  /**
   * When the whole cluster stops, every node stays until the services of all have stopped, and one entry releases them
   * all, the leader included. A node that exited before that entry would be lost to the next leader, and fenced.
   */
  considerStopOfAll(): void {
    if (!this.#context.replica.state.stopAll) {
      this.#stopAllSinceMs = NEVER;
      return;
    }
    if (this.#awaitsFencing() || this.#reports.admitting.size > 0) return;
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

  /** Returns true while a guest that has left the node may have arrived. Without its source, it would be restarted. */
  #awaitsArrival(source: string): boolean {
    const { replica, nowMs } = this.#context;
    const { ownershipRecords, members } = replica.state;
    const isOpen = ownershipRecords.arriving
      .values()
      .flatMap((instance) => ownershipRecords.owners.get(instance) ?? [])
      .some(({ node, from }) => from?.node === source && members.get(node)?.status === 'admitted');
    if (isOpen) return nowMs < this.#arrivalSinceMs.getOrInsert(source, nowMs) + ARRIVAL_MS;
    this.#arrivalSinceMs.delete(source);
    return false;
  }

  /** Gives the leadership to another voter. Returns true while this node must stay. */
  #handOver(): boolean {
    const { replica, nowMs } = this.#context;
    const { self, members } = replica.consensus;
    const candidates = members.members.voters.filter(({ name, witness }) => name !== self && !witness);
    const successor =
      candidates.find((voter) => isPresent(this.#context, voter.name)) ??
      candidates.find((voter) => isFollowing(this.#context, voter.name));
    if (successor) replica.consensus.transferLeadership(successor.name, nowMs);
    return successor !== undefined || this.#anyoneElsePresent(self);
  }

  /**
   * Demotes a voter, even if it began to leave in a stop of the whole cluster that a later admission cancelled. Returns
   * true while that is in progress. The node keeps its vote if the others would have no majority without it.
   */
  #takeVote(member: string): boolean {
    const { replica, nowMs, timers, timing } = this.#context;
    const { members } = replica.consensus.members;
    const rest = members.voters.filter(({ name }) => name !== member);
    if (findVoter(members, member) === undefined || witnessHasVeto(rest)) return false;
    const refused = replica.proposeMembershipChange({ type: 'demote', member, details: 'leave' }, nowMs);
    timers.after('release of a node', timing.heartbeatMs);
    // A leader that has just taken over has yet to hear from some of the voters.
    const isHere = (name: string) => name === replica.consensus.self || isPresent(this.#context, name);
    return refused?.reason !== 'no-majority-after' || isMajority(rest, isHere);
  }

  /** Returns true if a lost node may still run resources, and its fencing can be expected to succeed in time. */
  #awaitsFencing(): boolean {
    const { replica, nowMs, timing, maintenanceScope } = this.#context;
    this.#stopAllSinceMs = Math.min(this.#stopAllSinceMs, nowMs);
    if (nowMs >= this.#stopAllSinceMs + STOP_ALL_FENCING_MS || maintenanceScope.coversCluster) return false;
    const waits = unconfirmedNodes(replica, maintenanceScope).some(
      ({ name, status, watchdogMs }) =>
        (status !== 'admitted' && status !== 'left' && watchdogMs !== null) ||
        (status === 'lost' && this.#fencing.enabled && !this.#fencing.hasFailed(name)),
    );
    if (waits) this.#context.timers.after('release of a node', timing.heartbeatMs);
    return waits;
  }

  #sendReleased(node: string, incarnation: number): void {
    const { replica, outbox, maintenanceScope } = this.#context;
    const unconfirmed = unconfirmedNodes(replica, maintenanceScope).map(({ name }) => name);
    outbox.send(node, { kind: 'released', incarnation, unconfirmed });
  }

  #release(leavers: readonly Leaver[]): void {
    const { replica, outbox } = this.#context;
    const commands = leavers.map(({ record: { name: node, incarnation }, keeps }) => {
      return { kind: 'left', node, incarnation, ...(keeps.length > 0 ? { keeps } : {}) } as const;
    });
    const ownershipRecords = leavers.flatMap(({ record: { name: node, incarnation }, keeps }) =>
      keeps.map((instance) => ({ instance, node, incarnation })),
    );
    this.#busy.propose(
      commands.map(({ node }) => node),
      ownershipRecords.length > 0 ? [{ kind: 'grant', holdings: ownershipRecords }, ...commands] : commands,
      (outcomes) => {
        for (const { node, incarnation } of commands) {
          if (outcomes === null || replica.state.members.get(node)?.status !== 'left') continue;
          outbox.log('info', 'member-left', `${node} left the cluster`, { node, incarnation });
          this.#reports.drop(node);
          // A command may have been sent while the entry was being committed, such as the stop of a fence device.
          this.#parts.current.memberGone(node);
          this.#schedule.invalidateAndRetry(`${node} left the cluster`, 'membership');
          this.#sendReleased(node, incarnation);
        }
        this.#context.dirtyFlags.dirty = true;
      },
    );
  }

  /**
   * Returns true if the leader, which leaves last, must still wait for another node. A witness does not count, as it
   * runs no resources. A voter that is merely suspected or has just reconnected does count, as it would be left without
   * a majority.
   */
  #anyoneElsePresent(self: string): boolean {
    return [...this.#context.replica.state.members.values()].some(
      ({ name, witness }) =>
        name !== self && !witness && (isPresent(this.#context, name) || isFollowing(this.#context, name)),
    );
  }
}
