import type { Snapshot } from './entry.ts';
import type { SnapshotParts } from './snapshot-parts.ts';

/** The state of a snapshot transfer to one member. */
export interface SnapshotTransfer {
  readonly snapshot: Snapshot;
  readonly parts: SnapshotParts;
  /** Number of parts that the member has acknowledged; `sent` is the next part to send. */
  acked: number;
  sent: number;
  /** Time of the last acknowledgement or retransmission of a part. */
  progressMs: number;
}

/**
 * The leader's view of one member's replication progress. In `probe` mode it sends one append at a time until it finds
 * where the logs match. In `replicate` mode it pipelines appends. In `snapshot` mode it sends no entries until the
 * snapshot has arrived.
 */
export interface Progress {
  readonly name: string;
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The highest log index known to be on the member's disk. */
  matchIndex: number;
  /** The heartbeat round in which `matchIndex` last advanced. */
  matchRound: number;
  /** Whether the member has lost entries that it acknowledged. If so, its replies are ignored. */
  regressed: boolean;
  nextIndex: number;
  /** In `probe` mode: whether an append is in flight. */
  waiting: boolean;
  /** The heartbeat round that was current when entries were last sent. */
  sentRound: number;
  /** In `replicate` mode: the appends in flight, oldest first. */
  readonly inflight: { readonly lastIndex: number; readonly bytes: number }[];
  /** Size of the entries in flight, in either mode. */
  inflightBytes: number;
  /** Number of heartbeat replies received with appends in flight since `matchIndex` last advanced. */
  silentReplies: number;
  snapshot: SnapshotTransfer | undefined;
  /** The latest acknowledged heartbeat round. The send and reply times below are on the leader's clock. */
  ackedRound: number;
  ackedSentAtMs: number;
  lastReplyMs: number;
  /** The last time the member persisted new entries, received more of a snapshot or was up to date. */
  storedMs: number;
  /** Whether the member's latest heartbeat reply said that its disk keeps up. */
  isDiskReady: boolean;
}

/** Returns the initial progress record for a member whose log is unknown. */
export function newProgress(name: string, nextIndex: number): Progress {
  return {
    name,
    mode: 'probe',
    matchIndex: 0,
    matchRound: 0,
    regressed: false,
    nextIndex,
    waiting: false,
    sentRound: 0,
    inflight: [],
    inflightBytes: 0,
    silentReplies: 0,
    snapshot: undefined,
    ackedRound: 0,
    ackedSentAtMs: Number.NEGATIVE_INFINITY,
    lastReplyMs: Number.NEGATIVE_INFINITY,
    storedMs: Number.NEGATIVE_INFINITY,
    isDiskReady: false,
  };
}

/** Switches to `probe` mode to find where the logs match, starting no earlier than `matchIndex` + 1. */
export function startProbing(progress: Progress, nextIndex: number): void {
  progress.mode = 'probe';
  progress.snapshot = undefined;
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1);
  progress.waiting = false;
  progress.inflight.length = 0;
  progress.inflightBytes = 0;
  progress.silentReplies = 0;
}

/** Records that the member has persisted entries up to `matchIndex`. Returns whether the index advanced. */
export function advanceMatch(progress: Progress, matchIndex: number, round: number): boolean {
  const { inflight } = progress;
  for (let first = inflight[0]; first && first.lastIndex <= matchIndex; first = inflight[0]) {
    progress.inflightBytes -= first.bytes;
    inflight.shift();
  }
  progress.waiting = false;
  if (inflight.length === 0) progress.inflightBytes = 0;
  if (matchIndex <= progress.matchIndex) return false;
  progress.matchIndex = matchIndex;
  progress.matchRound = round;
  progress.nextIndex = Math.max(progress.nextIndex, matchIndex + 1);
  progress.silentReplies = 0;
  return true;
}
