import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { postmasterPid, serverProcesses, signalAll } from '../processes/server-processes.ts';
import { runAsServerUser, type ServerContext } from './server-programs.ts';

/** A shutdown stops waiting for an archiver that completes no WAL segment within this time. */
const STALL_MS = 10_000;
const POLL_MS = 500;

/**
 * Cuts short a fast shutdown that is waiting only for a hung `archive_command`. The shutdown is still clean, because
 * the shutdown checkpoint has been written and sent to the standbys. Returns when `signal` is aborted.
 */
export async function skipStuckArchiver(context: ServerContext, signal: AbortSignal): Promise<void> {
  const { pgdata } = context.parameters;
  let waiting = 0;
  let progressMs = performance.now();
  while (await sleep(POLL_MS, true, { signal }).catch(() => false)) {
    const count = unarchivedSegments(pgdata);
    if (count !== waiting) progressMs = performance.now();
    waiting = count;
    if (waiting === 0 || performance.now() - progressMs < STALL_MS) continue;
    const pid = (await waitsOnlyForArchiver(context)) ? postmasterPid(pgdata) : undefined;
    if (pid === undefined || signal.aborted) continue;
    context.log(
      'warn',
      `archive_command is stuck: stopping ${pgdata} with ${waiting} WAL files not archived`,
    );
    signalAll([pid], 'SIGQUIT');
    return;
  }
}

/** Returns true once a shutdown has written its checkpoint and sent it to the standbys. */
export async function waitsOnlyForArchiver(context: ServerContext): Promise<boolean> {
  const { pgdata } = context.parameters;
  const { stdout } = await runAsServerUser(context, 'pg_controldata', ['-D', pgdata]);
  if (!/^Database cluster state:\s*shut down/m.test(stdout)) return false;
  return !serverProcesses(pgdata).some((pid) => titleOf(pid).includes('walsender'));
}

/** Returns the number of WAL files that wait for the archive. */
export function unarchivedSegments(pgdata: string): number {
  try {
    return readdirSync(join(pgdata, 'pg_wal/archive_status')).filter((name) => name.endsWith('.ready'))
      .length;
  } catch {
    return 0;
  }
}

/** Returns the title of a process, in which a server process shows its activity. */
export function titleOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}
