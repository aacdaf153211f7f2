import { constants, copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { hasAmpleSpace, lackOfSpace } from '../database/disk-space.ts';
import { asServer, lastLine } from '../database/server-programs.ts';
import type { Context } from './parameters.ts';
import { endOfLog, walBytes } from './wal-position.ts';

/** A large database takes hours. Milliseconds. */
export const COPY_MS = 48 * 3_600_000;
/** Exit code of `run()` for a program that took too long. */
const ENDED_BY_SIGNAL = 128;

/** Facts of a data directory whose server does not run. */
export interface ControlFacts {
  /** `shut down`, `in production`, `shut down in recovery`, `in archive recovery` ... */
  readonly state: string;
  readonly checkpoint: string;
  readonly timeline: number;
  readonly system: string;
  readonly segment: string;
}

/** @throws AgentError when it has none */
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
    // After a promotion the first checkpoint takes a while.
    timeline: Math.max(
      Number(value("Latest checkpoint's TimeLineID")),
      Number(value("Min recovery ending loc's timeline")),
    ),
    system: value('Database system identifier'),
    segment: value('Bytes per WAL segment'),
  };
}

/**
 * Log records of a stopped copy from a position on: where they end, and how many transactions they commit.
 * @throws AgentError when that takes too long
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
  // Where there is no record at all after the beginning, that is the end as well.
  const last = endOfLog(`${all.stderr}${transactions.stderr}`, BigInt(segment)) ?? begin;
  return { end: last > begin ? last : begin, commits: transactions.stdout.split('desc: COMMIT').length - 1 };
}

/** Reason why a copy cannot work: its disk is full. Undefined: there is room. */
export function lackOfSpaceFor({ parameters: { pgdata } }: Context): string | undefined {
  return lackOfSpace(pgdata, join(pgdata, 'pg_wal'));
}

/** True if a primary whose disk is full should hand over to this copy. */
export function hasRoomToTakeOver({ parameters: { pgdata } }: Context): boolean {
  return hasAmpleSpace(pgdata, join(pgdata, 'pg_wal'));
}

/** Copies a file, and never to where a link leads: the folders are the server's, and this process is root. */
export function copyOver(from: string, to: string): void {
  rmSync(to, { force: true });
  copyFileSync(from, to, constants.COPYFILE_EXCL);
}
