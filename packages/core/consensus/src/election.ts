import { preferCandidate, preferSelf, waitForTurnMs } from './candidate-preference.ts';
import {
  becomeFollower,
  type Core,
  emit,
  isVoter,
  isWitness,
  learnCommit,
  resetElectionDeadline,
  scheduleElectionRetry,
  setLeader,
  setRole,
  turnMs,
} from './core.ts';
import { mayCampaign, otherVoters, previousVoters, quorumTally } from './joint-quorum.ts';
import { becomeLeader } from './leadership.ts';
import type { PreVoteReply, PreVoteRequest, TimeoutNow, VoteReply, VoteRequest } from './message.ts';
import type { VoteRefusal } from './outputs.ts';

/** A disk is slow if persisting a vote takes longer than this fraction of the election timeout. */
const SLOW_DISK_FRACTION = 0.25;

/** Returns whether the leader lease forbids granting votes (Raft thesis §4.2.3; rule 5). */
export function inLeaderLease(core: Core): boolean {
  // A leader is always within its own lease, because CheckQuorum makes it step down when it loses its majority.
  return core.role === 'leader' || core.nowMs < core.leaderLeaseUntilMs;
}

/** Records a message from the current leader: renews the leader lease and resets the election timer. */
export function noteLeaderContact(core: Core, leader: string): void {
  core.lastLeaderContactMs = core.nowMs;
  core.leaderLeaseUntilMs = core.nowMs + core.options.leaderLeaseMs;
  core.maxLeaseExpiryMs = core.leaderLeaseUntilMs;
  if (core.role !== 'follower') becomeFollower(core, core.term, leader);
  else setLeader(core, leader);
  resetElectionDeadline(core);
}

/** Handles an election timeout by starting a pre-vote, if this member may campaign (Raft thesis §9.6). */
export function electionTimedOut(core: Core): void {
  if (core.role !== 'leader' && !core.persist.hardStateStored) {
    // The previous vote is still being written to a slow disk. A new election would only restart that wait.
    setLeader(core, undefined);
    core.electionDeadlineMs = core.nowMs + core.options.electionTimeoutMinMs * SLOW_DISK_FRACTION;
    return;
  }
  resetElectionDeadline(core);
  if (core.role === 'leader') return;
  setLeader(core, undefined);
  if (!mayCampaign(core)) {
    core.electionDeadlineMs = Number.POSITIVE_INFINITY;
    return;
  }
  startPreVote(core);
}

function startPreVote(core: Core): void {
  core.votes.clear();
  core.votes.set(core.options.self, true);
  setRole(core, 'pre-candidate');
  preferSelf(core);
  startVoteRequests(core);
  countPreVotes(core);
}

function startVoteRequests(core: Core): void {
  core.voteRetry.gapMs = core.options.voteRetryMs;
  requestVotes(core);
}

/** Returns when unanswered vote requests are next resent, or Infinity if this member is not campaigning. */
export function voteRetryAtMs({ role, voteRetry }: Core): number {
  return role === 'pre-candidate' || role === 'candidate' ? voteRetry.atMs : Number.POSITIVE_INFINITY;
}

/** Sends a vote or pre-vote request to every voter that has not replied yet. */
export function requestVotes(core: Core): void {
  const { voteRetry, log, role } = core;
  voteRetry.atMs = core.nowMs + voteRetry.gapMs;
  voteRetry.gapMs *= 2;
  const position = { lastIndex: log.lastIndex, lastTerm: log.lastTerm };
  const request: PreVoteRequest | VoteRequest =
    role === 'candidate'
      ? { type: 'vote', term: core.term, ...position, transfer: core.byTransfer }
      : { type: 'pre-vote', term: core.term + 1, ...position, witness: isWitness(core) };
  for (const name of otherVoters(core)) if (!core.votes.has(name)) emit(core, name, request);
}

