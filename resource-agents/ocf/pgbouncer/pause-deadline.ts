import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SupervisedProcess } from '@holdfast/agent-sdk';
import { isStarted } from '../../shared/processes/started-marker.ts';
import type { Context } from './parameters.ts';
import { poolersOf } from './pooler.ts';

/** The first argument of the agent's program that makes it run `enforceDeadline`. */
export const DEADLINE_ARGUMENT = 'enforce-deadline';

/** The shell waits this long, so that the startup of Node.js does not compete with the switchover. */
const HEAD_START_MS = 1000;
const POLL_MS = 500;
/** How long after the deadline a pooler that does not answer is tried again. */
const RETRY_MS = 60_000;

function deadlineProcess({ runFolder, instance }: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(runFolder, `pgbouncer-${instance}-deadline.pid`) });
}

/** Starts the process that ends the pause if no start does. It needs neither this operation nor the daemon. */
export async function startDeadline(context: Context): Promise<void> {
  await cancelDeadline(context);
  // Whatever has this marker is killed with an operation that times out or outlives its daemon.
  const { HOLDFAST_OPERATION: _marker, ...environment } = context.environment;
  await deadlineProcess(context).start({
    command: '/bin/sh',
    args: [
      '-c',
      `sleep ${HEAD_START_MS / 1000}; exec "$@"`,
      'sh',
      process.execPath,
      process.argv[1] ?? '',
      DEADLINE_ARGUMENT,
    ],
    env: { ...environment, OCF_RESKEY_CRM_meta_timeout: String(context.parameters.pause_timeout + RETRY_MS) },
    logFile: join(context.runFolder, `pgbouncer-${context.instance}.log`),
  });
}

export async function cancelDeadline(context: Context): Promise<void> {
  if (deadlineProcess(context).find()) await deadlineProcess(context).stop({ signal: 'SIGKILL', graceMs: 0 });
}

/** Resumes each pooler at the deadline. It leaves one that was resumed before, whose next pause is another node's. */
export async function enforceDeadline(context: Context): Promise<void> {
  const isDue = () => performance.now() + HEAD_START_MS >= context.parameters.pause_timeout;
  const watches = poolersOf(context).map(async (pooler) => {
    for (; context.remainingMs > POLL_MS; await sleep(POLL_MS)) {
      try {
        // Until the stop has ended, the pause may be yet to begin.
        const hasBegun = !isStarted(context);
        const paused = await pooler.pausedDatabases();
        if (paused.length === 0 && (hasBegun || isDue())) return;
        if (!isDue()) continue;
        await pooler.resume(paused);
        return context.log('warn', `resumed ${pooler.address} after pause_timeout`);
      } catch (error) {
        if (isDue()) context.log('warn', `cannot resume ${pooler.address}: ${(error as Error).message}`);
      }
    }
  });
  await Promise.all(watches);
}
