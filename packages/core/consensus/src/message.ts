import type { Entry } from './entry.ts';
import type { Members } from './quorum/voters.ts';

/** Tests whether an election in `term`, the sender's next, would succeed (Raft thesis §9.6; rule 5). */
export interface PreVoteRequest {
  readonly type: 'pre-vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Whether the sender is a witness, which yields to data members with an equal log (rule 12). */
  readonly witness: boolean;
}

export interface PreVoteReply {
  readonly type: 'pre-vote-reply';
  /** The requested term if granted; otherwise the responder's current term. */
  readonly term: number;
  readonly granted: boolean;
  /** Milliseconds to wait, if refused because of a leader lease or a preferred candidate; otherwise 0. */
  readonly waitMs: number;
  /** In a refusal because of an older log: the responder's last committed entry. */
  readonly committed?: { readonly index: number; readonly term: number };
}

/** Raft's RequestVote, sent by a candidate that has entered `term`. */
export interface VoteRequest {
  readonly type: 'vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Set in a leadership transfer. The old leader has given up its lease, so voters need not wait for it. */
  readonly transfer: boolean;
}

/** The reply to a `VoteRequest`. The vote is on the sender's disk before this is sent (rule 3). */
export interface VoteReply {
  readonly type: 'vote-reply';
  readonly term: number;
  readonly granted: boolean;
  /** Set if the vote was granted while the previous leader's leases could still be valid. */
  readonly early?: true;
}

/** Raft's AppendEntries: carries log entries and the leader's commit index. */
export interface AppendRequest {
  readonly type: 'append';
  readonly term: number;
  /** Index of the entry that precedes `entries`. */
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

/** Confirms that the sender's log is on disk and matches the leader's up to `matchIndex`. */
export interface AppendReply {
  readonly type: 'append-reply';
  readonly term: number;
  readonly matchIndex: number;
}

/** Rejects an append: the logs differ at `previousIndex`, but may match at or before `hintIndex`. */
export interface AppendRefusal {
  readonly type: 'append-refusal';
  readonly term: number;
  readonly previousIndex: number;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** A leader's heartbeat. `commitIndex` applies only if the receiver's entry there has `commitTerm`. */
export interface Heartbeat {
  readonly type: 'heartbeat';
  readonly term: number;
  readonly round: number;
  /** Send time on the leader's clock. Followers only echo it. */
  readonly sentAtMs: number;
  readonly commitIndex: number;
  readonly commitTerm: number;
}

/** The reply to a `Heartbeat`. It drives CheckQuorum, ReadIndex and leases (rule 5). */
export interface HeartbeatReply {
  readonly type: 'heartbeat-reply';
  readonly term: number;
  readonly round: number;
  readonly sentAtMs: number;
  /** The sender's last log index, on disk or not. It reveals entries lost in transit or in a crash. */
  readonly lastIndex: number;
  /** Whether a write has been waiting for the sender's disk for an election timeout. */
  readonly isDiskSlow?: boolean;
}

/** Announces a new commit index. There is no reply. */
export interface CommitNotice {
  readonly type: 'commit';
  readonly term: number;
  readonly commitIndex: number;
  readonly commitTerm: number;
}

/**
 * One chunk of Raft's InstallSnapshot, for a member that needs compacted entries. Parts are small and only a few are in
 * flight, so that a large snapshot does not delay heartbeats and votes on the same link.
 */
export interface SnapshotPart {
  readonly type: 'snapshot-part';
  readonly term: number;
  /** The last log index that the snapshot covers; `snapshotTerm` and `members` are as of that index. */
  readonly index: number;
  readonly snapshotTerm: number;
  readonly members: Members;
  /** Zero-based number of this part, out of `parts`. */
  readonly part: number;
  readonly parts: number;
  readonly text: string;
  /** Running checksum over this part and all earlier ones. */
  readonly checksum: number;
}

/** Reports how many snapshot parts have arrived in order. The last part gets an `AppendReply` instead. */
export interface SnapshotPartReply {
  readonly type: 'snapshot-part-reply';
  readonly term: number;
  readonly index: number;
  readonly next: number;
}

/** Makes the up-to-date target of a leadership transfer start an election at once (Raft thesis §3.10). */
export interface TimeoutNow {
  readonly type: 'timeout-now';
  readonly term: number;
}

/** Notifies a deposed leader of the current term. */
export interface StaleTerm {
  readonly type: 'stale-term';
  readonly term: number;
}

/** Any Raft message. */
export type Message =
  | PreVoteRequest
  | PreVoteReply
  | VoteRequest
  | VoteReply
  | AppendRequest
  | AppendReply
  | AppendRefusal
  | Heartbeat
  | HeartbeatReply
  | CommitNotice
  | SnapshotPart
  | SnapshotPartReply
  | TimeoutNow
  | StaleTerm;

export interface OutboundMessage {
  readonly to: string;
  readonly message: Message;
}