function countPreVotes(core: Core): void {
  const result = quorumTally(core, (name) => core.votes.get(name));
  if (result === 'won') startElection(core, false);
  else if (result === 'lost') {
    // Two candidates that kept their turns could refuse each other for ever.
    if (core.preferredCandidate?.name === core.options.self) core.preferredCandidate = undefined;
    setRole(core, 'follower');
  }
}

/** Increments the term and votes for itself (Raft thesis §3.4). The vote counts once on disk (rule 3). */
export function becomeCandidate(core: Core): void {
  if (core.role === 'leader') becomeFollower(core, core.term, undefined);
  core.term++;
  core.campaignStartedMs = core.nowMs;
  core.votedFor = core.options.self;
  core.persist.markHardState();
  core.votes.clear();
  // A sole voter requests no votes, and would otherwise inherit the expired retry timer of its previous campaign.
  core.voteRetry.atMs = Number.POSITIVE_INFINITY;
  setLeader(core, undefined);
  setRole(core, 'candidate');
  scheduleElectionRetry(core, core.options.electionTimeoutMinMs / 2);
}

function startElection(core: Core, transfer: boolean): void {
  core.electedEarly = core.nowMs < core.maxLeaseExpiryMs;
  becomeCandidate(core);
  core.byTransfer = transfer;
  startVoteRequests(core);
}

/** Counts the candidate's own vote once it is on disk. Called after every completed write. */
export function countOwnVote(core: Core): void {
  if (core.role !== 'candidate' || core.votes.has(core.options.self) || !core.persist.hardStateStored) return;
  core.votes.set(core.options.self, true);
  const tookMs = core.nowMs - core.campaignStartedMs;
  // This write was slow, so extend the election: other voters' disks may be as slow, and some start writing later.
  if (tookMs > core.options.electionTimeoutMinMs * SLOW_DISK_FRACTION)
    scheduleElectionRetry(core, 2 * tookMs);
  countVotes(core);
}

function countVotes(core: Core): void {
  const result = quorumTally(core, (name) => core.votes.get(name));
  if (result === 'won') becomeLeader(core);
  else if (result === 'lost') becomeFollower(core, core.term, undefined);
}

export function reportRefusal(
  { outEvents, log }: Core,
  candidate: string,
  { term, lastTerm, lastIndex }: PreVoteRequest | VoteRequest,
  reason: VoteRefusal,
): void {
  const ownLog = { lastTerm: log.lastTerm, lastIndex: log.lastIndex };
  outEvents.push({
    type: 'vote-refused',
    candidate,
    term,
    reason,
    candidateLog: { lastTerm, lastIndex },
    ownLog,
  });
}

function preVoteRefusal(core: Core, message: PreVoteRequest): VoteRefusal | undefined {
  const { log } = core;
  if (message.term <= core.term) return 'stale-term';
  if (inLeaderLease(core)) return 'leader-lease';
  if (!log.isUpToDate(message.lastTerm, message.lastIndex)) return 'older-log';
  // A data member refuses a witness with an equal log, since the data member is the better leader and will campaign
  // soon (rule 12; not needed for safety). The exception is while the member list may be uncommitted: the data member's
  // own campaign would then also need a majority of the previous list, and that majority may be gone.
  const outranksWitness =
    message.witness &&
    isVoter(core) &&
    !isWitness(core) &&
    log.members.index <= core.commitIndex &&
    message.lastTerm === log.lastTerm &&
    message.lastIndex === log.lastIndex;
  return outranksWitness ? 'witness' : undefined;
}

