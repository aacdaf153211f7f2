import type { replication } from '@holdfast/agent-sdk';
import { unarchivedSegments } from '../../shared/database/stuck-archiver.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/** With less WAL since the last checkpoint, the shutdown has too few pages to write for another to be worthwhile. */
const CHECKPOINT_BYTES = 64n * 1024n * 1024n;
/** More WAL files than this are a backlog of the archive. */
const BACKLOG_FILES = 8;
const MAX_NAMED = 5;

/** Builds the part of a primary's report that says what its demotion would cost. */
export function switchoverFacts(
  { parameters: { pgdata } }: Context,
  facts: ServerStatus,
): Pick<replication.CopyReport, 'switchoverCosts' | 'wantsCheckpoint' | 'archiving'> {
  const { sessions, slots, isArchiveFailing } = facts;
  const left = slots.all.filter(({ physical, temporary, failover }) => !physical && !temporary && !failover);
  const open =
    sessions.open === 0
      ? ''
      : ` (${sessions.open} in a transaction, the oldest for ${sessions.oldestSeconds} s)`;
  const switchoverCosts = [
    sessions.all === 0
      ? []
      : `the switchover ends ${sessions.all} client session${sessions.all === 1 ? '' : 's'}${open}`,
    left
      .slice(0, MAX_NAMED)
      .map(({ name }) => `the logical slot ${name} stays behind: recreate it on the new primary`),
    left.length > MAX_NAMED ? `${left.length - MAX_NAMED} more logical slots stay behind` : [],
    isArchiveFailing ? 'archive_command is failing, so the WAL archive will have a gap' : [],
  ].flat();
  return {
    ...(switchoverCosts.length > 0 && { switchoverCosts }),
    ...(wantsCheckpoint(facts) && { wantsCheckpoint: true }),
    ...(!isArchiveFailing && unarchivedSegments(pgdata) > BACKLOG_FILES && { archiving: true }),
  };
}

export function wantsCheckpoint({ recovery, at, slots }: ServerStatus): boolean {
  return !recovery && BigInt(at) - BigInt(slots.redo) > CHECKPOINT_BYTES;
}
