import { assert } from '@holdfast/ports';
import { ConsensusView } from './consensus-view.ts';
import { appendEntry, becomeFollower, isWitness, resetElectionDeadline, turnMs } from './core.ts';
import { createCore } from './create-core.ts';
import { countOwnVote, electionTimedOut, requestVotes, voteRetryAtMs } from './election.ts';
import { type Entry, type Snapshot, smallEntryBytes } from './entry.ts';
import { noteWriting, noteWritten, stepDownIfDiskHung } from './hung-disk.ts';
import { mayCampaign } from './joint-quorum.ts';
import {
  checkQuorum,
  hasCommittedOwnTerm,
  isTransferringLeadership,
  maybeCommit,
  maybeTransferLeadership,
  sendHeartbeats,
} from './leadership.ts';
import {
  isReachable,
  type MembershipChange,
  type Proposed,
  proposeMembershipChange,
} from './membership-change.ts';
import type { Message } from './message.ts';
import { type ConsensusOptions, resolveOptions } from './options.ts';
import type { Outputs } from './outputs.ts';
import type { PersistentState } from './persistent-state.ts';
import { startPosition } from './pledge.ts';
import { findVoter } from './quorum/voters.ts';
import { receive } from './receive.ts';
import type { Refused } from './refusal.ts';
import { confirmReads, flushReplication } from './replication.ts';
import { commitSoleVoter, type SoleVoterFacts, type SoleVoterStarted } from './sole-voter.ts';

/** A command to append to the log. */
export interface Proposal {
  /** JSON value, opaque to this package. */
  readonly payload: unknown;
  /** Size of the payload when encoded. */
  readonly bytes: number;
}

/**
 * One member's Raft state machine. It does no I/O and reads no clock: the caller supplies time and
 * messages, and executes the effects that `takeOutputs` returns. The README lists the caller's obligations.
 *
 * `nowMs` is always the member's own monotonic clock. Clocks need not be synchronized, and a faulty clock affects only
 * availability (rule 5).
 */
export class Consensus extends ConsensusView {
  /** @param random seeded generator of numbers in [0, 1), used to randomize election timeouts */
  constructor(options: ConsensusOptions, state: PersistentState, random: () => number, nowMs: number) {
    const core = createCore(options, state, random, nowMs);
    super(core, startPosition(state, core.log));
    resetElectionDeadline(this.core);
    const { members } = core.log.members;
    if (!mayCampaign(this.core)) this.core.electionDeadlineMs = Number.POSITIVE_INFINITY;
    // A sole member can campaign at once. If there are learners it waits, as they may report that its store was rolled
    // back.
    else if (members.voters.length === 1 && members.learners.length === 0)
      this.core.electionDeadlineMs = nowMs;
    else if (core.options.campaignsAtStart && !isWitness(core))
      core.electionDeadlineMs = core.leaderLeaseUntilMs + random() * turnMs(core);
  }

  /** Replaces the options. Timers that are running keep their deadlines. */
  reconfigure(options: ConsensusOptions): void {
    this.core.options = resolveOptions(options);
  }

  /** Lets a witness remain the leader, or makes it hand over again as usual (rule 12). */
  keepLeadership(keeps: boolean, nowMs: number): void {
    const { core } = this;
    if (core.keepsLeadership === keeps) return;
    this.#advance(nowMs);
    core.keepsLeadership = keeps;
    for (const name of [...core.peers.keys()])
      if (isReachable(core, name)) maybeTransferLeadership(core, name);
  }

  /** Advances time. Call it at or after `nextDeadlineMs()`; extra calls are harmless. */
  tick(nowMs: number): void {
    const { core } = this;
    this.#advance(nowMs);
    if (core.role !== 'leader') {
      if (core.nowMs >= core.electionDeadlineMs) electionTimedOut(core);
      else if (core.nowMs >= voteRetryAtMs(core)) requestVotes(core);
      return;
    }
    if (core.transfer !== undefined && core.nowMs >= core.transfer.deadlineMs) {
      core.outEvents.push({ type: 'transfer-ended', to: core.transfer.to, outcome: 'given-up' });
      core.transfer = undefined;
    }
    if (core.nowMs >= core.nextHeartbeatMs) sendHeartbeats(core);
  }

