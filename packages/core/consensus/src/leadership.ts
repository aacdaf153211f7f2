import { assert } from '@holdfast/ports';
import {
  advanceCommit,
  appendEntry,
  becomeFollower,
  type Core,
  emit,
  isVoter,
  isWitness,
  setLeader,
  setRole,
} from './core.ts';
import { smallEntryBytes } from './entry.ts';
import { quorumValue } from './joint-quorum.ts';
import type { Heartbeat, HeartbeatReply } from './message.ts';
import { newProgress, type Progress } from './progress.ts';
import { findVoter } from './quorum/voters.ts';
import { confirmReads, retryAppends, sendToNode } from './replication.ts';
import { resumeSnapshot } from './snapshot-sending.ts';

/** Becomes the leader after winning an election. */
export function becomeLeader(core: Core): void {
  assert(core.persist.hardStateStored, 'a leader must have persisted its own vote (rule 3)');
  const supporters = [...core.votes].filter(([, granted]) => granted);
  core.votes.clear();
  setRole(core, 'leader');
  setLeader(core, core.options.self);
  core.peers.clear();
  core.leaderSinceMs = core.nowMs;
  core.commitStalledSinceMs = undefined;
  core.quorumDeadlineMs = core.nowMs + core.options.electionTimeoutMinMs;
  core.transfer = undefined;
  core.uncommittedBytes = 0;
  core.announcedCommit = core.commitIndex;
  syncPeers(core);
  for (const [name] of supporters) {
    const progress = core.peers.get(name);
    if (progress) progress.lastReplyMs = core.nowMs;
  }
  // Entries of earlier terms commit only along with one of the current term, so append a no-op (Raft thesis §3.6.2).
  const index = core.log.lastIndex + 1;
  appendEntry(core, { index, term: core.term, kind: 'noop', payload: null, bytes: smallEntryBytes });
  core.replicationDue = true;
  sendHeartbeats(core);
}

/** Adds and removes progress records so that they match the active member list. */
export function syncPeers(core: Core): void {
  const { members } = core.log.members;
  const wanted = new Set<string>(members.learners);
  for (const { name } of members.voters) wanted.add(name);
  wanted.delete(core.options.self);
  for (const name of [...core.peers.keys()]) if (!wanted.has(name)) core.peers.delete(name);
  for (const name of wanted) {
    if (!core.peers.has(name)) core.peers.set(name, newProgress(name, core.log.lastIndex + 1));
  }
  core.replicationDue = true;
}

/** Starts a heartbeat round. The replies drive CheckQuorum, ReadIndex and the leader lease. */
export function sendHeartbeats(core: Core): void {
  core.round++;
  core.nextHeartbeatMs = core.nowMs + core.options.heartbeatIntervalMs;
  for (const read of core.reads) if (read.round === 0) read.round = core.round;
  if (core.peers.size === 0) return;
  const message: Heartbeat = {
    type: 'heartbeat',
    term: core.term,
    round: core.round,
    sentAtMs: core.nowMs,
    commitIndex: core.commitIndex,
    commitTerm: core.log.termAt(core.commitIndex) ?? 0,
  };
  for (const name of core.peers.keys()) emit(core, name, message);
}

export function onHeartbeatReply(core: Core, from: string, message: HeartbeatReply): void {
  const progress = core.peers.get(from);
  if (progress === undefined || progress.regressed || message.round > core.round) return;
  if (hasRegressed(progress, message)) {
    markRegressed(core, progress);
    return;
  }
  progress.lastReplyMs = core.nowMs;
  if (progress.matchIndex >= core.log.lastIndex) progress.storedMs = core.nowMs;
  // A duplicate or overtaken reply says nothing new about the entries in flight.
  if (message.round <= progress.ackedRound) return;
  progress.ackedRound = message.round;
  progress.ackedSentAtMs = message.sentAtMs;
  progress.isDiskReady = message.isDiskSlow === false;
  if (core.reads.length > 0) confirmReads(core);
  if (progress.mode === 'snapshot') {
    resumeSnapshot(core, progress);
  } else if (progress.mode === 'replicate' && progress.inflight.length > 0) {
    // Entries were lost if the heartbeat was sent after them and the follower's log still ends before them. If they
    // stay unacknowledged for several rounds, the acknowledgement was lost. Either way, try again.
    progress.silentReplies++;
    const lost = message.round > progress.sentRound && message.lastIndex < progress.nextIndex - 1;
    if (lost || progress.silentReplies > 2) retryAppends(core, progress);
  } else if (progress.waiting && message.round > progress.sentRound) {
    retryAppends(core, progress);
  }
  if (progress.matchIndex < core.log.lastIndex) sendToNode(core, progress);
}

