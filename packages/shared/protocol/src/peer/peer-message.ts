import type { GraphAction, ResourceHistory } from '@holdfast/model';
import type { ApiRequest, ApiResponse, ReadIndexRequest } from '../control.ts';
import type { NodeContact } from '../join-protocol.ts';

/** A Raft message. The `consensus` package defines and validates the body. */
export interface ConsensusPart {
  readonly kind: 'consensus';
  readonly body: unknown;
}

/** A failure detector message. The `membership` package defines and validates the body. */
export interface MembershipPart {
  readonly kind: 'membership';
  readonly body: unknown;
  /** With a heartbeat, the sender's wall clock in epoch milliseconds. */
  readonly wallMs?: number;
}

/** A node's request to the leader, sent with heartbeats, for a lease that starts at `sentAtMs`. */
export interface LeaseAsk {
  readonly kind: 'leaseAsk';
  /** The requester's incarnation. Each incarnation has its own clock. */
  readonly incarnation: number;
  /** Send time on the requester's clock. The leader only echoes it. */
  readonly sentAtMs: number;
  /** How long the requester's report has been unacknowledged, once that counts as a stall. */
  readonly reportStalledMs?: number;
}

/**
 * The leader's reply to the latest `LeaseAsk`. The leader had a majority `quorumOffsetMs` after (if negative, before)
 * the request arrived. The lease starts at the request's send time, or earlier if the offset is negative (rule 5).
 */
export interface LeaseGrant {
  readonly kind: 'lease';
  readonly term: number;
  /** Echoed from the request, as is `sentAtMs`. The grant is void for any other incarnation. */
  readonly incarnation: number;
  readonly sentAtMs: number;
  readonly quorumOffsetMs: number;
  /** The log index of the leader's configuration. It arrives even where entries do not. */
  readonly configIndex?: number;
}

/** Announces a node's incarnation to the leader (rule 6). Repeated until the leader admits it. */
export interface Hello {
  readonly kind: 'hello';
  readonly incarnation: number;
  /** A random id of the incarnation. */
  readonly life: string;
  /** The highest feature level that this daemon supports. */
  readonly featureLevel: number;
  /** The timeout of the armed watchdog; null if there is none (rule 11). */
  readonly watchdogMs: number | null;
  /** Version of `watchdogMs` within this incarnation, so that a delayed hello cannot undo a newer one. */
  readonly watchdogRound: number;
  /** The node's detection timeout. */
  readonly detectionMs?: number;
  /** The log index of the last change of the detection timeout that the sender has applied, if any. */
  readonly timingIndex?: number;
  /** Whether the node has permanently stopped feeding its watchdog, as the log has ordered. */
  readonly isResetting?: boolean;
}

/** The token that every command carries so that nodes can reject stale ones (rule 7). */
export interface FencingToken {
  readonly term: number;
  /** Number of the transition within the term. */
  readonly transition: number;
  /** Log index of the latest configuration that the leader had. */
  readonly configIndex: number;
  /** Incarnation of the node that is to execute the command. */
  readonly incarnation: number;
}

/** Instructs a node to execute one action. */
export interface Command {
  readonly kind: 'command';
  readonly token: FencingToken;
  /** The log index that must be applied first, because it contains the grant that permits the action. */
  readonly afterIndex: number;
  readonly action: GraphAction;
}

/** Invalidates older commands and requests a report (rule 7). */
export interface Barrier {
  readonly kind: 'barrier';
  readonly term: number;
  readonly transition: number;
  /** A number that the report repeats, to show that the node has carried out the orders before this message. */
  readonly receipt?: number;
}

/** Instructs a node to change its local operation history or transient attributes. */
export interface RecordsOrder {
  readonly kind: 'records';
  readonly term: number;
  /**
   * `cleanup` clears failures, `reprobe` clears all history, `attribute` sets a transient attribute, and `fail` marks a
   * resource as failed, with the requester in `name`. A `cleanup` with the name `retry` comes
   * from the cluster itself, and continues the streak of failures.
   */
  readonly order: 'cleanup' | 'reprobe' | 'attribute' | 'fail';
  readonly resource: string | null;
  readonly operation: string | null;
  readonly name: string | null;
  readonly value: string | null;
  /** The attribute's new dampening in milliseconds; absent if unchanged. */
  readonly dampenMs?: number;
}

/** Acknowledges receipt of commands, so that the leader stops resending them. */
export interface CommandsReceived {
  readonly kind: 'received';
  readonly term: number;
  readonly transition: number;
  readonly actions: readonly number[];
}

/** Result of one command. */
export interface CommandResult {
  readonly term: number;
  readonly transition: number;
  readonly action: number;
  /** `refused`: nothing was executed, because the command was stale (rule 7) or the node had lost authority. */
  readonly outcome: 'done' | 'failed' | 'refused';
  readonly rcCode: number;
  readonly reason: string | null;
}

