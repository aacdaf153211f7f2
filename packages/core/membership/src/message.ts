/**
 * A node's assessment of its own health. `late`: it was paused or starved of CPU. `lossy`: it is missing many
 * heartbeats from more than half of its peers. `isolated`: more than half of its peers are silent at once, which never
 * happens on the majority side of a partition.
 */
export type OwnHealth = 'good' | 'late' | 'lossy' | 'isolated';

/** What a node says about its own progress. All fields are absent while nothing waits. */
export interface OwnProgress {
  /** For how long the sender's disk has completed no write. Absent below the failure timeout. */
  readonly unwrittenMs?: number;
  /** For how long the sender, as the leader, has committed none of its entries. Absent below the failure timeout. */
  readonly uncommittedMs?: number;
  /** A stalled node that keeps the sender from recovering a resource. */
  readonly blockedBy?: string;
  /** Set while the sender asks to be treated as lost. */
  readonly yields?: boolean;
}

interface FromIncarnation {
  readonly incarnation: number;
}

/** A heartbeat, sent periodically to every peer on every link. */
export interface Heartbeat extends FromIncarnation {
  readonly type: 'heartbeat';
  /** The heartbeat round number, which is the same on all links. */
  readonly sequence: number;
  /** Send time on the sender's clock, for the receiver to echo. */
  readonly sentAtMs: number;
  /** The latest `sentAtMs` that the sender has received from the recipient on this link; -1 if none. */
  readonly echoMs: number;
  readonly health: OwnHealth;
  /** The number of peers that the sender does not reach directly. Absent if there is none. */
  readonly unreached?: number;
  readonly progress?: OwnProgress;
  /** Set if the sender does not monitor the recipient, and only answers its heartbeat. A reply gets no reply. */
  readonly isReply?: true;
}

/** A direct probe, sent to a suspected peer on all links. */
export interface Probe extends FromIncarnation {
  readonly type: 'probe';
  readonly sentAtMs: number;
}

export interface ProbeReply extends FromIncarnation {
  readonly type: 'probe-reply';
  readonly echoMs: number;
}

/** An indirect probe: requests that another node check whether it can reach `target`. */
export interface ProbeRequest extends FromIncarnation {
  readonly type: 'probe-request';
  readonly target: string;
}

/**
 * Reports how long ago the sender was in contact with `target`. It is sent at once, even without recent contact, to
 * show the requester that its own inbound links work. It is sent again when the target replies.
 */
export interface ProbeResult extends FromIncarnation {
  readonly type: 'probe-result';
  readonly target: string;
  /** The incarnation of the target that was in contact; null if there has never been contact. */
  readonly targetIncarnation: number | null;
  readonly ageMs: number;
}

/** Announces a clean shutdown of the sender's incarnation. */
export interface Goodbye extends FromIncarnation {
  readonly type: 'goodbye';
}

/** Any failure detector message. */
export type Message = Heartbeat | Probe | ProbeReply | ProbeRequest | ProbeResult | Goodbye;
