import {
  becomeFollower,
  type Core,
  emit,
  isVoter,
  isWitness,
  resetElectionDeadline,
  setLeader,
  setRole,
  turnMs,
  waitForOutcome,
} from './core.ts';
import { decidedTally, mayStand, otherVoters } from './deciding.ts';
import { encourage, takeTurn, waitForTurnMs } from './election-turn.ts';
import { becomeLeader } from './leadership.ts';
import type { PreVoteReply, PreVoteRequest, TimeoutNow, VoteReply, VoteRequest } from './message.ts';

/** Part of the election timeout after which a disk that has not taken a vote is slow. */
const SLOW_DISK_PART = 0.25;

/** True if this member must not help to replace the leader yet (rule 5). */
export function isLoyal(core: Core): boolean {
  // A leader that lost its majority steps down by itself; until then it is its own proof of life.
  return core.role === 'leader' || core.nowMs < core.loyalUntilMs;
}

/** A leader of this term was heard. */
export function noteLeaderContact(core: Core, leader: string): void {
  core.lastLeaderContactMs = core.nowMs;
  core.loyalUntilMs = core.nowMs + core.options.electionTimeoutMinMs;
  core.leasesUntilMs = core.loyalUntilMs;
  if (core.role !== 'follower') becomeFollower(core, core.term, leader);
  else setLeader(core, leader);
  resetElectionDeadline(core);
}

/** The election deadline has passed. */
export function electionTimedOut(core: Core): void {
  if (core.role !== 'leader' && !core.persist.hardStateStored) {
    // The vote of the last election is still on its way to a slow disk: another one would begin the wait anew.
    setLeader(core, undefined);
    core.electionDeadlineMs = core.nowMs + core.options.electionTimeoutMinMs * SLOW_DISK_PART;
    return;
  }
  resetElectionDeadline(core);
  if (core.role === 'leader') return;
  setLeader(core, undefined);
  if (!mayStand(core)) {
    core.electionDeadlineMs = Number.POSITIVE_INFINITY;
    return;
  }
  startPreVote(core);
}

function startPreVote(core: Core): void {
  core.votes.clear();
  core.votes.set(core.options.self, true);
  setRole(core, 'pre-candidate');
  takeTurn(core);
  beginAsking(core);
  countPreVotes(core);
}

function beginAsking(core: Core): void {
  core.asking.gapMs = core.options.askAgainMs;
  askVoters(core);
}

/** Time at which those who have not answered are asked again; Infinity while this member does not stand. */
export function askAgainAtMs({ role, asking }: Core): number {
  return role === 'pre-candidate' || role === 'candidate' ? asking.atMs : Number.POSITIVE_INFINITY;
}

/** Asks everybody who has not answered for a vote, or whether there would be one. */
export function askVoters(core: Core): void {
  const { asking, log, role } = core;
  asking.atMs = core.nowMs + asking.gapMs;
  asking.gapMs *= 2;
  const position = { lastIndex: log.lastIndex, lastTerm: log.lastTerm };
  const request: PreVoteRequest | VoteRequest =
    role === 'candidate'
      ? { type: 'vote', term: core.term, ...position, transfer: core.byTransfer }
      : { type: 'pre-vote', term: core.term + 1, ...position, witness: isWitness(core) };
  for (const name of otherVoters(core)) if (!core.votes.has(name)) emit(core, name, request);
}

function countPreVotes(core: Core): void {
  const result = decidedTally(core, (name) => core.votes.get(name));
  if (result === 'won') startElection(core, false);
  else if (result === 'lost') setRole(core, 'follower');
}

/** Raises the term and votes for this member; that counts once it is on disk (rule 3). */
export function stand(core: Core): void {
  if (core.role === 'leader') becomeFollower(core, core.term, undefined);
  core.term++;
  core.stoodAtMs = core.nowMs;
  core.votedFor = core.options.self;
  core.persist.markHardState();
  core.votes.clear();
  setLeader(core, undefined);
  setRole(core, 'candidate');
  waitForOutcome(core, core.options.electionTimeoutMinMs / 2);
}

