import type { Entry, Snapshot } from './entry.ts';
import type { OutboundMessage } from './message.ts';
import type { PersistBatch } from './persistent-state.ts';
import type { Members } from './quorum/voters.ts';

/** A member's Raft role. A `pre-candidate` is running a pre-vote. Learners are always `follower`. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** The result of `requestRead`. The read may be served once all entries up to `index` are applied. */
export interface ReadState {
  readonly token: unknown;
  /** Undefined if leadership was lost before the read was confirmed; retry at the new leader. */
  readonly index: number | undefined;
}

interface LogEnd {
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/** Why a member refuses a vote or a pre-vote. */
export type VoteRefusal = 'stale-term' | 'leader-lease' | 'voted' | 'older-log' | 'witness';

/** An event for the caller to handle or log. */
export type ConsensusEvent =
  | { readonly type: 'role-changed'; readonly role: Role; readonly term: number }
  | { readonly type: 'leader-changed'; readonly leader: string | undefined; readonly term: number }
  /** The leader stepped down because no majority replied (CheckQuorum, rule 5). */
  | { readonly type: 'quorum-lost'; readonly term: number }
  /** The leader stepped down because its disk is hung and a majority can continue without it. */
  | { readonly type: 'disk-hung'; readonly term: number }
  /** The active member list changed. The change is final once it appears in `committedMembers`. */
  | { readonly type: 'members-changed'; readonly members: Members; readonly index: number }
  /** A member has lost entries that it acknowledged to this leader: its store was rolled back (rule 16). */
  | { readonly type: 'member-regressed'; readonly member: string; readonly acknowledged: number }
  /** This member refused a candidate. Repeated requests are refused and reported again. */
  | {
      readonly type: 'vote-refused';
      readonly candidate: string;
      readonly term: number;
      readonly reason: VoteRefusal;
      readonly candidateLog: LogEnd;
      readonly ownLog: LogEnd;
    }
  | { readonly type: 'transfer-ended'; readonly to: string; readonly outcome: 'handed-over' | 'given-up' };

/** Effects for the caller to execute. Those in one `Outputs` may start concurrently, in any order. */
export interface Outputs {
  /** Messages to send now; loss and duplication are safe. Messages that await a write appear after `persisted`. */
  readonly messages: readonly OutboundMessage[];
  /** A batch to write, followed by a call to `persisted(token)`. Several batches may be in flight. */
  readonly persist: PersistBatch | undefined;
  /** A snapshot, already on disk, that replaces the caller's state before `committed` is applied. */
  readonly install: Snapshot | undefined;
  /** Newly committed entries, in order and on the local disk. Each is delivered once per incarnation. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadState[];
  readonly events: readonly ConsensusEvent[];
}
