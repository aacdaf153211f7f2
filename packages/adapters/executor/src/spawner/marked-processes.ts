import { readFileSync } from 'node:fs';
import { listPids, readProcessStat } from '@holdfast/linux';
import { RESIDENT_ACTION } from '@holdfast/protocol';
import { OPERATION_MARK, RESIDENT_SUFFIX } from './spawn-protocol.ts';

/** A process as listed in /proc. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parentId: number;
  readonly groupId: number;
  readonly sessionId: number;
  /** Start time, which distinguishes processes that reuse the same pid. */
  readonly startedAt: string;
  /** Value of OPERATION_MARK in the process's initial environment. */
  readonly mark: string | undefined;
  /** Whether the process is in D state. Its environment is then not read, since the read could hang. */
  readonly uninterruptible: boolean;
}

const SIGKILL_BIT = 0x100;
const PREFIX = `${OPERATION_MARK}=`;

/**
 * Lists all live processes with their group and operation mark, or returns undefined if /proc cannot be read.
 * Zombies are excluded: they run no code, and in a container they may never be reaped.
 */
export function listProcesses(): ProcessEntry[] | undefined {
  try {
    return listPids().flatMap((pid) => processEntry(pid) ?? []);
  } catch {
    return undefined;
  }
}

/** Rethrows an error unless it means that the process has exited or belongs to another user. */
function ignoreIfGone(error: unknown): undefined {
  if (!['ENOENT', 'ESRCH', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? ''))
    throw error;
}

/** Returns whether a process has been sent SIGKILL and has not yet exited, or whether that cannot be ruled out. */
export function hasPendingKill(pid: number): boolean {
  try {
    // After a fatal SIGTERM, the kernel marks each thread as killed, and discards further signals to the process.
    const masks = readFileSync(`/proc/${pid}/status`, 'latin1').match(/^(Sig|Shd)Pnd:.*/gm) ?? [];
    return masks.some((mask) => (Number.parseInt(mask.slice(-4), 16) & SIGKILL_BIT) !== 0);
  } catch (error) {
    return !['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
  }
}

/** Returns undefined if the process has exited. */
export function processEntry(pid: number): ProcessEntry | undefined {
  try {
    const stat = readProcessStat(pid);
    if (stat === undefined) return undefined;
    const { parentPid: parentId, groupId, sessionId, startedAt } = stat;
    const uninterruptible = stat.state === 'D';
    const mark = uninterruptible ? undefined : readMark(pid);
    return { pid, parentId, groupId, sessionId, startedAt, mark, uninterruptible };
  } catch (error) {
    return ignoreIfGone(error);
  }
}

function readMark(pid: number): string | undefined {
  try {
    const environment = readFileSync(`/proc/${pid}/environ`, 'latin1');
    const start = environment.startsWith(PREFIX) ? 0 : environment.indexOf(`\0${PREFIX}`) + 1;
    if (start === 0 && !environment.startsWith(PREFIX)) return undefined;
    const end = environment.indexOf('\0', start);
    const mark = environment.slice(start + PREFIX.length, end < 0 ? undefined : end);
    if (!mark.endsWith(RESIDENT_SUFFIX)) return mark;
    // An agent may have copied its first environment to a service, which belongs to no operation in flight.
    return readFileSync(`/proc/${pid}/cmdline`, 'latin1').endsWith(`\0${RESIDENT_ACTION}\0`)
      ? mark
      : undefined;
  } catch (error) {
    return ignoreIfGone(error);
  }
}
