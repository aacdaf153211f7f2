/** The result of a witness object request. Has either `owner` or `problem`, unless the object does not exist. */
export interface WitnessResponse {
  /** The node that created the witness object. */
  readonly owner?: string;
  /** Human-readable reason why the object store cannot be relied on. */
  readonly problem?: string;
  /** Set if the object store failed its test. A retry would not help. */
  readonly unsafe?: true;
  /** Set if the object store has lost the witness object or one of its markers. */
  readonly vanished?: true;
}

/** The most recent failed attempt to fence the peer in a tie of two voters. */
export interface TieProblem {
  /** The error as reported by the fence device. */
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  readonly failures: number;
  /** Set if only a query of the peer's power has failed, and fencing has not been attempted. */
  readonly isQuery?: true;
}

/** State of a node that has lost quorum. It is derived from the state of the tie, for the status. */
export interface TieState {
  /** Since when the node may not start resources, in epoch milliseconds; undefined while it may. */
  readonly sinceMs: number | undefined;
  /** Whether confirmed fencing of the peer, by a device or an operator, would let this node continue alone (rule 9). */
  readonly mayGoOn: boolean;
  readonly problem: TieProblem | undefined;
  /** The object store's response to this node's claim (rule 19); undefined if there is none or no tie. */
  readonly claim: WitnessResponse | undefined;
  /**
   * When this node started listening for its peer, on its own clock. Set only if it won the tie without ever having
   * seen the peer, so that as leader it does not wait for the peer a second time.
   */
  readonly listensSinceMs: number | undefined;
  /** When this node will fence its peer unless contact is restored first, in epoch milliseconds. */
  readonly fencesAtMs: number | undefined;
  /** Whether this node does not fence its peer, because it could not take over the peer's resources. */
  readonly holdsBack: boolean;
}

/** What a node does with its resources while it has no quorum; undefined while its lease holds. */
export type QuorumLossAction = 'keep' | 'stop' | 'demote' | undefined;
