import { constants, copyFileSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import { diskFullReason, hasAmpleSpace } from '../../shared/database/disk-space.ts';
import { lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { FOREIGN_ENTRIES } from '../../shared/database/set-aside.ts';
import type { Context } from './parameters.ts';
import { endOfWal, historyName, parseLsn, segmentName, segmentStart } from './wal-position.ts';

/** Timeout in milliseconds for copying or recovering the database, which can take hours. */
export const COPY_MS = 48 * 3_600_000;
/** Exit code of `run()` for a program that timed out. */
const TIMED_OUT_CODE = 128;

/** The fields of `pg_controldata` that describe a stopped server. */
export interface ControlData {
  /** `shut down`, `in production`, `shut down in recovery`, `in archive recovery` ... */
  readonly state: string;
  readonly checkpoint: string;
  /** A standby's files contain changes up to this LSN. */
  readonly replayed: string;
  readonly timeline: number;
  readonly system: string;
  readonly segment: string;
}

/** Reads the control file of a data directory. @throws AgentError if it is unreadable */
export async function readControl(
  context: Context,
  directory = context.parameters.pgdata,
): Promise<ControlData> {
  const result = await runAsServerUser(context, 'pg_controldata', ['-D', directory]);
  const value = (name: string) => new RegExp(`^${name}:\\s*(.+)$`, 'm').exec(result.stdout)?.[1] ?? '';
  const state = value('Database cluster state');
  if (state === '') throw new AgentError(`cannot read the control file in ${directory}: ${lastLine(result)}`);
  return {
    state,
    checkpoint: value('Latest checkpoint location'),
    replayed: value('Minimum recovery ending location'),
    // After a promotion, the last checkpoint can still be on the old timeline for a while.
    timeline: Math.max(
      Number(value("Latest checkpoint's TimeLineID")),
      Number(value("Min recovery ending loc's timeline")),
    ),
    system: value('Database system identifier'),
    segment: value('Bytes per WAL segment'),
  };
}

/** Returns an identifier for one shutdown of one database, for the replication record. */
export function shutdownId({ system, timeline, checkpoint }: ControlData): string {
  return `${system}:${timeline}:${checkpoint}`;
}

/**
 * Scans a stopped server's WAL from an LSN for its end and its number of commits, which is undefined if `pg_waldump`
 * is missing or was killed before it found one. @throws AgentError on timeout
 */
export async function scanWal(
  context: Context,
  { from, timeline, segment }: { readonly from: string; readonly timeline: number; readonly segment: string },
  timeoutMs = 10_000,
): Promise<{ readonly end: bigint; readonly commits: number | undefined }> {
  const path = join(context.parameters.pgdata, 'pg_wal');
  const begin = parseLsn(from);
  // Unless it is given files, pg_waldump reads the segment size from any, and fails at a preallocated one.
  const prefix = historyName(timeline).replace('.history', '');
  const first = `${prefix}${segmentName(begin, BigInt(segment))}`;
  const later = (unlessAbsent(() => readdirSync(path)) ?? []).filter(
    (name) => name.startsWith(prefix) && /^[0-9A-F]{24}$/.test(name) && name > first,
  );
  const final = later.sort().at(-1) ?? first;
  const args = ['--path', path, '--start', from, first, final];
  const [all, transactions] = await Promise.all([
    runAsServerUser(context, 'pg_waldump', ['--quiet', '--stats', ...args], timeoutMs),
    runAsServerUser(context, 'pg_waldump', ['--rmgr=Transaction', ...args], timeoutMs),
  ]);
  if (all.code === TIMED_OUT_CODE) throw new AgentError(`timed out reading the WAL in ${path}`);
  // Without an error, the WAL fills the final segment. If there is no record after the start position, it ends there.
  const last =
    endOfWal(`${all.stderr}${transactions.stderr}`, BigInt(segment)) ??
    (all.code === 0 ? segmentStart(final, BigInt(segment)) + BigInt(segment) : begin);
  const commits = transactions.stdout.split('desc: COMMIT').length - 1;
  // pg_waldump exits with 1 at the end of the WAL.
  const isKnown = commits > 0 || transactions.code <= 1;
  return { end: last > begin ? last : begin, commits: isKnown ? commits : undefined };
}

/** Returns an error message if the disk of the data directory or of pg_wal is full. */
export function pgdataFullReason({ parameters: { pgdata } }: Context): string | undefined {
  return diskFullReason(pgdata, join(pgdata, 'pg_wal'));
}

/** Returns true if this node has enough space to take over from a primary with a full disk. */
export function hasSpaceToTakeOver({ parameters: { pgdata } }: Context): boolean {
  return hasAmpleSpace(pgdata, join(pgdata, 'pg_wal'));
}

/** Copies a file without following a symlink at the target, since root is writing to the server's directory. */
export function copyOver(from: string, to: string): void {
  rmSync(to, { force: true });
  copyFileSync(from, to, constants.COPYFILE_EXCL);
}

export function isMountPoint(directory: string): boolean {
  return statSync(directory).dev !== statSync(`${directory}/..`).dev;
}

/** Returns true if the data directory contains files that are not its database, such as data that was moved aside. */
export function holdsForeignFiles({ parameters: { pgdata } }: Context): boolean {
  return FOREIGN_ENTRIES.map((name) => join(pgdata, name)).some(
    (path) => existsSync(path) && readdirSync(path).length > 0,
  );
}

/** Removes such files from a fresh copy of the primary's directory. The primary keeps the originals. */
export function removeForeignEntries(copy: string): void {
  for (const name of FOREIGN_ENTRIES) rmSync(join(copy, name), { recursive: true, force: true });
}
