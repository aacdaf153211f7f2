import type { PeerState } from '@holdfast/membership';
import { NEVER } from '@holdfast/ports';
import type { Timing } from '../../timing.ts';
import type { Wait } from '../../waits.ts';

/** What the leader knows of an admitted node with which it is not in contact. All times are on its own clock. */
export interface AbsentPeer {
  readonly nowMs: number;
  readonly timing: Timing;
  readonly state: PeerState | undefined;
  /** When the tolerance of its silence ends. That also covers a daemon that is restarting, and a broken path. */
  readonly toleratedUntilMs: number;
  /** Whether a majority has responded to the leader within the duration of its lease. */
  readonly leaderHasMajority: boolean;
  /** Since when the leader has listened for the node, if it has not seen it since the cluster started. */
  readonly unseenSinceMs: number | undefined;
  /** When the leader began to connect to the node, if the node has been absent for this whole term. */
  readonly dialledSinceMs: number | undefined;
  /** Whether it has been absent since before the election or an outage of the network, but responds again. */
  readonly isBack: boolean;
  /** Since when it has been back without its links becoming stable. @default now */
  readonly backSinceMs?: number | undefined;
  /** Whether a message of it has arrived within the detection timeout. */
  readonly isHeard: boolean;
  /** Whether it responds to log replication. */
  readonly isFollowing: boolean;
  /** Whether it may not start resources yet (rule 6), and owns none from earlier incarnations. */
  readonly hasNothingToRecover: boolean;
  /** When the leader began to count its absence. */
  readonly sinceMs: number;
  /** Whether it had nothing to recover at that time, or was in a reboot loop. */
  readonly isBooting: boolean;
  /** When the links have had time to return after an outage of the whole network; -Infinity if there was none. */
  readonly linksReturnUntilMs: number;
  /** With `unsafe-recovery`, when it has stopped its resources (rule 17); otherwise -Infinity. */
  readonly stoppedByMs: number;
}

/** A reason not to declare an absent node lost yet. */
interface GracePeriod extends Pick<Wait, 'name' | 'reason'> {
  /** Set if the absence is not counted meanwhile, so that the later periods begin when this one ends. */
  readonly precedesAbsence?: true;
  /** Returns when the period ends: Infinity if that is not known, and false if it does not apply. */
  untilMs(peer: AbsentPeer): number | false;
}

/** How often a node that is back gets the time that flap damping needs. */
const RETURN_ATTEMPTS = 3;

/** A node that responds to log replication is back, although flap damping takes up to 12 T to confirm that. */
function extended({ sinceMs, isFollowing, timing }: AbsentPeer, graceMs: number): number {
  return sinceMs + Math.max(graceMs, isFollowing ? timing.followingGraceMs : 0);
}

/** Only `unsafe-recovery` is needed for safety. The others avoid a needless reset, and a plain failure pays none (L9). */
const GRACE_PERIODS = [
  {
    name: 'tolerance',
    reason: 'a short silence is tolerated',
    precedesAbsence: true,
    // The failure detector ends this state, a little later if it doubts its own health.
    untilMs: ({ state, toleratedUntilMs, nowMs }) =>
      state === 'silent' && (toleratedUntilMs > nowMs ? toleratedUntilMs : NEVER),
  },
  {
    name: 'isolated-leader',
    reason: 'the leader is cut off itself',
    precedesAbsence: true,
    // An entry that this leader appended now would be committed if it were elected again.
    untilMs: ({ leaderHasMajority }) => !leaderHasMajority && NEVER,
  },
  {
    name: 'cluster-start',
    reason: 'it may still be booting',
    precedesAbsence: true,
    untilMs: ({ unseenSinceMs, timing }) =>
      unseenSinceMs !== undefined && unseenSinceMs + timing.startGraceMs,
  },
  {
    name: 'connecting',
    reason: 'the leader has only just begun to connect to it',
    precedesAbsence: true,
    untilMs: ({ dialledSinceMs, timing }) =>
      dialledSinceMs !== undefined && dialledSinceMs + timing.startGraceMs,
  },
  {
    name: 'returning',
    reason: 'it responds again, and its links need time to count as stable',
    // A link that never becomes stable would otherwise keep every transition waiting for the node's report.
    untilMs: ({ isBack, nowMs, backSinceMs = nowMs, timing }) =>
      isBack && backSinceMs + RETURN_ATTEMPTS * timing.followingGraceMs,
  },
  {
    name: 'nothing-to-recover',
    reason: 'its messages arrive, and fencing it would recover nothing',
    untilMs: ({ hasNothingToRecover, isHeard }) => hasNothingToRecover && isHeard && NEVER,
  },
  {
    name: 'boot',
    reason: 'it has just booted, and may only be busy',
    untilMs: (peer) => peer.isBooting && extended(peer, peer.timing.bootGraceMs),
  },
  {
    name: 'partial-reachability',
    reason: 'other nodes still reach it',
    untilMs: (peer) =>
      !peer.isBooting && peer.state === 'unreachable' && extended(peer, peer.timing.unreachableGraceMs),
  },
  {
    name: 'network-outage',
    reason: 'links that have failed together return one by one',
    untilMs: ({ linksReturnUntilMs }) => linksReturnUntilMs,
  },
  {
    name: 'unsafe-recovery',
    reason: 'without fencing it needs time to stop its resources',
    untilMs: ({ stoppedByMs }) => stoppedByMs,
  },
  {
    name: 'tolerance',
    reason: 'a short silence is tolerated',
    untilMs: ({ toleratedUntilMs }) => toleratedUntilMs,
  },
] as const satisfies readonly GracePeriod[];

export interface Grace extends Wait {
  readonly name: (typeof GRACE_PERIODS)[number]['name'];
  readonly precedesAbsence: boolean;
  readonly untilMs: number;
}

/** The leader's verdict on an absent node: the first grace period that still lasts, or undefined if the node is lost. */
export function graceOf(peer: AbsentPeer): Grace | undefined {
  for (const period of GRACE_PERIODS) {
    const { name, reason } = period;
    const untilMs = period.untilMs(peer);
    if (untilMs === false || untilMs <= peer.nowMs) continue;
    return {
      name,
      awaited: 'the return of NODE',
      reason,
      untilMs,
      precedesAbsence: 'precedesAbsence' in period,
    };
  }
  return undefined;
}
