import { existsSync, lchownSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type replication, unlessAbsent } from '@holdfast/agent-sdk';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { readFromPrimary, unarchivedSegments } from './remote-primary.ts';
import { replaceServerFile } from './server-file.ts';
import type { ServerStatus } from './server-status.ts';
import { historyName, segmentName, segmentStart } from './wal-position.ts';

/*
 * With archive_mode=on, a standby marks every WAL file that it receives as archived, and so a promotion forgets what
 * the former primary had not archived. The primary therefore reports where its archive ends. The standbys note that
 * position and keep the WAL after it, and whichever is promoted archives that WAL (see `inherited-wal.ts`).
 */

/** What a server may have to archive for another. */
export interface ArchiveDuty {
  /** The archive has all WAL before this position, in bytes. */
  readonly from: string;
  /** After a promotion: the files of earlier timelines that the archive may lack, oldest first. */
  readonly files?: readonly string[];
  /** The file that `archive_command` has last refused, and how often it has accepted another one afterwards. */
  readonly refused?: { readonly name: string; readonly times: number };
  /** While the files are withheld after a refusal: the number of files that the server had archived by then. */
  readonly withheldAt?: number;
}

/** Returns the duty of this server. It is kept with the WAL, so that a reboot keeps it and a backup does not. */
export function readDuty(pgdata: string): ArchiveDuty | undefined {
  const text = unlessAbsent(() => readFileSync(dutyFile(pgdata), 'utf8'));
  return text === undefined ? undefined : JSON.parse(text);
}

export function writeDuty(pgdata: string, duty: ArchiveDuty | undefined): void {
  const path = dutyFile(pgdata);
  if (duty === undefined)
    for (const each of [path, keptDirectory(pgdata)]) rmSync(each, { force: true, recursive: true });
  else replaceServerFile(pgdata, { path, temporary: `${path}.new-${process.pid}` }, JSON.stringify(duty));
}

/** Returns the position before which a primary knows the archive to be complete, but at most `at`. */
export function archiveEnd(pgdata: string, segmentBytes: bigint, at: bigint): bigint {
  const duty = readDuty(pgdata);
  const starts = [...readyFiles(pgdata), ...(duty ? owedFiles(pgdata, duty) : [])]
    .filter((name) => name.length === 24)
    .map((name) => segmentStart(name, segmentBytes));
  // A server that has just been promoted has not listed its files yet.
  const untouched = duty && !duty.files ? [BigInt(duty.from)] : [];
  return [...starts, ...untouched].reduce((a, b) => (a < b ? a : b), at - (at % segmentBytes));
}

/** Makes a standby note where the primary's archive ends, and whether it has a gap. */
export function noteArchiveEnd(
  { parameters: { pgdata } }: Context,
  { archiveMode, segment }: ServerStatus,
  primary: replication.CopyReport | undefined,
): void {
  // The gap comes first: until the end is noted, a promotion of this standby would find the gap by itself.
  if (primary?.archivedTo !== undefined && readGap(pgdata) !== primary.archiveGapAtMs)
    writeGap(pgdata, primary.archiveGapAtMs);
  // With archive_mode=always, the standby archives everything itself.
  const from = archiveMode === 'on' ? primary?.archivedTo?.toString() : undefined;
  if (from === undefined) {
    // The brief report with which a promotion ends has no series, and says nothing about the archive either.
    if (primary?.series !== undefined) writeDuty(pgdata, undefined);
    return;
  }
  const duty = readDuty(pgdata);
  if (duty?.from !== from || duty.files) writeDuty(pgdata, { from });
  // These marks remain from a time as the primary, or from a rewind. A promotion would archive the files again.
  for (const name of readyFiles(pgdata)) mark(pgdata, name, 'done');
  for (const name of keptFiles(pgdata))
    if (segmentStart(name, BigInt(segment)) < BigInt(from)) rmSync(join(keptDirectory(pgdata), name));
}

/**
 * Copies the WAL that the primary has not archived aside, after a rewind or for a new replica. Their slots are new and
 * do not reach back. A failure is logged, because a replica without these files is better than none.
 */
