import type { ReplicatedState } from '@holdfast/cluster-state';
import type { ConsensusOptions } from '@holdfast/consensus';
import type { ConfigurationFacts } from '@holdfast/model';
import { DETECTION_TIMEOUT_MS, type MemberTiming } from '@holdfast/protocol';

/** The number of times that a watchdog is fed within its timeout. */
export const WATCHDOG_FEEDINGS = 8;

/** The time that the preferred node gets to claim the S3 tiebreaker before its peer tries, in milliseconds. */
export const CLAIM_TURN_MS = 1000;
/** The time for one turn and for the four requests of a claim, of 1 s each. */
export const CLAIM_MS = CLAIM_TURN_MS + 4 * 1000;

/**
 * Timeouts and grace periods, all in milliseconds. T is the detection timeout. A wait for the protocol is a multiple of
 * T. A wait for hardware, such as a boot or a switch port, does not shrink with T. docs/reference/timing.md lists
 * when each grace period applies; a plain failure pays none of them (L9).
 */
export interface Timing {
  readonly heartbeatMs: number;
  readonly detectionMs: number;
  /**
   * How long after the last contact a silent node counts as lost, unless it is evidently down; 0 without a tolerance.
   * The last contact precedes a pause by up to a heartbeat, and the next one takes another and a round trip, so this
   * exceeds the tolerance by two heartbeats and 400 ms.
   */
  readonly toleratedMs: number;
  /**
   * Duration of the authority lease: 0.8 x detection timeout, counted from the send time of the message that earned it.
   * The lease must expire before this node can be declared lost (detection timeout) or another leader elected (election
   * timeout), with a margin for clock drift and, with `unsafe-recovery`, for stopping services. A longer lease means
   * fewer needless losses of authority; a shorter one leaves more time to stop.
   */
  readonly leaseMs: number;
  /**
   * How long a node keeps its services after its lease has ended: the default of `no-quorum-delay`. It is the one budget
   * for a silence, and covers the detection, the tolerance and a claim of the S3 tiebreaker. A node that wins the
   * claim therefore never stops its services first.
   */
  readonly holdMs: number;
  /**
   * The shortest watchdog timeout, in whole seconds, that outlasts a budget longer than T and the election that follows
   * it; otherwise 0. The device itself needs that timeout, because a paused or restarting daemon does not feed it.
   */
  readonly shortestWatchdogMs: number;
  /** Resend interval for unacknowledged reports, commands and hellos: 2 x heartbeat, at most 500. */
  readonly repeatMs: number;
  /**
   * Timeout of a client request that gets no leader or no response: 20 s, at least 4 T. It must outlast an election,
   * which starts within 2 T and may have to be repeated.
   */
  readonly requestMs: number;
  /**
   * How long to wait for a node that has not been seen since startup before declaring it lost (`dc-deadtime`): 20 s, at
   * least 4 T. Longer delays a start without that node; shorter fences a node that merely boots more slowly.
   */
  readonly startGraceMs: number;
  /**
   * Time for links that failed together to return one by one: 4 s for the ports of a restarting switch and the
   * transport's redial, plus two heartbeats, at least 1 s, to confirm contact. Longer delays the recovery of a node
   * that died meanwhile; shorter risks fencing a healthy one.
   */
  readonly linksReturnMs: number;
  /**
   * Grace period for a node that the leader cannot reach but other nodes can: 5 T. Longer leaves the node's resources
   * unmanaged for longer; shorter fences a node for a brief fault of one path.
   */
  readonly unreachableGraceMs: number;
  /**
   * Grace period for a node that has just booted and is probably busy rather than dead: 5 s, at least 5 T. Longer
   * delays recovery from a node that really keeps crashing; shorter lets a slow boot end in another reset.
   */
  readonly bootGraceMs: number;
  /**
   * The length to which `unreachableGraceMs` and `bootGraceMs` are extended while the node responds to log replication:
   * 20 T. Such a node is back, but flap damping takes up to 12 T to confirm that its links are healthy.
   */
  readonly followingGraceMs: number;
  /** How long after its admission a node may be busy with boot, probes and first starts: 10 s, at least 10 T. */
  readonly settlingMs: number;
  /**
   * How long a transition waits for the first report of a node that owns nothing: 3 T. Longer lets such a node delay
   * all others; shorter places resources without it, and may move them again when it reports.
   */
  readonly reportWaitMs: number;
  /**
   * How long a retry of failed fencing is withheld from a lost node that is reachable again: 10 T. Longer delays
   * recovery from a node whose links stay poor; shorter resets a node that is about to be admitted.
   */
  readonly returningGraceMs: number;
  /**
   * How long a node that was reset repeatedly must stay reachable before it is admitted: 45 s. Longer leaves the
   * cluster without a repaired node; shorter admits it between two failures of its link.
   */
  readonly flappingStableMs: number;
}

