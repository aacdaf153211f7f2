import { advanceCommit, announceMembers, type Core, emit, type IncomingSnapshot } from './core.ts';
import { noteLeaderContact } from './election.ts';
import type { Snapshot } from './entry.ts';
import { acknowledge } from './follower.ts';
import type { SnapshotPart } from './message.ts';
import { continueChecksum, emptyChecksum } from './snapshot-parts.ts';

/** Collects snapshot parts in order, and installs the snapshot once all have arrived (Raft thesis §5.1). */
export function onSnapshotPart(core: Core, from: string, message: SnapshotPart): void {
  noteLeaderContact(core, from);
  const { index, snapshotTerm, members } = message;
  // The snapshot covers a prefix of this log, so the log is kept (Raft thesis §5.1).
  if (index <= core.commitIndex || core.log.termAt(index) === snapshotTerm) {
    core.incoming = undefined;
    if (index > core.commitIndex) advanceCommit(core, index);
    acknowledge(core, from, core.commitIndex);
    return;
  }
  const incoming = incomingFor(core, from, message);
  if (message.part === incoming.texts.length && !appendPart(incoming, message)) core.incoming = undefined;
  if (core.incoming !== undefined && incoming.texts.length === incoming.parts) {
    core.incoming = undefined;
    install(core, from, { index, term: snapshotTerm, members, data: incoming.texts.join('') });
    return;
  }
  const next = core.incoming?.texts.length ?? 0;
  emit(core, from, { type: 'snapshot-part-reply', term: core.term, index, next });
}

/** Returns the buffer for this snapshot, discarding any parts from another leader, term or snapshot. */
function incomingFor(core: Core, from: string, message: SnapshotPart): IncomingSnapshot {
  const { term, index, parts } = message;
  const known = core.incoming;
  if (known?.leader === from && known.term === term && known.index === index && known.parts === parts) {
    return known;
  }
  const fresh: IncomingSnapshot = {
    leader: from,
    term,
    index,
    parts,
    texts: [],
    checksum: emptyChecksum,
  };
  core.incoming = fresh;
  return fresh;
}

/** Appends a part to the buffer. Returns whether the running checksum still matches. */
function appendPart(incoming: IncomingSnapshot, { text, checksum }: SnapshotPart): boolean {
  incoming.checksum = continueChecksum(incoming.checksum, text);
  incoming.texts.push(text);
  return incoming.checksum === checksum;
}

function install(core: Core, from: string, snapshot: Snapshot): void {
  core.log.reset(snapshot);
  core.persist.markInstalled(snapshot);
  core.commitIndex = snapshot.index;
  core.installing = { snapshot, token: core.persist.newestEntriesToken };
  announceMembers(core);
  acknowledge(core, from, snapshot.index);
}
