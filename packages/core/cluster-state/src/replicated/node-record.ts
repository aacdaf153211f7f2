/**
 * The replicated record of one node. Its `status` is `new` (never admitted), `admitted` (in its current incarnation),
 * `lost` (unreachable and not fenced), `fenced`, or `left` (shut down cleanly).
 */
export interface NodeRecord {
  readonly name: string;
  readonly peerId: string;
  readonly addresses: readonly string[];
  /** Whether the node becomes a voter once it has caught up. */
  readonly voter: boolean;
  /**
   * Whether an operator has taken the node's vote, so that it must leave the voter list. `voter` alone does not say so,
   * because a forced recovery makes a non-voter the only voter.
   */
  readonly isVoteTaken?: boolean;
  readonly witness: boolean;
  readonly status: 'new' | 'admitted' | 'lost' | 'fenced' | 'left';
  /** The newest admitted incarnation; 0 before the first. */
  readonly incarnation: number;
  /** Random id of that incarnation; null until this identity is first admitted (rule 16). */
  readonly life: string | null;
  /** Whether its store is older than state that it has acknowledged. The identity then never counts again (rule 16). */
  readonly outdated: boolean;
  /** Highest feature level that the incarnation supports; 1 before the first. */
  readonly featureLevel: number;
  /** Whether the probes of this incarnation are recorded (rule 6). */
  readonly probed: boolean;
  /** The log index up to which any incarnation has made the probes that were due. From level 10. */
  readonly probedIndex?: number;
  /** The detection timeout of this incarnation, which determines the length of its lease. */
  readonly detectionMs?: number;
  /** The newest incarnation that was ordered to let its watchdog reset the host. */
  readonly resetIncarnation?: number;
  /** How long after its lease the armed watchdog resets this incarnation; null if there is none (rule 11). */
  readonly watchdogMs: number | null;
  /** Sequence number of this incarnation's latest watchdog announcement; 0 before the first. */
  readonly watchdogRound: number;
  /** Whether this incarnation has last reported a running `sbd`; absent if it has not said. From level 11. */
  readonly runsSbd?: boolean;
  /**
   * Since when the node has been present, in epoch milliseconds. A restart does not reset this unless the node was
   * declared lost first. Absent: long ago, or not recorded.
   */
  readonly sinceMs?: number;
  /** Whether the node is shutting down, so that its resources move away. */
  readonly leaving: boolean;
  /** The resources that `shutdown-lock` reserves for the node, with the epoch second of its shutdown. */
  readonly locks?: readonly { readonly resource: string; readonly sinceSeconds: number }[];
  /** Whether the node gives up its vote when it leaves (rule 13); false when the whole cluster stops. */
  readonly demote: boolean;
}

/** Returns the record of a node that was added but has not been admitted yet. */
export function newMember(
  known: Pick<NodeRecord, 'name' | 'peerId' | 'addresses' | 'voter' | 'witness' | 'incarnation'>,
): NodeRecord {
  return {
    ...known,
    status: 'new',
    life: null,
    outdated: false,
    featureLevel: 1,
    probed: false,
    watchdogMs: null,
    watchdogRound: 0,
    leaving: false,
    demote: true,
  };
}

/** Returns true while a node that was ordered to reset itself has no fencing confirmation. */
export function awaitsReset({ status, incarnation, resetIncarnation, watchdogMs }: NodeRecord): boolean {
  return status === 'lost' && resetIncarnation === incarnation && watchdogMs !== null;
}

/** Returns true unless this incarnation of a node is the admitted one, which can report and stop what it runs. */
export function isAbsent(
  members: ReadonlyMap<string, NodeRecord>,
  { node, incarnation }: { readonly node: string; readonly incarnation: number },
): boolean {
  const member = members.get(node);
  return member?.status !== 'admitted' || member.incarnation !== incarnation;
}

/**
 * Returns true if the name may be given to another identity (rule 16). The node must be down, or be a lost witness,
 * which runs nothing that would need fencing.
 */
export function mayBeReplaced({ status, witness }: NodeRecord): boolean {
  return status === 'new' || status === 'left' || status === 'fenced' || (status === 'lost' && witness);
}

/**
 * Returns the highest feature level that every node supports (S14). New nodes and those that left do not count, because
 * they state their level when they join. Lost and fenced nodes count, because they may return unchanged.
 */
export function commonFeatureLevel(members: Iterable<NodeRecord>): number {
  let level = Number.POSITIVE_INFINITY;
  for (const { status, featureLevel } of members) {
    if (status !== 'new' && status !== 'left') level = Math.min(level, featureLevel);
  }
  return Number.isFinite(level) ? level : 1;
}

/** An invitation, with which one machine may join once. Stored and sent as a `ticket` (docs/internals/formats.md). */
export interface Invitation {
  /** The peer id that the joining node presents. Its key is in the join token. */
  readonly peerId: string;
  /** The only node name that may use the invitation; null for any. */
  readonly name: string | null;
  readonly voter: boolean;
  readonly witness: boolean;
  readonly expiresAtMs: number;
  /** Number of further nodes that may use the invitation after the next. Absent: none. */
  readonly more?: number;
}

/** The newest fencing confirmation of a node. */
export interface FencingConfirmation {
  readonly target: string;
  readonly targetIncarnation: number;
  readonly method: 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator';
  readonly device: string;
  readonly atMs: number;
  /** Duration of this fencing, or of the last one that was measured, in milliseconds. */
  readonly tookMs?: number;
  /** For a watchdog: set if the host must have been reset. Otherwise it may merely have stopped its resources. */
  readonly wasReset?: true;
  /** The devices that must still be switched on to complete a reboot. */
  readonly powerOn?: readonly string[];
  /** Why switching them on has failed. */
  readonly powerOnError?: string;
}

/** Returns true if a confirmation shows that its target runs no resources, but not that the host was switched. */
export function isMerelyExpired(confirmation: FencingConfirmation | undefined): boolean {
  return confirmation?.method === 'watchdog' && confirmation.wasReset !== true;
}