  /** Requests a write of the commit index, which is otherwise stored only together with another change. */
  persistCommitIndex(): void {
    this.core.persist.markCommit();
  }

  /** Returns the time at which `tick` is next due, or Infinity if no timer is pending. */
  nextDeadlineMs(): number {
    const { core } = this;
    if (core.role !== 'leader') return Math.min(core.electionDeadlineMs, voteRetryAtMs(core));
    const soonest = Math.min(core.nextHeartbeatMs, core.quorumDeadlineMs);
    return core.transfer === undefined ? soonest : Math.min(soonest, core.transfer.deadlineMs);
  }

  /**
   * Handles a message from another member. The caller must have validated the sender, the cluster UUID and the message
   * shape (`isConsensusMessage`). Messages may be lost, duplicated or reordered.
   */
  receive(from: string, message: Message, nowMs: number): void {
    this.#advance(nowMs);
    const before = this.core.log.members.index;
    receive(this.core, from, message);
    if (this.core.log.members.index !== before) this.#updateCampaignEligibility();
  }

  /** Records that all batches up to `token` are on disk. Never call it for a write that has failed (rule 3). */
  persisted(token: number, nowMs: number): void {
    const { core } = this;
    this.#advance(nowMs);
    core.persist.done(token, core.log, core.outMessages);
    noteWritten(core);
    if (core.electionDeadlineMs === Number.POSITIVE_INFINITY) this.#updateCampaignEligibility();
    countOwnVote(core);
    maybeCommit(core);
  }

  /** Appends commands to the log as one group. The next `takeOutputs` sends and persists them. */
  propose(proposals: readonly Proposal[], nowMs: number): Proposed | Refused {
    const { core } = this;
    this.#advance(nowMs);
    assert(proposals.length > 0, 'a proposal must have at least one command');
    if (core.role !== 'leader') return { ok: false, reason: 'not-leader', leader: core.leader };
    if (isTransferringLeadership(core)) return { ok: false, reason: 'transferring' };
    let bytes = 0;
    for (const proposal of proposals) bytes += Math.max(proposal.bytes, smallEntryBytes);
    // An oversized group is accepted when nothing else is uncommitted; otherwise it could never be proposed.
    if (core.uncommittedBytes > 0 && core.uncommittedBytes + bytes > core.options.maxUncommittedBytes) {
      return { ok: false, reason: 'overloaded' };
    }
    core.uncommittedBytes += bytes;
    const firstIndex = core.log.lastIndex + 1;
    for (const { payload, bytes: size } of proposals) {
      const entry: Entry = {
        index: core.log.lastIndex + 1,
        term: core.term,
        kind: 'command',
        payload,
        bytes: Math.max(size, smallEntryBytes),
      };
      appendEntry(core, entry);
    }
    core.replicationDue = true;
    return { ok: true, index: core.log.lastIndex, firstIndex, term: core.term };
  }

  /** Proposes a single-server membership change (Raft thesis §4.1; rules 4 and 13). */
  proposeMembershipChange(change: MembershipChange, nowMs: number): Proposed | Refused {
    this.#advance(nowMs);
    return proposeMembershipChange(this.core, change);
  }

  /**
   * Requests a linearizable read (ReadIndex, Raft thesis §6.4). The result appears in `reads` under `token`, without an
   * index if leadership was lost first. Other members must forward the request to the leader.
   */
  requestRead(token: unknown, nowMs: number): { readonly ok: true } | Refused {
    const { core } = this;
    this.#advance(nowMs);
    if (core.role !== 'leader') return { ok: false, reason: 'not-leader', leader: core.leader };
    if (core.reads.length >= core.options.maxPendingReads) return { ok: false, reason: 'overloaded' };
    // A new leader knows the true commit index only after committing an entry of its term (Raft thesis §6.4).
    core.reads.push({ token, index: hasCommittedOwnTerm(core) ? core.commitIndex : -1, round: 0 });
    return { ok: true };
  }

