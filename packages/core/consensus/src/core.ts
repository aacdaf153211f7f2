import { assert } from '@holdfast/ports';
import type { Entry, Snapshot } from './entry.ts';
import type { Message, OutboundMessage } from './message.ts';
import type { ResolvedConsensusOptions } from './options.ts';
import type { ConsensusEvent, ReadState, Role } from './outputs.ts';
import type { PersistQueue } from './persist-queue.ts';
import type { Progress } from './progress.ts';
import { findVoter } from './quorum/voters.ts';
import type { ReplicatedLog } from './replicated-log.ts';

/** A partially received snapshot from the leader. */
export interface IncomingSnapshot {
  readonly leader: string;
  readonly term: number;
  readonly index: number;
  readonly parts: number;
  readonly texts: string[];
  checksum: number;
}

/** A ReadIndex request that is waiting for a majority to confirm leadership. */
export interface PendingRead {
  readonly token: unknown;
  /** The read index; -1 until the leader has committed an entry of its own term. */
  index: number;
  /** The heartbeat round that confirms the read; 0 until that round is sent. */
  round: number;
}

/** The complete Raft state of one member, on which this package's functions operate. Package-private. */
export interface Core {
  options: ResolvedConsensusOptions;
  /** Whether this member, a witness, must not hand over the leadership. */
  keepsLeadership: boolean;
  /** Seeded generator of numbers in [0, 1), supplied by the caller. */
  readonly random: () => number;
  readonly log: ReplicatedLog;
  readonly persist: PersistQueue;
  nowMs: number;
  role: Role;
  term: number;
  votedFor: string | null;
  leader: string | undefined;
  commitIndex: number;
  /** The highest match index that this member has acknowledged to the leader of `term`. */
  matched: { readonly term: number; readonly index: number };
  /** The last index delivered to the caller for applying. */
  deliveredIndex: number;
  /** Time since which pending disk writes have made no progress; undefined if none are pending. */
  writingSinceMs: number | undefined;
  /** The entry that a leader with a hung disk has appended, and on whose commit it steps down. */
  handoverIndex: number | undefined;
  /** Leader only: time since which the commit index has not advanced; undefined if all is committed. */
  commitStalledSinceMs: number | undefined;
  /** A newly committed member list, and the write batch that persists the commit index covering it. */
  pendingMembersCommit: { readonly index: number; readonly token: number } | undefined;
  /** A snapshot from the leader that is not on disk yet, and the write batch that contains it. */
  installing: { readonly snapshot: Snapshot; readonly token: number } | undefined;
  incoming: IncomingSnapshot | undefined;

  /** Time at which this member starts an election, unless a leader makes contact first. */
  electionDeadlineMs: number;
  /** End of the leader lease, during which this member grants no votes (rule 5). */
  leaderLeaseUntilMs: number;
  /** Latest possible expiry of the previous leader's leases. `leaderExited` does not shorten it. */
  maxLeaseExpiryMs: number;
  /** Whether a vote in this election was granted while the previous leader's leases could still be valid. */
  electedEarly: boolean;
  lastLeaderContactMs: number | undefined;
  /** The latest heartbeat that this member has answered. */
  answered: { readonly term: number; readonly round: number };
  /** The newest entry that a leader announced as committed before this member had it. */
  earlyCommit: { readonly index: number; readonly term: number } | undefined;
  /** Replies received in the current pre-vote or election, including this member's own vote. */
  readonly votes: Map<string, boolean>;
  /** When unanswered vote requests are next resent, and the backoff before the retry after that. */
  voteRetry: { atMs: number; gapMs: number };
  /** Time at which this member last became a candidate. */
  campaignStartedMs: number;
  /** The candidate whose turn it is: pre-votes for other candidates are withheld until `untilMs`. */
  preferredCandidate: { readonly name: string; readonly untilMs: number } | undefined;
  /** Time since which no leader has been known; undefined if one is known. */
  leaderlessSinceMs: number | undefined;
  /** The latest term in which a leader was known. */
  lastLeaderTerm: number;

  /** Leader only: replication progress of the other members. */
  readonly peers: Map<string, Progress>;
  leaderSinceMs: number;
  /** Whether this member's latest campaign was started by TimeoutNow, which bypasses the leader lease. */
  byTransfer: boolean;
  round: number;
  nextHeartbeatMs: number;
  /** CheckQuorum: the leader steps down at this time unless a majority has acknowledged a newer heartbeat. */
  quorumDeadlineMs: number;
  transfer: { readonly to: string; readonly deadlineMs: number } | undefined;
  readonly reads: PendingRead[];
  uncommittedBytes: number;
  /** Whether there may be entries or a new commit index to send to the other members. */
  replicationDue: boolean;
  /** The last commit index that was broadcast without waiting for a heartbeat. */
  announcedCommit: number;

  outMessages: OutboundMessage[];
  outEvents: ConsensusEvent[];
  outReads: ReadState[];
}

/** Sends a message once term and vote are on disk; with `afterEntries`, once the log is on disk too. */
export function emit(core: Core, to: string, message: Message, afterEntries = false): void {
  if (core.persist.passOrHold(to, message, afterEntries)) core.outMessages.push({ to, message });
}

