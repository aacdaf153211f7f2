import { type ControlClient, listed } from '@holdfast/client';
import { compareVersions, HoldfastError } from '@holdfast/model';
import type { ShutdownOutcome } from './wait-for-shutdown.ts';

/** The first version whose daemon reports the result of a cluster shutdown before it exits. */
const REPORTING_VERSION = '0.11.0';

/**
 * Starts to listen for the result of a cluster shutdown. The exit of the daemon proves nothing, because it may also
 * have been killed or have given up. Once it has exited, the returned function throws STOP_UNCONFIRMED unless the
 * cluster has stopped.
 */
export async function expectStopConfirmation(
  client: Pick<ControlClient, 'daemon' | 'watch'>,
  signal: AbortSignal,
): Promise<(outcome: ShutdownOutcome) => Promise<void>> {
  if (compareVersions((await client.daemon()).version, REPORTING_VERSION) < 0)
    return async ({ lost }) => requireNone(lost);
  const stream = client.watch({ signal });
  // The first item shows that the stream is open.
  await stream.next();
  const reported = readUnconfirmed(stream);
  return async ({ activeOn, lost }) => {
    const unconfirmed = await reported;
    if (unconfirmed) return requireNone(unconfirmed);
    const nodes = listed([...new Set([...activeOn, ...lost])]) || 'any node';
    throw new HoldfastError('STOP_UNCONFIRMED', {
      nodes,
      problem: 'the daemon on this node exited without confirming that the cluster has stopped',
    });
  };
}

async function readUnconfirmed(
  stream: ReturnType<ControlClient['watch']>,
): Promise<readonly string[] | undefined> {
  try {
    for await (const item of stream)
      if (item.kind === 'event' && item.event.event === 'cluster-stopped')
        return item.event.fields.unconfirmed as readonly string[];
  } catch (error) {
    // The stream ends with an error when the daemon exits.
    if (!(error instanceof HoldfastError)) throw error;
  }
  return undefined;
}

function requireNone(unconfirmed: readonly string[]): void {
  const problem = 'the cluster has stopped, but neither a stop nor fencing was confirmed there';
  if (unconfirmed.length > 0)
    throw new HoldfastError('STOP_UNCONFIRMED', { nodes: listed(unconfirmed), problem });
}