  /**
   * Transfers leadership to a voter (Raft thesis §3.10). Proposals are rejected until the target has the whole log;
   * then the leader steps down, which revokes its lease, and sends TimeoutNow. The transfer is aborted after an
   * election timeout.
   */
  transferLeadership(to: string, nowMs: number): { readonly ok: true } | Refused {
    const { core } = this;
    this.#advance(nowMs);
    if (core.role !== 'leader') return { ok: false, reason: 'not-leader', leader: core.leader };
    if (core.transfer !== undefined) return { ok: false, reason: 'transferring' };
    if (to === core.options.self || findVoter(core.log.members.members, to) === undefined) {
      return { ok: false, reason: 'unknown-member' };
    }
    if (!isReachable(core, to)) return { ok: false, reason: 'not-caught-up' };
    core.transfer = { to, deadlineMs: core.nowMs + core.options.electionTimeoutMinMs };
    core.replicationDue = true;
    maybeTransferLeadership(core, to);
    return { ok: true };
  }

  /** Steps down without naming a successor, and leaves the next election to the others for `forMs`. */
  resign(forMs: number, nowMs: number): void {
    const { core } = this;
    this.#advance(nowMs);
    if (core.role !== 'leader') return;
    becomeFollower(core, core.term, undefined);
    core.electionDeadlineMs = core.nowMs + forMs;
  }

  /** Makes this member the sole voter once the other of two voters is fenced (rule 9). See `SoleVoterFacts`. */
  commitSoleVoter(facts: SoleVoterFacts, nowMs: number): SoleVoterStarted | Refused {
    this.#advance(nowMs);
    return commitSoleVoter(this.core, facts);
  }

  /**
   * Shortens the randomized election timeout because the failure detector suspects the leader. This member still waits
   * for the minimum election timeout after its last contact with the leader. Any lease based on its replies therefore
   * expires first, as a lease is measured from when the heartbeat was *sent*. Ignored unless `leader` is the current
   * leader.
   */
  suspectLeader(leader: string, nowMs: number): void {
    const { core } = this;
    this.#advance(nowMs);
    if (core.role !== 'follower' || core.leader !== leader || !mayCampaign(core)) return;
    const spread = core.options.suspicionSpreadMs * (isWitness(core) ? 1 + core.random() : core.random());
    const earliest = Math.max(core.nowMs, core.leaderLeaseUntilMs, core.preferredCandidate?.untilMs ?? 0);
    core.electionDeadlineMs = Math.min(core.electionDeadlineMs, earliest + spread);
  }

  /**
   * Stops honouring the leader lease because the leader's process is known to have exited (it announced a clean
   * shutdown, or a newer incarnation was seen). Ignored unless `leader` is the current leader.
   */
  leaderExited(leader: string, nowMs: number): void {
    const { core } = this;
    if (core.leader !== leader || core.role === 'leader') return;
    core.leaderLeaseUntilMs = nowMs;
    this.suspectLeader(leader, nowMs);
  }