/** Returns whether this member is a voter in the active member list. */
export function isVoter(core: Core): boolean {
  return findVoter(core.log.members.members, core.options.self) !== undefined;
}

/** Returns whether this member is a witness in the active member list. */
export function isWitness(core: Core): boolean {
  return findVoter(core.log.members.members, core.options.self)?.witness === true;
}

export function setRole(core: Core, role: Role): void {
  if (core.role === role) return;
  core.role = role;
  core.outEvents.push({ type: 'role-changed', role, term: core.term });
}

export function setLeader(core: Core, leader: string | undefined): void {
  if (leader !== undefined) core.lastLeaderTerm = core.term;
  if (core.leader === leader) return;
  core.leader = leader;
  core.leaderlessSinceMs = leader === undefined ? core.nowMs : undefined;
  core.incoming = undefined;
  core.outEvents.push({ type: 'leader-changed', leader, term: core.term });
}

/** Sets a short randomized election deadline, for use while an election is already in progress. */
export function scheduleElectionRetry(core: Core, waitMs: number): void {
  core.electionDeadlineMs = core.nowMs + waitMs * (1 + core.random());
}

/** Randomizes the election deadline. Witnesses wait longer so that data members campaign first (rule 12). */
export function resetElectionDeadline(core: Core): void {
  const { electionTimeoutMinMs, electionTimeoutMaxMs } = core.options;
  const spread = electionTimeoutMaxMs - electionTimeoutMinMs;
  const offset = isWitness(core) ? spread : 0;
  core.electionDeadlineMs = core.nowMs + electionTimeoutMinMs + offset + core.random() * spread;
}

/** Becomes a follower in `term`, which must not be older than the current term. */
export function becomeFollower(core: Core, term: number, leader: string | undefined): void {
  assert(term >= core.term, 'the term must not decrease', { term, current: core.term });
  // A new term clears the vote. Both are persisted before any message is sent (Raft thesis §3.8).
  if (term > core.term) {
    core.term = term;
    core.votedFor = null;
    core.persist.markHardState();
  }
  const before = core.role;
  if (before === 'leader') endLeadership(core);
  core.votes.clear();
  setRole(core, 'follower');
  setLeader(core, leader);
  if (before === 'leader') resetElectionDeadline(core);
  // After an abandoned campaign, retry soon in case no other candidate wins.
  else if (before !== 'follower') scheduleElectionRetry(core, turnMs(core));
}

function endLeadership(core: Core): void {
  for (const { token } of core.reads) core.outReads.push({ token, index: undefined });
  core.reads.length = 0;
  core.peers.clear();
  core.uncommittedBytes = 0;
  if (core.transfer !== undefined) {
    core.outEvents.push({ type: 'transfer-ended', to: core.transfer.to, outcome: 'given-up' });
    core.transfer = undefined;
  }
}

/** Appends an entry to the log, and emits an event if the entry changes the active member list. */
export function appendEntry(core: Core, entry: Entry): void {
  core.log.append(entry);
  core.persist.markAppended(entry.index);
  core.commitStalledSinceMs ??= core.nowMs;
  if (entry.kind === 'voters') announceMembers(core);
}

export function announceMembers(core: Core): void {
  const { members, index } = core.log.members;
  core.outEvents.push({ type: 'members-changed', members, index });
}

/** Advances the commit index to `index`, which must be within this member's log. */
export function advanceCommit(core: Core, index: number): void {
  if (index <= core.commitIndex) return;
  assert(index <= core.log.lastIndex, 'the commit index must not exceed the last log index', {
    index,
    lastIndex: core.log.lastIndex,
  });
  const list = core.log.members;
  if (list.index > core.commitIndex && list.index <= index) {
    // After a restart this member must still know that the old list is obsolete, because that list's voters may be gone
    // permanently. The change is therefore not reported as committed until the commit index is on disk.
    core.pendingMembersCommit = { index: list.index, token: core.persist.markCommit() };
  }
  core.commitIndex = index;
  core.commitStalledSinceMs = index < core.log.lastIndex ? core.nowMs : undefined;
}

/** Advances the commit index to an entry that another member knows to be committed, if this one has it. */
export function learnCommit(core: Core, index: number, term: number): void {
  // By the Log Matching Property, equal terms at an index imply equal logs up to it (Raft thesis §3.5).
  if (index > core.commitIndex && core.log.termAt(index) === term) advanceCommit(core, index);
}

/**
 * Length of a candidate's turn, as a fraction of the election timeout: how long a member prefers the candidate to which
 * it granted a pre-vote. The turn must cover two disk writes of the vote and the first heartbeat. A larger value delays
 * the election if the candidate dies; a smaller one causes split votes with slow disks or links.
 */
const TURN_FRACTION = 0.2;

/** Returns for how many milliseconds one candidate is preferred. The time doubles after each failed election. */
export function turnMs(core: Core): number {
  const { electionTimeoutMinMs } = core.options;
  const failed = Math.min(3, Math.max(0, core.term - core.lastLeaderTerm - 1));
  return Math.min(electionTimeoutMinMs, electionTimeoutMinMs * TURN_FRACTION * 2 ** failed);
}