export async function fetchUnarchivedWal(context: Context, connection: string): Promise<void> {
  const { pgdata } = context.parameters;
  const directory = keptDirectory(pgdata);
  try {
    const segmentBytes = BigInt((await readControl(context)).segment);
    for (const name of await unarchivedSegments(context, connection, segmentBytes)) {
      const { uid, gid } = statSync(pgdata);
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      lchownSync(directory, uid, gid);
      const file = { path: `pg_wal/${name}`, bytes: segmentBytes };
      const content = await readFromPrimary(context, connection, file, join(directory, 'fetched'));
      // The primary may have archived and removed the file in the meantime.
      if (BigInt(content.length) === segmentBytes) writeSegment(pgdata, join(directory, name), content);
    }
  } catch (error) {
    context.log(
      'warn',
      `cannot fetch the WAL that the primary has not archived: ${(error as Error).message}`,
    );
  }
}

/** Puts those of the named copies back into `pg_wal` that the server has removed there. */
export function restoreKeptWal(pgdata: string, names: readonly string[]): void {
  for (const name of keptFiles(pgdata).filter((each) => names.includes(each)))
    if (!existsSync(join(pgdata, 'pg_wal', name)))
      writeSegment(pgdata, join(pgdata, 'pg_wal', name), readFileSync(join(keptDirectory(pgdata), name)));
}

/** Lists the files that a recovery needs to get from a position to the start of the newest timeline. */
export function filesBefore(
  branches: readonly replication.HistoryBranch[],
  from: bigint,
  segmentBytes: bigint,
): string[] {
  const floor = (at: bigint) => at - (at % segmentBytes);
  return branches.slice(0, -1).flatMap((branch, index) => {
    const history = historyName(Number(branch.name));
    const files = index > 0 && branch.from >= from ? [history] : [];
    // The segment in which a timeline ends is also the first of the next, which replaces it.
    const end = floor(branches[index + 1]?.from ?? 0n);
    for (let at = floor(branch.from > from ? branch.from : from); at < end; at += segmentBytes)
      files.push(`${history.slice(0, 8)}${segmentName(at, segmentBytes)}`);
    return files;
  });
}

/** Returns the inherited files that have not been archived yet. */
export function owedFiles(pgdata: string, { files = [] }: ArchiveDuty): string[] {
  return files.filter(
    (name) => existsSync(join(pgdata, 'pg_wal', name)) && !existsSync(statusFile(pgdata, name, 'done')),
  );
}

/** Returns the file that has the time of a gap in the archive, until a later backup is known. */
export function gapFile(pgdata: string): string {
  return join(pgdata, 'pg_wal/holdfast-archive-gap');
}

export function readGap(pgdata: string): number | undefined {
  return unlessAbsent(() => Number(readFileSync(gapFile(pgdata), 'utf8')));
}

export function writeGap(pgdata: string, atMs: number | undefined): void {
  const path = gapFile(pgdata);
  if (atMs === undefined) rmSync(path, { force: true });
  else replaceServerFile(pgdata, { path, temporary: `${path}.new` }, String(atMs));
}

export function statusFile(pgdata: string, name: string, status: 'ready' | 'done'): string {
  return join(pgdata, 'pg_wal/archive_status', `${name}.${status}`);
}

/** Marks a WAL file as waiting for the archiver, or as archived. */
export function mark(pgdata: string, name: string, status: 'ready' | 'done'): void {
  const path = statusFile(pgdata, name, status);
  replaceServerFile(pgdata, { path, temporary: `${path}.new` }, '');
  if (status === 'done') rmSync(statusFile(pgdata, name, 'ready'), { force: true });
}

export function readyFiles(pgdata: string): string[] {
  const names = unlessAbsent(() => readdirSync(join(pgdata, 'pg_wal/archive_status'))) ?? [];
  return names.filter((name) => name.endsWith('.ready')).map((name) => name.replace(/\.ready$/, ''));
}

function writeSegment(pgdata: string, path: string, content: Uint8Array): void {
  replaceServerFile(pgdata, { path, temporary: `${path}.new` }, content);
}

function keptFiles(pgdata: string): string[] {
  return (unlessAbsent(() => readdirSync(keptDirectory(pgdata))) ?? []).filter((name) => name.length === 24);
}

function keptDirectory(pgdata: string): string {
  return join(pgdata, 'pg_wal/holdfast-unarchived');
}

function dutyFile(pgdata: string): string {
  return join(pgdata, 'pg_wal/holdfast-archive');
}
