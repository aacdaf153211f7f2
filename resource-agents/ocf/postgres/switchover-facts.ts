import type { replication } from '@holdfast/agent-sdk';
import { unarchivedSegments } from '../../shared/database/stuck-archiver.ts';
import { archiveEnd, readGap } from './archive-duty.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/** With less WAL since the last checkpoint, the shutdown has too few pages to write for another to be worthwhile. */
const CHECKPOINT_BYTES = 64n * 1024n * 1024n;
/** More WAL files than this are a backlog of the archive. */
const BACKLOG_FILES = 8;

/** Builds the part of a primary's report that says what its demotion would cost. */
export function switchoverFacts(
  { parameters: { pgdata } }: Context,
  facts: ServerStatus,
): Pick<
  replication.CopyReport,
  'switchoverCosts' | 'wantsCheckpoint' | 'archiving' | 'archivedTo' | 'archiveGapAtMs'
> {
  const { sessions, failingFile, archiveMode, segment, at } = facts;
  const open =
    sessions.open === 0
      ? ''
      : ` (${sessions.open} in a transaction, the oldest for ${sessions.oldestSeconds} s)`;
  const ended = `the switchover ends ${sessions.all} client session${sessions.all === 1 ? '' : 's'}${open}`;
  // A promotion notes a gap before the end of the archive passes it, so they are read in the opposite order.
  const archivedTo = archiveMode === 'on' ? archiveEnd(pgdata, BigInt(segment), BigInt(at)) : undefined;
  const archiveGapAtMs = readGap(pgdata);
  return {
    ...(sessions.all > 0 && { switchoverCosts: [ended] }),
    ...(wantsCheckpoint(facts) && { wantsCheckpoint: true }),
    ...(failingFile === null && unarchivedSegments(pgdata) > BACKLOG_FILES && { archiving: true }),
    ...(archivedTo !== undefined && { archivedTo }),
    ...(archiveGapAtMs !== undefined && { archiveGapAtMs }),
  };
}

export function wantsCheckpoint({ recovery, at, slots }: ServerStatus): boolean {
  return !recovery && BigInt(at) - BigInt(slots.redo) > CHECKPOINT_BYTES;
}
