import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError } from '@holdfast/agent-sdk';
import { isServer, postmasterPid, serverProcesses, signalAll } from '../processes/server-processes.ts';
import type { ServerContext } from './server-programs.ts';
import { skipStuckArchiver, unarchivedSegments, waitsOnlyForArchiver } from './stuck-archiver.ts';

/** Part of the timeout reserved for an immediate shutdown. */
const IMMEDIATE_RESERVE_MS = 10_000;
/** Part of the timeout reserved for killing leftover processes. */
const KILL_RESERVE_MS = 2000;
const POLL_MS = 10;
const ARCHIVER_POLL_MS = 300;
const SHUTDOWN_SIGNALS = { fast: 'SIGINT', immediate: 'SIGQUIT' } as const;

/**
 * Stops the server and all its processes. Tries a fast shutdown, then an immediate one, which causes crash recovery at
 * the next start, then SIGKILL. `timeoutMs` defaults to the action's remaining time. @throws AgentError if a process
 * cannot be killed
 */
export async function stopPostgres(context: ServerContext, timeoutMs = context.remainingMs): Promise<void> {
  const { pgdata } = context.parameters;
  const endMs = performance.now() + timeoutMs;
  const leftMs = () => Math.max(0, endMs - performance.now());
  // A process suspended by SIGSTOP would not handle the shutdown signal.
  signalAll(serverProcesses(pgdata), 'SIGCONT');
  if (postmasterPid(pgdata) !== undefined) {
    const done = new AbortController();
    const [hasExited] = await Promise.all([
      shutDown(context, 'fast', Math.max(1000, leftMs() - IMMEDIATE_RESERVE_MS)).finally(() => done.abort()),
      skipStuckArchiver(context, done.signal),
    ]);
    if (!hasExited) {
      context.log('warn', `fast shutdown of ${pgdata} timed out; trying an immediate shutdown`);
      await shutDown(context, 'immediate', Math.max(1000, leftMs() - KILL_RESERVE_MS));
    }
  }
  // Leftover backends hold shared memory and block the next start. Killing them is as safe as a power loss.
  const left = new Set<number>();
  const allExited = await context.waitUntil(() => {
    for (const pid of serverProcesses(pgdata)) left.add(pid);
    for (const pid of left) if (!isServer(pid)) left.delete(pid);
    signalAll(left, 'SIGKILL');
    return left.size === 0;
  }, leftMs());
  if (!allExited) throw new AgentError(`cannot kill server processes: ${[...left].join(' ')}`);
}

/**
 * Stops the server like `stopPostgres`, but returns true as soon as nothing but archiving is left to do. The server
 * then exits by itself, and the caller must see to it that it does.
 */
export async function stopExceptArchiver(context: ServerContext): Promise<boolean> {
  const { pgdata } = context.parameters;
  const pid = postmasterPid(pgdata);
  if (pid !== undefined) {
    signalAll([pid], SHUTDOWN_SIGNALS.fast);
    let dueMs = performance.now() + ARCHIVER_POLL_MS;
    for (; isServer(pid) && context.remainingMs > 2 * IMMEDIATE_RESERVE_MS; await sleep(POLL_MS)) {
      if (performance.now() < dueMs) continue;
      signalAll(serverProcesses(pgdata), 'SIGCONT');
      if (unarchivedSegments(pgdata) > 0 && (await waitsOnlyForArchiver(context))) return true;
      dueMs = performance.now() + ARCHIVER_POLL_MS;
    }
  }
  await stopPostgres(context);
  return false;
}

/** Returns whether the server exits in time. `pg_ctl stop` polls only every 100 ms, which delays a switchover. */
async function shutDown(
  { parameters: { pgdata } }: ServerContext,
  mode: keyof typeof SHUTDOWN_SIGNALS,
  timeoutMs: number,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs;
  const pid = postmasterPid(pgdata);
  if (pid === undefined) return true;
  signalAll([pid], SHUTDOWN_SIGNALS[mode]);
  while (isServer(pid) && performance.now() < endMs) await sleep(POLL_MS);
  return !isServer(pid);
}
