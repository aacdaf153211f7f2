import { type ControlClient, listed } from '@holdfast/client';
import { compareVersions, HoldfastError } from '@holdfast/model';
import type { ShutdownOutcome } from './wait-for-shutdown.ts';

/** The first version whose daemon reports the result of a cluster shutdown before it exits. */
const REPORTING_VERSION = '0.11.0';

/**
 * Starts to listen for the result of a cluster shutdown. The exit of the daemon proves nothing, because it may also
 * have been killed or have given up. Once it has exited, the returned function says why the cluster may not have
 * stopped, or yields undefined if it has.
 */
export async function expectStopConfirmation(
  client: Pick<ControlClient, 'daemon' | 'watch'>,
  signal: AbortSignal,
): Promise<(outcome: ShutdownOutcome) => Promise<string | undefined>> {
  if (compareVersions((await client.daemon()).version, REPORTING_VERSION) < 0)
    return async ({ lost }) => unconfirmedProblem(lost);
  const stream = client.watch({ signal });
  // The first item shows that the stream is open.
  await stream.next();
  const reported = readUnconfirmed(stream);
  return async ({ members, lost }) => {
    const unconfirmed = await reported;
    if (unconfirmed) return unconfirmedProblem(unconfirmed);
    const nodes = listed([...members, ...lost]) || 'all nodes';
    return `the daemon on this node exited without confirming that the cluster has stopped: check ${nodes}`;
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

function unconfirmedProblem(nodes: readonly string[]): string | undefined {
  if (nodes.length === 0) return undefined;
  return (
    `resources may still be running on ${listed(nodes)}, which could not be reached or fenced: ` +
    'stop them there, or cut the power. The other nodes have stopped.'
  );
}
