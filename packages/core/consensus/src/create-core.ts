import { assert } from '@holdfast/ports';
import type { Core } from './core.ts';
import { type ConsensusOptions, resolveOptions } from './options.ts';
import { PersistQueue } from './persist-queue.ts';
import { type PersistentState, toEntry } from './persistent-state.ts';
import { ReplicatedLog } from './replicated-log.ts';

/** Builds a member's initial Raft state from its persisted state. */
export function createCore(
  options: ConsensusOptions,
  state: PersistentState,
  random: () => number,
  nowMs: number,
): Core {
  const resolved = resolveOptions(options);
  const log = new ReplicatedLog(state.snapshot ?? undefined, state.entries.map(toEntry));
  const snapshotIndex = state.snapshot?.index ?? 0;
  const commitIndex = Math.max(snapshotIndex, Math.min(state.commitIndex, log.lastIndex));
  assert(state.term >= log.lastTerm, 'the stored term must not be lower than the last log term', {
    term: state.term,
    lastTerm: log.lastTerm,
  });
  return {
    options: resolved,
    keepsLeadership: false,
    random,
    log,
    persist: new PersistQueue(),
    nowMs,
    role: 'follower',
    term: state.term,
    votedFor: state.votedFor,
    leader: undefined,
    commitIndex,
    matched: { term: 0, index: 0 },
    answered: { term: 0, round: 0 },
    deliveredIndex: snapshotIndex,
    writingSinceMs: undefined,
    handoverIndex: undefined,
    commitStalledSinceMs: undefined,
    pendingMembersCommit: undefined,
    installing: undefined,
    incoming: undefined,
    electionDeadlineMs: Number.POSITIVE_INFINITY,
    // A restart loses the time of the last leader contact. Assume it was just now, as a lease may depend on it.
    leaderLeaseUntilMs: nowMs + resolved.leaderLeaseMs,
    maxLeaseExpiryMs: nowMs + resolved.leaderLeaseMs,
    electedEarly: false,
    lastLeaderContactMs: undefined,
    earlyCommit: undefined,
    votes: new Map(),
    voteRetry: { atMs: Number.POSITIVE_INFINITY, gapMs: 0 },
    campaignStartedMs: 0,
    preferredCandidate: undefined,
    leaderlessSinceMs: nowMs,
    lastLeaderTerm: state.term,
    peers: new Map(),
    leaderSinceMs: 0,
    byTransfer: false,
    round: 0,
    nextHeartbeatMs: 0,
    quorumDeadlineMs: 0,
    transfer: undefined,
    reads: [],
    uncommittedBytes: 0,
    replicationDue: false,
    announcedCommit: 0,
    outMessages: [],
    outEvents: [],
    outReads: [],
  };
}
