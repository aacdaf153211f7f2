import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { postmasterPid, signalAll } from '../../shared/processes/server-processes.ts';
import {
  type ArchiveDuty,
  filesBefore,
  mark,
  owedFiles,
  readDuty,
  restoreKeptWal,
  statusFile,
  writeDuty,
  writeGap,
} from './archive-duty.ts';
import { type ClusterView, noteInHistory } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { positionOf, query, type ServerStatus } from './server-status.ts';
import { segmentStart } from './wal-position.ts';

/*
 * The server's own archiver does the work, so that any archive_command or archive_library serves. It takes the files
 * that have a `.ready` mark. A file without any mark is withheld from it, but no checkpoint removes that file
 * (XLogArchiveCheckDone in PostgreSQL's xlogarchive.c).
 *
 * The former primary may have archived some of the files after its last report. Many commands, including that of
 * PostgreSQL's manual, refuse such a file forever, and with the same exit code as in an outage. The files are then
 * withheld until the command has accepted a new one, which shows that the archive works.
 */

/** A file counts as archived after this many refusals with such a proof. One could be an outage that has just ended. */
const REFUSALS = 2;

/** Has a new primary archive the WAL that the former one had not. A failure is logged, and the next monitor goes on. */
export async function archiveInheritedWal(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const { pgdata } = context.parameters;
  const work = async () => {
    const found = facts.archiveMode === 'on' ? readDuty(pgdata) : undefined;
    const duty = found && (found.files ? found : await takeOver(context, facts, found));
    const next = duty && (await advance(context, view, facts, duty));
    if (!next || next !== duty) writeDuty(pgdata, next);
  };
  try {
    // The monitors of both roles may overlap after a promotion.
    if (readDuty(pgdata))
      await withFileLock(join(context.runFolder, `postgres-${context.instance}.archive`), work);
  } catch (error) {
    context.log('warn', `cannot archive the WAL of the former primary: ${(error as Error).message}`);
  }
}

async function takeOver(context: Context, facts: ServerStatus, { from }: ArchiveDuty): Promise<ArchiveDuty> {
  const { pgdata } = context.parameters;
  const branches = positionOf(context, facts)?.[facts.system]?.branches;
  if (!branches) throw new Error('the history of the timeline is unknown');
  const needed = filesBefore(branches, BigInt(from), BigInt(facts.segment));
  restoreKeptWal(pgdata, needed);
  const files = needed.filter((name) => existsSync(join(pgdata, 'pg_wal', name)));
  for (const name of files) rmSync(statusFile(pgdata, name, 'done'), { force: true });
  const missing = needed.length - files.length;
  if (missing > 0) writeGap(pgdata, Date.now());
  writeDuty(pgdata, { from, files });
  if (missing > 0)
    await noteInHistory(
      context,
      `the WAL archive may lack ${missing} files that the new primary does not have: take a new base backup`,
    );
  return { from, files };
}

/** Takes the next step. Returns the duty that remains. */
async function advance(
  context: Context,
  { reports }: ClusterView,
  facts: ServerStatus,
  duty: ArchiveDuty,
): Promise<ArchiveDuty | undefined> {
  const { pgdata } = context.parameters;
  const { failingFile, archivedCount } = facts;
  const { refused, withheldAt, ...rest } = duty;
  const owed = owedFiles(pgdata, duty);
  if (owed.length === 0) return undefined;
  // Two servers must not write the same file to the archive at once.
  const former = reports.find(({ archiving }) => archiving);
  if (former) {
    const isArchived = (name: string) =>
      name.length === 24 && segmentStart(name, BigInt(facts.segment)) < (former.archivedTo ?? 0n);
    for (const name of owed.filter(isArchived)) mark(pgdata, name, 'done');
    return duty;
  }
  if (failingFile !== null && owed.includes(failingFile)) {
    for (const name of owed) rmSync(statusFile(pgdata, name, 'ready'), { force: true });
    if (withheldAt !== undefined) return duty;
    // An idle server would have no new file to offer, and switches only after it has written something.
    await query(context, "select pg_create_restore_point('holdfast'); select pg_switch_wal()");
    const times = refused?.name === failingFile ? refused.times : 0;
    return { ...rest, refused: { name: failingFile, times }, withheldAt: archivedCount };
  }
  if (refused === undefined || withheldAt === undefined) {
    offer(pgdata, owed);
    return duty;
  }
  if (failingFile !== null || archivedCount === withheldAt) return duty;
  const times = refused.times + 1;
  if (times >= REFUSALS) {
    context.log('info', `the archive works but refuses ${refused.name}, which it must already have`);
    mark(pgdata, refused.name, 'done');
  }
  offer(pgdata, owedFiles(pgdata, duty));
  return { ...rest, refused: { ...refused, times } };
}

function offer(pgdata: string, files: readonly string[]): void {
  // The archiver renames the mark, so `done` must be looked for last.
  const unmarked = files.filter(
    (name) => !existsSync(statusFile(pgdata, name, 'ready')) && !existsSync(statusFile(pgdata, name, 'done')),
  );
  for (const name of unmarked) mark(pgdata, name, 'ready');
  const pid = unmarked.length > 0 ? postmasterPid(pgdata) : undefined;
  // A reload wakes the archiver, which would otherwise sleep for up to a minute.
  if (pid !== undefined) signalAll([pid], 'SIGHUP');
}