function startElection(core: Core, transfer: boolean): void {
  core.electedEarly = core.nowMs < core.leasesUntilMs;
  stand(core);
  core.byTransfer = transfer;
  beginAsking(core);
}

/** Called whenever something reached the disk. */
export function countOwnVote(core: Core): void {
  if (core.role !== 'candidate' || core.votes.has(core.options.self) || !core.persist.hardStateStored) return;
  core.votes.set(core.options.self, true);
  const tookMs = core.nowMs - core.stoodAtMs;
  // The others' disks may be as slow, and some begin later.
  if (tookMs > core.options.electionTimeoutMinMs * SLOW_DISK_PART) waitForOutcome(core, 2 * tookMs);
  countVotes(core);
}

function countVotes(core: Core): void {
  const result = decidedTally(core, (name) => core.votes.get(name));
  if (result === 'won') becomeLeader(core);
  else if (result === 'lost') becomeFollower(core, core.term, undefined);
}

export function onPreVoteRequest(core: Core, from: string, message: PreVoteRequest): void {
  const { log } = core;
  const loyal = isLoyal(core);
  // Rule 12, a preference only: with equal logs a data member is the better leader and will stand soon. One that does
  // not know its list to be committed also needs a majority of the list before, which may be gone.
  const stepBack =
    message.witness &&
    isVoter(core) &&
    !isWitness(core) &&
    log.members.index <= core.commitIndex &&
    message.lastTerm === log.lastTerm &&
    message.lastIndex === log.lastIndex;
  const fit =
    message.term > core.term && !loyal && !stepBack && log.isUpToDate(message.lastTerm, message.lastIndex);
  const turnInMs = fit ? waitForTurnMs(core, from, message) : 0;
  const granted = fit && turnInMs === 0;
  const until = core.role === 'leader' ? core.quorumDeadlineMs : core.loyalUntilMs;
  const reply: PreVoteReply = {
    type: 'pre-vote-reply',
    term: granted ? message.term : core.term,
    granted,
    waitMs: loyal ? Math.max(1, until - core.nowMs) : turnInMs,
  };
  emit(core, from, reply);
  if (!granted) return;
  // Two that ask at the same moment would both stand and split the votes.
  encourage(core, from);
  if (core.role === 'pre-candidate') setRole(core, 'follower');
  if (mayStand(core)) waitForOutcome(core, turnMs(core));
}

export function onPreVoteReply(core: Core, from: string, message: PreVoteReply): void {
  if (core.role !== 'pre-candidate') return;
  if (message.granted && message.term !== core.term + 1) return;
  if (!core.votes.has(from)) core.votes.set(from, message.granted);
  if (message.waitMs > 0) {
    const retryMs = core.nowMs + message.waitMs + core.random() * core.options.suspicionSpreadMs;
    core.electionDeadlineMs = Math.min(core.electionDeadlineMs, retryMs);
  }
  countPreVotes(core);
}

export function onVoteRequest(core: Core, from: string, message: VoteRequest): void {
  const free = core.votedFor === from || (core.votedFor === null && core.leader === undefined);
  const granted = free && core.log.isUpToDate(message.lastTerm, message.lastIndex);
  const early = core.nowMs < core.leasesUntilMs;
  if (granted && core.votedFor === null) {
    becomeFollower(core, core.term, undefined);
    core.votedFor = from;
    core.persist.markHardState();
    encourage(core, from);
    if (mayStand(core)) waitForOutcome(core, core.options.electionTimeoutMinMs / 2);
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
  // Somebody else has that vote. If nobody has a majority the next try is soon.
  if (!message.granted) {
    const retryMs = core.nowMs + turnMs(core) * (1 + core.random());
    core.electionDeadlineMs = Math.min(core.electionDeadlineMs, retryMs);
  }
  countVotes(core);
}

export function onTimeoutNow(core: Core, _message: TimeoutNow): void {
  if (core.role === 'leader' || !mayStand(core)) return;
  startElection(core, true);
}
