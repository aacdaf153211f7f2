import { type Core, emit } from './core.ts';
import type { SnapshotPartReply } from './message.ts';
import type { Progress } from './progress.ts';
import { SnapshotParts } from './snapshot-parts.ts';

/**
 * Maximum snapshot parts in flight per member. Heartbeats and votes share the link and queue behind them. Two are
 * enough to keep the link busy while the first is being acknowledged.
 */
const maxPartsInFlight = 2;

/** Starts sending the latest snapshot to a member that needs entries that have been compacted. */
export function startSnapshot(core: Core, progress: Progress): void {
  const { snapshot } = core.log;
  if (snapshot === undefined) return;
  progress.mode = 'snapshot';
  progress.snapshot = {
    snapshot,
    parts: new SnapshotParts(snapshot.data, core.options.maxSnapshotPartChars),
    acked: 0,
    sent: 0,
    progressMs: core.nowMs,
  };
  sendParts(core, progress);
}

/** Handles a member's count of received parts: sends the next ones, or rewinds if it has lost some. */
export function onSnapshotPartReply(core: Core, from: string, message: SnapshotPartReply): void {
  const progress = core.peers.get(from);
  if (progress === undefined) return;
  progress.lastReplyMs = core.nowMs;
  const transfer = progress.snapshot;
  if (progress.mode !== 'snapshot' || transfer === undefined) return;
  const { acked, parts, snapshot } = transfer;
  // Ignore a reply without progress, which acknowledges a duplicate part. Lost parts are resent after a timeout.
  if (message.index !== snapshot.index || message.next === acked || message.next > parts.count) return;
  if (message.next < acked) transfer.sent = message.next;
  transfer.acked = message.next;
  transfer.sent = Math.max(transfer.sent, message.next);
  transfer.progressMs = core.nowMs;
  progress.storedMs = core.nowMs;
  sendParts(core, progress);
}

/** Resends snapshot parts that have been unacknowledged for too long. Called on every heartbeat reply. */
export function resumeSnapshot(core: Core, progress: Progress): void {
  const transfer = progress.snapshot;
  if (transfer === undefined || core.nowMs - transfer.progressMs < core.options.snapshotRetryMs) return;
  transfer.sent = transfer.acked;
  transfer.progressMs = core.nowMs;
  // Resend the last part, which is acknowledged only once the whole snapshot is on the member's disk.
  if (transfer.sent === transfer.parts.count) transfer.sent--;
  sendParts(core, progress);
}

function sendParts(core: Core, progress: Progress): void {
  const transfer = progress.snapshot;
  if (transfer === undefined) return;
  const { snapshot, parts } = transfer;
  const until = Math.min(transfer.acked + maxPartsInFlight, parts.count);
  for (; transfer.sent < until; transfer.sent++) {
    const { text, checksum } = parts.at(transfer.sent);
    emit(core, progress.name, {
      type: 'snapshot-part',
      term: core.term,
      index: snapshot.index,
      snapshotTerm: snapshot.term,
      members: snapshot.members,
      part: transfer.sent,
      parts: parts.count,
      text,
      checksum,
    });
  }
}
