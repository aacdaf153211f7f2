import { join } from 'node:path';
import { SupervisedProcess } from '@holdfast/agent-sdk';
import type { AddressSet } from './address-set.ts';
import { hasNeighbours } from './neighbour-protocols.ts';
import { type AddressOnInterface, announceOnce } from './neighbours.ts';

/** The first argument of the agent's program that makes it repeat an announcement. The second is the count. */
export const REPEAT_ARGUMENT = 'repeat-announcement';

/** Returns the background process that announces a resource's addresses. */
function announcer({ context, filePrefix }: AddressSet): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(context.runFolder, `${filePrefix}-announcer.pid`) });
}

/** Ends the announcements, which could direct neighbours back to this node after the addresses have moved. */
export async function stopAnnouncing(set: AddressSet): Promise<void> {
  if (announcer(set).find()) await announcer(set).stop({ signal: 'SIGKILL', graceMs: 0 });
}

/** Announces the addresses at once, and then once per second in the background. A failure is only logged. */
export async function announce(
  set: AddressSet,
  targets: readonly AddressOnInterface[],
  times: number,
): Promise<void> {
  const { context } = set;
  if (times === 0 || !targets.some(({ on }) => hasNeighbours(on))) return;
  const isMonitor = context.operation === 'monitor';
  // Monitors do not warn, or they would log this every few seconds.
  const logFailure = (error: Error) =>
    context.log(isMonitor ? 'debug' : 'warn', `cannot announce ${set.heldName}: ${error.message}`);
  // The repetitions follow a failure too: IPv6 cannot send until the link-local address has passed its check.
  await announceOnce(targets).catch(logFailure);
  try {
    // A start does not look for an earlier announcer: the search reads every process.
    if (times === 1 || (isMonitor && announcer(set).find() !== undefined)) return;
    // The shell waits, so that the startup of Node.js does not compete with the rest of a failover.
    const program = [process.execPath, process.argv[1] ?? '', REPEAT_ARGUMENT, String(times - 1)];
    await announcer(set).start({
      command: '/bin/sh',
      args: ['-c', 'sleep 1; exec "$@"', 'sh', ...program],
      env: context.environment,
      logFile: '/dev/null',
    });
  } catch (error) {
    logFailure(error as Error);
  }
}