/** A node's state report to the leader: full at first, then incremental. Repeated until acknowledged. */
export interface MemberReport {
  readonly kind: 'report';
  /** The leader's term. A report for any other term is ignored. */
  readonly term: number;
  readonly incarnation: number;
  /** The node's first incarnation since its host booted; absent or 0 if unknown. */
  readonly bootSince?: number;
  /** Set during and just after a long loss of quorum, when the node cannot confirm that tickets are valid. */
  readonly afterOutage?: boolean;
  readonly sequence: number;
  /** Whether this report replaces all of the leader's state for the node. */
  readonly full: boolean;
  /** The node's processor cores, in a full report. */
  readonly cores?: number;
  /** Whether the report has a change that no command caused, which makes earlier transitions stale. */
  readonly unsolicited: boolean;
  /** The latest term and transition that the node has accepted. It rejects older commands. */
  readonly obeyed: { readonly term: number; readonly transition: number };
  /** The `receipt` of the last barrier in this term that had one. */
  readonly receipt?: number;
  /** The operation histories that have changed. */
  readonly histories: readonly ResourceHistory[];
  /** Resources whose history was deleted. */
  readonly removed: readonly string[];
  /** All transient attributes, including fail counts; null if they are unchanged. */
  readonly attributes: Readonly<Record<string, string>> | null;
  /**
   * Dampening by attribute: the milliseconds for which it must be stable on all nodes before a change takes effect.
   * Absent if there is none.
   */
  readonly dampening?: Readonly<Record<string, number>>;
  readonly results: readonly CommandResult[];
  /** Keys of the one-time operations that are in flight on the node. */
  readonly inFlight: readonly string[];
  readonly appliedIndex: number;
  /** Hash of the replicated state at `appliedIndex` (S5). */
  readonly stateHash: string;
  /** Fence agent runs on this node that are not in the log yet. Absent if none. */
  readonly fencings?: readonly FencingNote[];
}

/** One run of a fence agent on the reporting node. */
export interface FencingNote {
  readonly target: string;
  readonly targetIncarnation: number;
  /** The fencing method that success confirms; null if this run is only one of several steps. */
  readonly method: 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator' | null;
  readonly device: string;
  /** The devices that must be switched on after the run has succeeded. */
  readonly powerOn?: readonly string[];
  /** Whether the run has finished. If not, it takes at most `remainingMs` more. */
  readonly done: boolean;
  readonly remainingMs: number;
}

/** Acknowledges a report. Sequence 0 means that the leader has none from this node and needs a full one. */
export interface ReportReceived {
  readonly kind: 'reportReceived';
  readonly term: number;
  /** The incarnation of the reporting node. */
  readonly incarnation: number;
  readonly sequence: number;
}

/** Instructs a node to run a fence agent once. */
export interface FenceCommand {
  readonly kind: 'fence';
  readonly term: number;
  readonly attempt: number;
  readonly target: string;
  readonly agent: string;
  readonly action: string;
  readonly targetName: string;
  readonly targetArgument: string | null;
  readonly targetCheck: 'list' | 'status' | null;
  readonly parameters: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** The device's id. */
  readonly device?: string;
  /** The incarnation of the target that is to be fenced. */
  readonly targetIncarnation?: number;
  /** The fencing method that success confirms; null if this run is only one of several steps. */
  readonly proves?: 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator' | null;
  /** With `proves`: the devices that must then be switched on. */
  readonly powerOn?: readonly string[];
  /** The agent's action name for `targetCheck`, if it is not the default. */
  readonly checkAction?: string;
  /** Maximum number of attempts of that query. @default 1 */
  readonly checkAttempts?: number;
  /** The part of `timeoutMs` that is reserved for that query, and limits it. Default: it shares the whole. */
  readonly checkTimeoutMs?: number;
  /**
   * Whether this run only checks that the device responds; it has no target and is not recorded in the history.
   * Repeating the command with a `timeoutMs` of 0 cancels the run.
   */
  readonly asksOnly?: boolean;
}

export interface FenceAnswer {
  readonly kind: 'fenceAnswer';
  readonly term: number;
  readonly attempt: number;
  readonly ok: boolean;
  readonly problem: string;
}

/** Tells the voters, including the target, that the sender is switching a host off. */
export interface RebootNotice {
  readonly kind: 'rebootNotice';
  readonly run: FencingNote;
}

/** An API request that a node forwards to the leader. */
export interface ForwardedRequest {
  readonly kind: 'request';
  readonly id: number;
  readonly request: ApiRequest | ReadIndexRequest;
}

export interface ForwardedResponse {
  readonly kind: 'response';
  readonly id: number;
  readonly response: ApiResponse;
  /** The leader's applied index when it responded. */
  readonly appliedIndex?: number;
}

/** A node's request to leave. The leader first moves its resources away. Repeated until `released`. */
export interface LeaveWish {
  readonly kind: 'leave';
  readonly incarnation: number;
  /** Whether to give up the node's vote. False when the whole cluster stops (rule 13). */
  readonly demote: boolean;
}

