import { type Core, emit } from './core.ts';
import { quorumValue } from './joint-quorum.ts';
import type { AppendRefusal, AppendReply, CommitNotice } from './message.ts';
import { advanceMatch, type Progress, startProbing } from './progress.ts';
import { startSnapshot } from './snapshot-sending.ts';

/** Entries up to this size are resent on mere suspicion, which saves a round trip. */
const MAX_BLIND_RESEND_BYTES = 4096;

/** Sends a member the entries that it is missing, as far as its in-flight window allows. */
export function sendToNode(core: Core, progress: Progress): void {
  const { log, options } = core;
  while (canSend(core, progress)) {
    const previousIndex = progress.nextIndex - 1;
    const previousTerm = log.termAt(previousIndex);
    // The entries that the member needs have been compacted, so it gets a snapshot (Raft thesis §5.1).
    if (previousTerm === undefined) {
      startSnapshot(core, progress);
      return;
    }
    const entries = log.slice(
      progress.nextIndex,
      log.lastIndex,
      options.maxEntriesPerMessage,
      options.maxBytesPerMessage,
    );
    emit(core, progress.name, {
      type: 'append',
      term: core.term,
      previousIndex,
      previousTerm,
      entries,
      commitIndex: core.commitIndex,
    });
    progress.sentRound = core.round;
    const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0);
    if (progress.mode === 'probe') {
      progress.waiting = true;
      progress.inflightBytes = bytes;
      return;
    }
    // Pipelining: advance `nextIndex` without waiting for the acknowledgement (Raft thesis §10.2.2).
    progress.nextIndex += entries.length;
    progress.inflight.push({ lastIndex: progress.nextIndex - 1, bytes });
    progress.inflightBytes += bytes;
  }
}

/**
 * Handles appends that seem lost. They may only be slow, because heartbeats overtake them in datagrams, and large ones
 * would then be resent faster than the link carries them. So an empty append follows them instead. It arrives after
 * them if they arrive at all, and the reply to it shows what is missing.
 */
export function retryAppends(core: Core, progress: Progress): void {
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = core.log.termAt(previousIndex);
  if (progress.inflightBytes <= MAX_BLIND_RESEND_BYTES || previousTerm === undefined) {
    startProbing(progress, progress.mode === 'probe' ? progress.nextIndex : progress.matchIndex + 1);
    return;
  }
  const { term, commitIndex } = core;
  emit(core, progress.name, { type: 'append', term, previousIndex, previousTerm, entries: [], commitIndex });
}

function canSend(core: Core, progress: Progress): boolean {
  if (progress.mode === 'snapshot' || progress.regressed) return false;
  if (progress.mode === 'probe') return !progress.waiting && progress.matchIndex < core.log.lastIndex;
  const { maxInflight, maxInflightBytes } = core.options;
  if (progress.inflight.length >= maxInflight || progress.inflightBytes >= maxInflightBytes) return false;
  return progress.nextIndex <= core.log.lastIndex;
}

/** Sends pending entries, then announces any new commit index to the members that were sent no entries. */
export function flushReplication(core: Core): void {
  core.replicationDue = false;
  const announce = core.commitIndex > core.announcedCommit;
  core.announcedCommit = core.commitIndex;
  let notice: CommitNotice | undefined;
  for (const progress of core.peers.values()) {
    const before = core.outMessages.length;
    sendToNode(core, progress);
    if (!announce || core.outMessages.length > before || progress.mode === 'snapshot') continue;
    notice ??= {
      type: 'commit',
      term: core.term,
      commitIndex: core.commitIndex,
      commitTerm: core.log.termAt(core.commitIndex) ?? 0,
    };
    emit(core, progress.name, notice);
  }
}

/** Handles a successful AppendEntries reply. Returns whether the member's match index advanced. */
export function onAppendReply(core: Core, from: string, message: AppendReply): boolean {
  const progress = core.peers.get(from);
  if (progress === undefined || progress.regressed || message.matchIndex > core.log.lastIndex) return false;
  progress.lastReplyMs = core.nowMs;
  const moved = advanceMatch(progress, message.matchIndex, core.round);
  if (moved) progress.storedMs = core.nowMs;
  if (progress.mode === 'snapshot' && progress.matchIndex >= core.log.firstIndex - 1) {
    startProbing(progress, progress.matchIndex + 1);
  }
  if (progress.mode === 'probe' && moved) {
    progress.mode = 'replicate';
    progress.nextIndex = progress.matchIndex + 1;
  }
  core.replicationDue = true;
  return moved;
}

export function onAppendRefusal(core: Core, from: string, message: AppendRefusal): void {
  const progress = core.peers.get(from);
  if (progress === undefined || progress.regressed) return;
  progress.lastReplyMs = core.nowMs;
  // An append that has overtaken its predecessor is still missing, although the predecessor has been acknowledged.
  const isMissing = message.previousIndex === progress.matchIndex && progress.inflight.length > 0;
  // Ignore a stale rejection: one for an index that the follower has since matched, or for an earlier probe.
  if (progress.mode === 'snapshot' || (message.previousIndex <= progress.matchIndex && !isMissing)) return;
  if (progress.mode === 'probe' && message.previousIndex !== progress.nextIndex - 1) return;
  const agreed = core.log.lastIndexWithTermAtMost(message.hintTerm, message.hintIndex);
  // If this index has been compacted, `sendToNode` falls back to a snapshot.
  const next = Math.min(agreed + 1, message.previousIndex);
  startProbing(progress, next);
  core.replicationDue = true;
}

/** Releases the reads whose heartbeat round a majority has acknowledged (Raft thesis §6.4; rule 5). */
export function confirmReads(core: Core): void {
  const confirmed = quorumValue(core, (name) =>
    name === core.options.self ? core.round : (core.peers.get(name)?.ackedRound ?? 0),
  );
  let head = core.reads[0];
  while (head !== undefined && head.index >= 0 && head.round > 0 && head.round <= confirmed) {
    core.outReads.push({ token: head.token, index: head.index });
    core.reads.shift();
    head = core.reads[0];
  }
}
