import { assert } from '@holdfast/ports';
import { advanceCommit, announceMembers, appendEntry, type Core, emit, learnCommit } from './core.ts';
import { noteLeaderContact } from './election.ts';
import { isDiskHung } from './hung-disk.ts';
import type { AppendRequest, CommitNotice, Heartbeat, HeartbeatReply } from './message.ts';

/** Handles AppendEntries from the leader of the current term (Raft thesis §3.5). */
export function onAppendRequest(core: Core, from: string, message: AppendRequest): void {
  noteLeaderContact(core, from);
  const { log } = core;
  const lastNew = message.previousIndex + message.entries.length;
  if (message.previousIndex < core.commitIndex) {
    // Committed entries always match, and may have been compacted, so the consistency check is skipped.
    if (lastNew <= core.commitIndex) {
      acknowledge(core, from, core.commitIndex);
      return;
    }
  } else if (log.termAt(message.previousIndex) !== message.previousTerm) {
    // The consistency check failed. The hint lets the leader skip whole conflicting terms (Raft thesis §3.5).
    const hintIndex = log.lastIndexWithTermAtMost(message.previousTerm, message.previousIndex);
    emit(core, from, {
      type: 'append-refusal',
      term: core.term,
      previousIndex: message.previousIndex,
      hintIndex,
      hintTerm: log.termAt(hintIndex) ?? 0,
    });
    return;
  }
  for (const entry of message.entries) {
    if (entry.index <= core.commitIndex || log.termAt(entry.index) === entry.term) continue;
    // A conflicting entry is deleted together with all that follow it (Raft thesis §3.5).
    if (entry.index <= log.lastIndex) truncate(core, entry.index);
    appendEntry(core, entry);
  }
  // Entries after `lastNew` may differ from the leader's, so they cannot be committed yet (Raft thesis §3.5).
  advanceCommit(core, Math.min(message.commitIndex, lastNew));
  if (core.earlyCommit) learnCommit(core, core.earlyCommit.index, core.earlyCommit.term);
  acknowledge(core, from, lastNew);
}

function truncate(core: Core, index: number): void {
  assert(index > core.commitIndex, 'a committed entry must not be truncated', {
    index,
    commitIndex: core.commitIndex,
  });
  const before = core.log.members.index;
  core.log.truncateFrom(index);
  core.persist.markTruncated(index);
  if (core.log.members.index !== before) announceMembers(core);
}

/** Acknowledges the entries up to `matchIndex` to the leader, once they are on disk. */
export function acknowledge(core: Core, leader: string, matchIndex: number): void {
  const { term, matched } = core;
  if (matched.term !== term || matched.index < matchIndex) core.matched = { term, index: matchIndex };
  const afterEntries = matchIndex > core.log.stableIndex;
  emit(core, leader, { type: 'append-reply', term: core.term, matchIndex }, afterEntries);
}

export function onHeartbeat(core: Core, from: string, message: Heartbeat): void {
  noteLeaderContact(core, from);
  learnCommit(core, message.commitIndex, message.commitTerm);
  const { term, round, sentAtMs } = message;
  // A heartbeat may arrive on every link, and so may each reply. Answering all of them would square their number.
  if (term === core.answered.term && round <= core.answered.round) return;
  core.answered = { term, round };
  const reply: HeartbeatReply = {
    type: 'heartbeat-reply',
    term: core.term,
    round,
    sentAtMs,
    lastIndex: core.log.lastIndex,
    isDiskSlow: core.nowMs - (core.writingSinceMs ?? core.nowMs) >= core.options.electionTimeoutMinMs,
  };
  // The reply promises nothing durable: it says that this member knows no later term, and starts a lease that a
  // restarted member honours too. A member that cannot store the term must therefore not cost the leader its majority.
  if (isDiskHung(core)) core.outMessages.push({ to: from, message: reply });
  else emit(core, from, reply);
}

export function onCommitNotice(core: Core, from: string, message: CommitNotice): void {
  noteLeaderContact(core, from);
  const { commitIndex: index, commitTerm: term } = message;
  learnCommit(core, index, term);
  // A notice can overtake its entry on another link. Unless it is kept, the entry waits for the next heartbeat.
  if (index > Math.max(core.commitIndex, core.earlyCommit?.index ?? 0)) core.earlyCommit = { index, term };
}