/** Derives a node's timeouts. The tolerance has passed when `bootGraceMs` begins, and replaces as much of it. */
export function deriveTiming(settings: MemberTiming, toleranceMs = 0, hasS3Tiebreaker = false): Timing {
  const { heartbeatIntervalMs: heartbeatMs, detectionTimeoutMs: detectionMs } = settings;
  const toleratedMs = toleranceMs > 0 ? toleranceMs + 2 * heartbeatMs + 400 : 0;
  const leaseMs = leaseFor(detectionMs);
  // A claim begins after the detection timeout at the earliest.
  const budgetMs = Math.max(toleratedMs, hasS3Tiebreaker ? detectionMs + CLAIM_MS - leaseMs : 0);
  const unfedMs =
    budgetMs === 0 ? 0 : ((budgetMs + detectionMs) * WATCHDOG_FEEDINGS) / (WATCHDOG_FEEDINGS - 1);
  return {
    heartbeatMs,
    detectionMs,
    toleratedMs,
    leaseMs,
    holdMs: Math.max(detectionMs, budgetMs),
    shortestWatchdogMs: 1000 * Math.ceil(unfedMs / 1000),
    repeatMs: Math.min(500, heartbeatMs * 2),
    requestMs: Math.max(20_000, 4 * detectionMs),
    startGraceMs: Math.max(20_000, 4 * detectionMs),
    linksReturnMs: 4000 + Math.max(1000, 2 * heartbeatMs),
    unreachableGraceMs: 5 * detectionMs,
    bootGraceMs: Math.max(0, Math.max(5000, 5 * detectionMs) - toleranceMs),
    followingGraceMs: 20 * detectionMs,
    settlingMs: Math.max(10_000, 10 * detectionMs),
    reportWaitMs: 3 * detectionMs,
    returningGraceMs: 10 * detectionMs,
    flappingStableMs: 45_000,
  };
}

/**
 * Returns the tolerance in force. There is none with `unsafe-recovery`: a node then stops its resources when its lease
 * expires, so waiting for it would only prolong the outage.
 */
export function toleranceOf({ state, facts }: { state: ReplicatedState; facts: ConfigurationFacts }): number {
  return state.timing.toleranceMs > 0 && !facts.value('unsafe-recovery') ? state.timing.toleranceMs : 0;
}

/** Returns the options of a node's Raft instance. */
export function consensusOptions(
  self: string,
  { heartbeatMs, detectionMs }: Pick<Timing, 'heartbeatMs' | 'detectionMs'>,
): ConsensusOptions {
  return {
    self,
    heartbeatIntervalMs: heartbeatMs,
    // Rule 5: a lease of 0.8 detection timeouts has expired by then, even on a clock that is 10 % slower. The election
    // thus overlaps with the rest of the detection timeout.
    leaderLeaseMs: Math.ceil(0.9 * detectionMs),
    electionTimeoutMinMs: detectionMs,
    electionTimeoutMaxMs: 2 * detectionMs,
    campaignsAtStart: true,
    // `LeaderSuspicion` staggers campaigns. This jitter separates nodes that get the same rank from different lists.
    suspicionSpreadMs: 8,
  };
}

function leaseFor(detectionMs: number): number {
  return Math.floor(detectionMs * 0.8);
}

/**
 * Returns the length of another node's lease. If the node was lost before it could record that, the longest possible
 * lease is assumed. A node adopts a longer timeout of the cluster before it records that.
 */
export function leaseOf(
  { members, timing }: Pick<ReplicatedState, 'members' | 'timing'>,
  node: string,
): number {
  return leaseFor(
    Math.max(members.get(node)?.detectionMs ?? DETECTION_TIMEOUT_MS.max, timing.detection?.timeoutMs ?? 0),
  );
}

/** Returns the detection timeouts of this node and of the others that may be running. */
export function detectionTimeouts(
  { members, timing }: Pick<ReplicatedState, 'members' | 'timing'>,
  own: Timing,
): number[] {
  const found = [own.detectionMs, timing.detection?.timeoutMs ?? own.detectionMs];
  for (const { status, detectionMs } of members.values())
    if (detectionMs !== undefined && (status === 'admitted' || status === 'lost')) found.push(detectionMs);
  return found;
}