export function onPreVoteRequest(core: Core, from: string, message: PreVoteRequest): void {
  const inLease = inLeaderLease(core);
  const refusal = preVoteRefusal(core, message);
  if (refusal) reportRefusal(core, from, message, refusal);
  const eligible = refusal === undefined;
  // A pre-vote changes neither term nor vote, so a partitioned member cannot disrupt the cluster (Raft thesis §9.6).
  const turnInMs = eligible ? waitForTurnMs(core, from, message) : 0;
  const granted = eligible && turnInMs === 0;
  const until = core.role === 'leader' ? core.quorumDeadlineMs : core.leaderLeaseUntilMs;
  const reply: PreVoteReply = {
    type: 'pre-vote-reply',
    term: granted ? message.term : core.term,
    granted,
    waitMs: inLease ? Math.max(1, until - core.nowMs) : turnInMs,
    ...(refusal === 'older-log' && {
      committed: { index: core.commitIndex, term: core.log.termAt(core.commitIndex) ?? 0 },
    }),
  };
  emit(core, from, reply);
  if (!granted) return;
  // Yield to this candidate, because two simultaneous campaigns would split the vote.
  preferCandidate(core, from);
  if (core.role === 'pre-candidate') setRole(core, 'follower');
  if (mayCampaign(core)) scheduleElectionRetry(core, turnMs(core));
}

export function onPreVoteReply(core: Core, from: string, message: PreVoteReply): void {
  if (core.role !== 'pre-candidate') return;
  // A pre-vote granted for any other term is a stale reply to an earlier campaign.
  if (message.granted && message.term !== core.term + 1) return;
  if (!core.votes.has(from)) core.votes.set(from, message.granted);
  if (message.waitMs > 0) {
    const retryMs = core.nowMs + message.waitMs + core.random() * core.options.suspicionSpreadMs;
    core.electionDeadlineMs = Math.min(core.electionDeadlineMs, retryMs);
  }
  // A demoted voter with a longer log neither grants its vote nor campaigns. Its vote is needed only until the demotion
  // is known to be committed, which a crash may have made this member forget.
  const committed = previousVoters(core) && message.committed;
  if (committed) learnCommit(core, committed.index, committed.term);
  if (committed && !mayCampaign(core)) setRole(core, 'follower');
  else countPreVotes(core);
}

export function onVoteRequest(core: Core, from: string, message: VoteRequest): void {
  // A member votes for at most one candidate per term, first come, first served (Raft thesis §3.4).
  const canVote = core.votedFor === from || (core.votedFor === null && core.leader === undefined);
  // Election restriction: the candidate's log must be at least as up to date as this one (Raft thesis §3.6.1).
  const granted = canVote && core.log.isUpToDate(message.lastTerm, message.lastIndex);
  if (!granted) reportRefusal(core, from, message, canVote ? 'older-log' : 'voted');
  const early = core.nowMs < core.maxLeaseExpiryMs;
  if (granted && core.votedFor === null) {
    becomeFollower(core, core.term, undefined);
    // The reply is held until the vote is on disk, so a restart cannot cause a second vote (Raft thesis §3.8).
    core.votedFor = from;
    core.persist.markHardState();
    preferCandidate(core, from);
    if (mayCampaign(core)) scheduleElectionRetry(core, core.options.electionTimeoutMinMs / 2);
  }
  const reply: VoteReply = {
    type: 'vote-reply',
    term: core.term,
    granted,
    ...(granted && early ? { early } : {}),
  };
  emit(core, from, reply);
}

export function onVoteReply(core: Core, from: string, message: VoteReply): void {
  if (core.role !== 'candidate') return;
  if (!core.votes.has(from)) core.votes.set(from, message.granted);
  if (message.granted && message.early) core.electedEarly = true;
  // The voter supports another candidate. Retry soon in case the vote is split.
  if (!message.granted) {
    const retryMs = core.nowMs + turnMs(core) * (1 + core.random());
    core.electionDeadlineMs = Math.min(core.electionDeadlineMs, retryMs);
  }
  countVotes(core);
}

export function onTimeoutNow(core: Core, _message: TimeoutNow): void {
  if (core.role === 'leader' || !mayCampaign(core)) return;
  // A leadership transfer skips the pre-vote and overrides the voters' leader lease (Raft thesis §3.10, §4.2.3).
  startElection(core, true);
}
