import { readdirSync, readFileSync } from 'node:fs';
import { OPERATION_MARK } from './spawn-protocol.ts';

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

/** Whether this system has /proc, so that a failure to read it leaves unknown which processes are alive. */
export const HAS_PROC = process.platform === 'linux';

const SIGKILL_BIT = 0x100;
const PREFIX = `${OPERATION_MARK}=`;

/**
 * Lists all live processes with their group and operation mark, or returns undefined if /proc cannot be read.
 * Zombies are excluded: they run no code, and in a container they may never be reaped.
 */
export function listProcesses(procDirectory = '/proc'): ProcessEntry[] | undefined {
  try {
    const pids = readdirSync(procDirectory).map(Number).filter(Number.isInteger);
    return pids.flatMap((pid) => processEntry(pid, procDirectory) ?? []);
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
export function processEntry(pid: number, procDirectory = '/proc'): ProcessEntry | undefined {
  try {
    const stat = readFileSync(`${procDirectory}/${pid}/stat`, 'latin1');
    // The command name can contain spaces and parentheses, so count fields from the last `)`.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ', 20);
    // The state is that of the first thread, and the others may still run.
    if ((fields[0] === 'Z' || fields[0] === 'X') && Number(fields[17]) <= 1) return undefined;
    const uninterruptible = fields[0] === 'D';
    const mark = uninterruptible ? undefined : readMark(procDirectory, pid);
    const [, parentId, groupId, sessionId] = fields.map(Number) as [number, number, number, number];
    return { pid, parentId, groupId, sessionId, startedAt: fields[19] ?? '', mark, uninterruptible };
  } catch (error) {
    return ignoreIfGone(error);
  }
}

function readMark(procDirectory: string, pid: number): string | undefined {
  try {
    const environment = readFileSync(`${procDirectory}/${pid}/environ`, 'latin1');
    const start = environment.startsWith(PREFIX) ? 0 : environment.indexOf(`\0${PREFIX}`) + 1;
    if (start === 0 && !environment.startsWith(PREFIX)) return undefined;
    const end = environment.indexOf('\0', start);
    return environment.slice(start + PREFIX.length, end < 0 ? undefined : end);
  } catch (error) {
    return ignoreIfGone(error);
  }
}
