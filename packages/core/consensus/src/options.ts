import { assert } from '@holdfast/ports';

/** Raft settings. Times are in milliseconds. */
export interface ConsensusOptions {
  /** This member's name. */
  readonly self: string;
  /**
   * How long after contact with a leader a member neither campaigns nor votes for another candidate. Any lease of the
   * caller must be shorter, allowing for clock drift. At most `electionTimeoutMinMs`; a smaller value lets
   * `suspectLeader` start an election earlier. @default electionTimeoutMinMs
   */
  readonly leaderLeaseMs?: number;
  /**
   * Lower bound of the randomized election timeout, and the CheckQuorum timeout. A larger value means fewer spurious
   * elections but slower failover. Use at least 3 x heartbeatIntervalMs + one round trip, so that one lost heartbeat is
   * harmless. @default 1000
   */
  readonly electionTimeoutMinMs?: number;
  /**
   * Upper bound of the randomized election timeout, unless the failure detector shortens it. To avoid split votes, it
   * should exceed the minimum by at least 5 round trips plus disk syncs.
   * @default 2000
   */
  readonly electionTimeoutMaxMs?: number;
  /**
   * Whether a member that has just started campaigns as soon as `leaderLeaseMs` permits. That shortens a start of the
   * whole cluster; if there is a leader, the pre-vote disturbs nothing. @default false
   */
  readonly campaignsAtStart?: boolean;
  /** Time between heartbeats (two small messages per member). Commit indexes are sent sooner. @default 200 */
  readonly heartbeatIntervalMs?: number;
  /** Maximum jitter after `suspectLeader`, so that members do not all campaign at once. @default 60 */
  readonly suspicionSpreadMs?: number;
  /**
   * Delay before an unanswered vote request is resent; it doubles with each retry. This keeps a lost message from
   * failing an election. At least one round trip. @default a quarter of heartbeatIntervalMs
   */
  readonly voteRetryMs?: number;
  /** @default 256 */
  readonly maxEntriesPerMessage?: number;
  /** Size limit of an append message, which always holds at least one entry. @default 131072 */
  readonly maxBytesPerMessage?: number;
  /** Maximum number of unacknowledged append messages per member. @default 32 */
  readonly maxInflight?: number;
  /**
   * Maximum unacknowledged entry bytes per member. Heartbeats queue behind them. This value divided by the round-trip
   * time limits how fast a member catches up: 25 MB/s at 20 ms. @default 524288
   */
  readonly maxInflightBytes?: number;
  /** Size of uncommitted entries above which proposals are rejected. @default 16777216 */
  readonly maxUncommittedBytes?: number;
  /** Maximum number of reads awaiting confirmation; further reads are rejected. @default 10000 */
  readonly maxPendingReads?: number;
  /**
   * Characters per snapshot part. Heartbeats queue behind up to two parts, which at 128 Ki each take 200 ms on a 10
   * Mbit/s link. Smaller parts need more messages. @default 131072
   */
  readonly maxSnapshotPartChars?: number;
  /** Time without progress after which snapshot parts are resent; several round trips. @default 1000 */
  readonly snapshotRetryMs?: number;
  /** Maximum number of entries by which a learner may lag and still be promoted (rule 4). @default 64 */
  readonly promotionLagEntries?: number;
}

/** Options with every default filled in. */
export type ResolvedConsensusOptions = Required<ConsensusOptions>;

/** Applies defaults and validates the options. @throws AssertionFailure if the values are inconsistent */
export function resolveOptions(options: ConsensusOptions): ResolvedConsensusOptions {
  const resolved: ResolvedConsensusOptions = {
    leaderLeaseMs: options.electionTimeoutMinMs ?? 1000,
    electionTimeoutMinMs: 1000,
    electionTimeoutMaxMs: Math.max(2000, 2 * (options.electionTimeoutMinMs ?? 1000)),
    campaignsAtStart: false,
    heartbeatIntervalMs: 200,
    suspicionSpreadMs: 60,
    voteRetryMs: (options.heartbeatIntervalMs ?? 200) / 4,
    maxEntriesPerMessage: 256,
    maxBytesPerMessage: 128 * 1024,
    maxInflight: 32,
    maxInflightBytes: 512 * 1024,
    maxUncommittedBytes: 16 * 1024 * 1024,
    maxPendingReads: 10_000,
    maxSnapshotPartChars: 128 * 1024,
    snapshotRetryMs: 1000,
    promotionLagEntries: 64,
    ...options,
  };
  const { heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs } = resolved;
  assert(resolved.self !== '', 'the node name must not be empty');
  assert(
    resolved.maxSnapshotPartChars > 0 && resolved.maxSnapshotPartChars <= 256 * 1024,
    'maxSnapshotPartChars must be between 1 and 262144',
  );
  assert(
    resolved.leaderLeaseMs <= electionTimeoutMinMs,
    'the leader lease must end before an election starts',
  );
  assert(heartbeatIntervalMs > 0, 'the heartbeat interval must be positive', { heartbeatIntervalMs });
  assert(electionTimeoutMinMs >= 2 * heartbeatIntervalMs, 'a lost heartbeat must not cause an election', {
    electionTimeoutMinMs,
    heartbeatIntervalMs,
  });
  assert(
    electionTimeoutMaxMs > electionTimeoutMinMs,
    'the maximum election timeout must exceed the minimum',
    {
      electionTimeoutMinMs,
      electionTimeoutMaxMs,
    },
  );
  return resolved;
}