/** The leader has committed that this incarnation has left cleanly. */
export interface LeaveReleased {
  readonly kind: 'released';
  readonly incarnation: number;
  /** The nodes that may still run resources. */
  readonly unconfirmed?: readonly string[];
}

/** Tells a running incarnation that the log records it as fenced. Any node sends it, from feature level 11. */
export interface FencedNotice {
  readonly kind: 'fenced';
  readonly incarnation: number;
}

/** Notifies a node, under its old cluster identity, that a forced recovery has excluded it (rule 10). */
export interface BarredNotice {
  readonly kind: 'barred';
  /** The cluster's current identity. */
  readonly cluster: string;
}

/** Whether a node runs a service that prefers availability, and how well it suits it. */
export interface ServiceStanding {
  readonly id: string;
  readonly holds: boolean;
  /** The placement score; null if the node does not compete for the service. */
  readonly score: number | null;
}

/** A node's part in the failover without a leader (rule 30). */
export interface Standings {
  readonly kind: 'standings';
  readonly incarnation: number;
  readonly sequence: number;
  /** An `idle` node only replies. A node that is `preparing` expects a peer to be absent soon. */
  readonly mode: 'idle' | 'preparing' | 'acting';
  readonly services: readonly ServiceStanding[];
  /** Set if the node acts only because the leader's node does. */
  readonly isDelegated?: boolean;
  /** From the leader: the services that its peers hold, for nodes that do not hear each other. */
  readonly holders?: readonly { readonly node: string; readonly id: string; readonly score: number | null }[];
}

/** Any message between nodes. */
export type PeerMessage =
  | ConsensusPart
  | MembershipPart
  | LeaseAsk
  | LeaseGrant
  | Hello
  | Command
  | Barrier
  | RecordsOrder
  | CommandsReceived
  | MemberReport
  | ReportReceived
  | FenceCommand
  | FenceAnswer
  | RebootNotice
  | ForwardedRequest
  | ForwardedResponse
  | LeaveWish
  | LeaveReleased
  | FencedNotice
  | BarredNotice
  | PledgeNews
  | RememberedLife
  | ContinuedLife
  | OutdatedStore
  | RosterAsk
  | RosterNews
  | StatusAsk
  | WholeStatus
  | Standings;

/** A node's durable Raft state (term, vote, acknowledged index); see `Pledge` in `consensus`. */
export interface PledgeFacts {
  readonly term: number;
  readonly votedFor: string | null;
  readonly index: number;
  readonly entryTerm: number;
}

/** Announces the sender's durable Raft state to all peers, along with heartbeats (rule 16). */
export interface PledgeNews {
  readonly kind: 'pledge';
  readonly pledge: PledgeFacts;
}

/**
 * The reply to an unknown incarnation of a peer: the latest incarnation that the sender remembers for that name and
 * identity, with its pledge. The sender ignores the new incarnation's messages until the peer confirms that its store
 * was not rolled back (rule 16).
 */
export interface RememberedLife {
  readonly kind: 'remembered';
  readonly peerId: string;
  readonly incarnation: number;
  readonly life: string;
  readonly pledge: PledgeFacts | null;
}

/** Confirms that the sender's store still holds the remembered incarnation and its pledge. */
export interface ContinuedLife {
  readonly kind: 'continues';
  /** The id of the remembered incarnation. */
  readonly after: string;
}

/** Announces that the sender's store was rolled back. The sender exits, and its identity must not count again. */
export interface OutdatedStore {
  readonly kind: 'outdated';
  readonly peerId: string;
  readonly problem: string;
}

/** Requests a newer member list from a peer. Sent by a node that has long had no contact with a leader. */
export interface RosterAsk {
  readonly kind: 'rosterAsk';
  /** Index up to which the sender has applied its log. */
  readonly index: number;
}

/** Requests the whole status from the leader, because the sender cannot apply a change of it. */
export interface StatusAsk {
  readonly kind: 'statusAsk';
}

/** Identifies one publication of the status. */
export interface StatusVersion {
  readonly term: number;
  /** The random id of the leader's incarnation. */
  readonly life: string;
  /** Counts the publications of the term. */
  readonly sequence: number;
}

/** The response to `StatusAsk`. The `status` package defines and validates the body. */
export interface WholeStatus extends StatusVersion {
  readonly kind: 'wholeStatus';
  readonly body: unknown;
}

/** The member list as of a log index that the receiver has not reached. */
export interface RosterNews {
  readonly kind: 'roster';
  readonly index: number;
  readonly members: readonly NodeContact[];
}

/** The content of one frame: all messages from one step of a node for one peer and link. */
export interface Envelope {
  /** The cluster identity. Messages from another cluster are rejected (rule 1). */
  readonly cluster: string;
  /** Incarnation of the sender. */
  readonly incarnation: number;
  /** A random id of the incarnation, as a restored store can reuse an incarnation number (rule 16). */
  readonly life: string;
  readonly parts: readonly PeerMessage[];
}