  /**
   * Replaces the applied entries up to `index` with a snapshot of the caller's state (Raft thesis §5.1). Some entries
   * are retained so that slightly lagging members do not need the snapshot.
   *
   * @param retainEntries maximum number of entries to retain; at least 0
   * @param retainBytes maximum total size of the retained entries
   * @default retainEntries 1000
   * @default retainBytes 4194304
   */
  compact(index: number, data: string, retainEntries = 1000, retainBytes = 4 * 1024 * 1024): void {
    const { core } = this;
    const { log } = core;
    assert(index <= core.deliveredIndex, 'only applied entries may be compacted', { index });
    const term = log.termAt(index);
    if (term === undefined || index <= (log.snapshot?.index ?? 0)) return;
    const snapshot: Snapshot = { index, term, members: log.membersAt(index).members, data };
    const first = Math.max(log.firstIndex - 1, index - retainEntries);
    let keepAfter = index;
    for (let bytes = 0; keepAfter > first; keepAfter--) {
      bytes += log.entryAt(keepAfter)?.bytes ?? 0;
      if (bytes > retainBytes) break;
    }
    log.compact(snapshot, keepAfter);
    core.persist.markCompacted(snapshot, keepAfter);
  }

  /** True if `takeOutputs` would return anything. */
  hasOutputs(): boolean {
    const { core } = this;
    return (
      core.outMessages.length > 0 ||
      core.outEvents.length > 0 ||
      core.outReads.length > 0 ||
      core.replicationDue ||
      (core.reads.length > 0 && core.reads.some((read) => read.round === 0)) ||
      core.persist.dirty ||
      this.#deliverableIndex() > core.deliveredIndex
    );
  }

  /** Returns the pending effects. Call it after every input or batch of inputs, and execute all of them. */
  takeOutputs(): Outputs {
    const { core } = this;
    if (core.role === 'leader') {
      if (core.reads.length > 0) this.#flushReads();
      if (core.replicationDue) flushReplication(core);
    }
    core.replicationDue = false;
    const persist = core.persist.take(core.log, core.term, core.votedFor, core.commitIndex);
    if (persist !== undefined) noteWriting(core);
    const install = this.#takeInstalled();
    const outputs: Outputs = {
      messages: core.outMessages,
      persist,
      install,
      committed: this.#takeCommitted(),
      reads: core.outReads,
      events: core.outEvents,
    };
    core.outMessages = [];
    core.outReads = [];
    core.outEvents = [];
    return outputs;
  }

  #advance(nowMs: number): void {
    const { core } = this;
    if (nowMs > core.nowMs) core.nowMs = nowMs;
    // CheckQuorum runs first so that a leader that was paused does not act on stale leadership.
    if (core.role === 'leader' && checkQuorum(core)) stepDownIfDiskHung(core);
  }

  #updateCampaignEligibility(): void {
    const { core } = this;
    if (core.role === 'leader') return;
    if (!mayCampaign(core)) {
      if (core.role !== 'follower') becomeFollower(core, core.term, core.leader);
      core.electionDeadlineMs = Number.POSITIVE_INFINITY;
    } else if (core.electionDeadlineMs === Number.POSITIVE_INFINITY) {
      resetElectionDeadline(core);
    }
  }

  #flushReads(): void {
    const { core } = this;
    if (core.reads.some((read) => read.round === 0)) sendHeartbeats(core);
    confirmReads(core);
  }

  #deliverableIndex(): number {
    const { commitIndex, log, pendingMembersCommit, persist } = this.core;
    const index = Math.min(commitIndex, log.stableIndex);
    if (pendingMembersCommit === undefined || persist.isDone(pendingMembersCommit.token)) return index;
    return Math.min(index, pendingMembersCommit.index - 1);
  }

  #takeInstalled(): Snapshot | undefined {
    const { core } = this;
    const { installing } = core;
    if (installing === undefined || !core.persist.isDone(installing.token)) return undefined;
    core.installing = undefined;
    core.deliveredIndex = installing.snapshot.index;
    return installing.snapshot;
  }

  #takeCommitted(): Entry[] {
    const { core } = this;
    const to = this.#deliverableIndex();
    if (core.installing !== undefined || to <= core.deliveredIndex) return [];
    const entries = core.log.slice(
      core.deliveredIndex + 1,
      to,
      Number.POSITIVE_INFINITY,
      Number.POSITIVE_INFINITY,
    );
    core.deliveredIndex = to;
    return entries;
  }
}
