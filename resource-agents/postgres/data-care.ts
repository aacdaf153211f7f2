import { constants, copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { hasAmpleSpace, lackOfSpace } from '../database/disk-space.ts';
import { asServer, lastLine } from '../database/server-programs.ts';
import type { Context } from './parameters.ts';
import { endOfLog, walBytes } from './wal-position.ts';

/** Timeout in milliseconds for copying or recovering the database, which can take hours. */
export const COPY_MS = 48 * 3_600_000;
/** Exit code of `run()` for a program that timed out. */
const ENDED_BY_SIGNAL = 128;

/** The fields of `pg_controldata` that describe a stopped server. */
export interface ControlFacts {
  /** `shut down`, `in production`, `shut down in recovery`, `in archive recovery` ... */
  readonly state: string;
  readonly checkpoint: string;
  readonly timeline: number;
  readonly system: string;
  readonly segment: string;
}

/** Reads the control file of a data directory. @throws AgentError if it is unreadable */
export async function readControl(
  context: Context,
  folder = context.parameters.pgdata,
): Promise<ControlFacts> {
  const result = await asServer(context, 'pg_controldata', ['-D', folder]);
  const value = (name: string) => new RegExp(`^${name}:\\s*(.+)$`, 'm').exec(result.stdout)?.[1] ?? '';
  const state = value('Database cluster state');
  if (state === '') throw new AgentError(`${folder} cannot be read: ${lastLine(result)}`);
  return {
    state,
    checkpoint: value('Latest checkpoint location'),
    // After a promotion, the last checkpoint can still be on the old timeline for a while.
    timeline: Math.max(
      Number(value("Latest checkpoint's TimeLineID")),
      Number(value("Min recovery ending loc's timeline")),
    ),
    system: value('Database system identifier'),
    segment: value('Bytes per WAL segment'),
  };
}

/**
 * Scans a stopped server's WAL from an LSN, and returns its end and the number of commits.
 * @throws AgentError on timeout
 */
export async function readLog(
  context: Context,
  { from, timeline, segment }: { readonly from: string; readonly timeline: number; readonly segment: string },
  timeoutMs = 10_000,
): Promise<{ readonly end: bigint; readonly commits: number }> {
  const path = join(context.parameters.pgdata, 'pg_wal');
  const args = ['--path', path, '--timeline', String(timeline), '--start', from];
  const [all, transactions] = await Promise.all([
    asServer(context, 'pg_waldump', [...args, '--quiet', '--stats'], timeoutMs),
    asServer(context, 'pg_waldump', [...args, '--rmgr=Transaction'], timeoutMs),
  ]);
  if (all.code === ENDED_BY_SIGNAL) throw new AgentError(`the log in ${path} cannot be read in time`);
  const begin = walBytes(from);
  // If there is no record after the start position, the WAL ends there.
  const last = endOfLog(`${all.stderr}${transactions.stderr}`, BigInt(segment)) ?? begin;
  return { end: last > begin ? last : begin, commits: transactions.stdout.split('desc: COMMIT').length - 1 };
}

/** Returns an error message if the disk of the data directory or of pg_wal is full. */
export function lackOfSpaceFor({ parameters: { pgdata } }: Context): string | undefined {
  return lackOfSpace(pgdata, join(pgdata, 'pg_wal'));
}

/** Returns true if this node has enough space to take over from a primary with a full disk. */
export function hasRoomToTakeOver({ parameters: { pgdata } }: Context): boolean {
  return hasAmpleSpace(pgdata, join(pgdata, 'pg_wal'));
}

/** Copies a file without following a symlink at the target, since root is writing to the server's directory. */
export function copyOver(from: string, to: string): void {
  rmSync(to, { force: true });
  copyFileSync(from, to, constants.COPYFILE_EXCL);
}
