import { assert } from '@holdfast/ports';

/** Failure detector settings. Times are in milliseconds. */
export interface MembershipOptions {
  /** This node's name. */
  readonly self: string;
  /** This node's incarnation, which is greater than all of its earlier ones. */
  readonly incarnation: number;
  /**
   * Time between heartbeats on each link to each peer. Costs nodes x links / interval messages per second in each
   * direction.
   * @default 200
   */
  readonly intervalMs?: number;
  /**
   * A peer is lost after it has been silent on all links for this long and no other node can reach it. Must cover at
   * least 4 intervals + the longest round trip + the longest pause to tolerate. A crash is detected after between
   * timeoutMs - intervalMs and timeoutMs. A shorter timeout gives faster failover but more false positives.
   * @default 1000
   */
  readonly timeoutMs?: number;
  /**
   * If this exceeds the timeout, a peer is only `silent` until its silence has lasted this long. It is alive again as
   * soon as it responds. @default 0
   */
  readonly toleranceMs?: number;
  /**
   * Fraction of the timeout after which a silent peer is suspected. It is then probed directly, four times per
   * interval, and through other nodes. The rest of the timeout must allow about two round trips.
   * @default 0.6
   */
  readonly suspicionPart?: number;
  /** Number of other nodes through which a suspected peer is probed. @default 3 */
  readonly indirectProbes?: number;
  /** A tick later than this means that this node was paused or starved of CPU. @default intervalMs */
  readonly lateLimitMs?: number;
  /**
   * How long a lost peer's heartbeats must mostly arrive before the peer is alive again, unless it has restarted.
   * Doubles with each further loss, up to four times this value. Prevents flapping on a lossy link.
   * @default 3 x timeoutMs
   */
  readonly returnWindowMs?: number;
  /** Inbound loss rate, from most of two or more peers, at which this node considers itself lossy. @default 0.4 */
  readonly lossyPart?: number;
}

/** Options with every default filled in. */
export type ResolvedMembershipOptions = Required<MembershipOptions>;

/** Applies defaults and validates the options. @throws AssertionFailure if the values are inconsistent */
export function resolveOptions(options: MembershipOptions): ResolvedMembershipOptions {
  const intervalMs = options.intervalMs ?? 200;
  const timeoutMs = options.timeoutMs ?? 1000;
  const resolved: ResolvedMembershipOptions = {
    toleranceMs: 0,
    suspicionPart: 0.6,
    indirectProbes: 3,
    lateLimitMs: intervalMs,
    returnWindowMs: 3 * timeoutMs,
    lossyPart: 0.4,
    ...options,
    intervalMs,
    timeoutMs,
  };
  assert(resolved.self !== '', 'the node name must not be empty');
  assert(
    intervalMs > 0 && timeoutMs >= 4 * intervalMs,
    'the timeout must be at least 4 heartbeat intervals',
    {
      intervalMs,
      timeoutMs,
    },
  );
  const { suspicionPart } = resolved;
  assert(suspicionPart > 0 && suspicionPart < 1, 'suspicionPart must be between 0 and 1', { suspicionPart });
  return resolved;
}
