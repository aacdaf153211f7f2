import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError } from '@holdfast/agent-sdk';
import { isServer, postmasterPid, serverProcesses, signalAll } from './server-processes.ts';
import type { ServerContext } from './server-programs.ts';
import { skipStuckArchiver } from './stuck-archiver.ts';

/** Kept back of the time for the immediate shutdown. */
const IMMEDIATE_RESERVE_MS = 10_000;
/** Kept back of it for killing what is left. */
const KILL_RESERVE_MS = 2000;
const POLL_MS = 10;
const SHUTDOWN_SIGNALS = { fast: 'SIGINT', immediate: 'SIGQUIT' } as const;

/**
 * Ends the server and everything it has started: fast, then immediate, which makes the next start recover, then by
 * force. `timeoutMs`: by default what is left of the action's time. @throws AgentError when a process of it cannot be
 * killed
 */
export async function endServer(context: ServerContext, timeoutMs = context.remainingMs): Promise<void> {
  const { pgdata } = context.parameters;
  const endMs = performance.now() + timeoutMs;
  const leftMs = () => Math.max(0, endMs - performance.now());
  // A stopped process would see no shutdown.
  signalAll(serverProcesses(pgdata), 'SIGCONT');
  if (postmasterPid(pgdata) !== undefined) {
    const done = new AbortController();
    const [hasExited] = await Promise.all([
      shutDown(context, 'fast', Math.max(1000, leftMs() - IMMEDIATE_RESERVE_MS)).finally(() => done.abort()),
      skipStuckArchiver(context, done.signal),
    ]);
    if (!hasExited) {
      context.log('warn', `a fast shutdown of ${pgdata} timed out; now immediate`);
      await shutDown(context, 'immediate', Math.max(1000, leftMs() - KILL_RESERVE_MS));
    }
  }
  // Processes left would keep the next start from the shared memory; nothing is lost, as with a power failure.
  const left = new Set<number>();
  const ended = await context.waitUntil(() => {
    for (const pid of serverProcesses(pgdata)) left.add(pid);
    for (const pid of left) if (!isServer(pid)) left.delete(pid);
    signalAll(left, 'SIGKILL');
    return left.size === 0;
  }, leftMs());
  if (!ended) throw new AgentError(`processes of the server cannot be killed: ${[...left].join(' ')}`);
}

/**
 * Returns true if the server has exited in time. Sends the signal of `pg_ctl stop`, which itself would look for the
 * exit only every 100 ms while a switchover waits.
 */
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