/** Returns whether a later heartbeat reply shows that the member lost acknowledged entries (rule 16). */
function hasRegressed({ matchIndex, matchRound }: Progress, { round, lastIndex }: HeartbeatReply): boolean {
  return round > matchRound && lastIndex < matchIndex;
}

/** Ignores a member for the rest of the term: its replies count for neither commit, quorum nor lease. */
function markRegressed(core: Core, progress: Progress): void {
  core.outEvents.push({ type: 'member-regressed', member: progress.name, acknowledged: progress.matchIndex });
  Object.assign(progress, newProgress(progress.name, core.log.lastIndex + 1), { regressed: true });
}

/**
 * Returns the latest time such that a majority has acknowledged a heartbeat sent then or later. Send times are used so
 * that a delayed reply never extends a lease (Raft thesis §6.4.1; rule 5).
 */
export function quorumContactMs(core: Core): number {
  return quorumValue(core, (name) =>
    name === core.options.self
      ? core.nowMs
      : (core.peers.get(name)?.ackedSentAtMs ?? Number.NEGATIVE_INFINITY),
  );
}

/** CheckQuorum (Raft thesis §6.2; rule 5): steps down and returns false if no majority has replied in time. */
export function checkQuorum(core: Core): boolean {
  if (core.nowMs < core.quorumDeadlineMs) return true;
  const contactMs = Math.max(quorumContactMs(core), core.leaderSinceMs);
  core.quorumDeadlineMs = contactMs + core.options.electionTimeoutMinMs;
  if (core.nowMs < core.quorumDeadlineMs) return true;
  core.outEvents.push({ type: 'quorum-lost', term: core.term });
  becomeFollower(core, core.term, undefined);
  return false;
}

/** Advances the commit index to the highest entry of the current term that a majority has on disk. */
export function maybeCommit(core: Core): void {
  if (core.role !== 'leader') return;
  const stored = quorumValue(core, (name) =>
    // The leader writes in parallel with replication and counts only what is on its disk (Raft thesis §10.2.1).
    name === core.options.self ? core.log.stableIndex : (core.peers.get(name)?.matchIndex ?? 0),
  );
  // Entries of earlier terms are never committed by counting replicas (Raft thesis §3.6.2).
  if (stored <= core.commitIndex || core.log.termAt(stored) !== core.term) return;
  for (let index = core.commitIndex + 1; index <= stored; index++) {
    core.uncommittedBytes -= core.log.entryAt(index)?.bytes ?? 0;
  }
  core.uncommittedBytes = Math.max(0, core.uncommittedBytes);
  advanceCommit(core, stored);
  for (const read of core.reads) if (read.index < 0) read.index = core.commitIndex;
  if (core.reads.length > 0) confirmReads(core);
  core.replicationDue = true;
}

/** Returns whether the leader has committed an entry of its own term (rule 4; also required for reads). */
export function hasCommittedOwnTerm(core: Core): boolean {
  return core.log.termAt(core.commitIndex) === core.term;
}

/** Returns whether the leader must hand over: a transfer was requested, or it is a witness (rule 12) or non-voter. */
export function isTransferringLeadership(core: Core): boolean {
  return core.transfer !== undefined || (isWitness(core) && !core.keepsLeadership) || !isVoter(core);
}

/** Transfers leadership to `member` if a transfer is due and `member` has the whole log. */
export function maybeTransferLeadership(core: Core, member: string): void {
  if (core.role !== 'leader' || !isTransferringLeadership(core)) return;
  const progress = core.peers.get(member);
  if (progress === undefined || progress.matchIndex < core.log.lastIndex) return;
  const receiver = findVoter(core.log.members.members, member);
  if (receiver === undefined) return;
  if (core.transfer === undefined) {
    if (isWitness(core) && receiver.witness) return;
    // A leader that is being removed continues to lead until its removal is committed (Raft thesis §4.2.2).
    if (!isVoter(core) && core.log.members.index > core.commitIndex) return;
  } else if (core.transfer.to !== member) return;
  // A leader that is no longer a voter may exit next. Send heartbeats first so that the others learn that its removal
  // is committed; otherwise they would still need its vote.
  if (!isVoter(core)) sendHeartbeats(core);
  emit(core, member, { type: 'timeout-now', term: core.term });
  core.transfer = undefined;
  core.outEvents.push({ type: 'transfer-ended', to: member, outcome: 'handed-over' });
  // Stepping down first revokes the lease, so the target can safely be elected at once (rule 5).
  becomeFollower(core, core.term, undefined);
}
