import type { ControlClient } from '@holdfast/client';
import { listed } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import type { ShutdownOutcome } from './wait-for-shutdown.ts';

type Watcher = Pick<ControlClient, 'watch'>;

/**
 * Starts to listen for the result of a cluster shutdown. The exit of the daemon proves nothing, because it may also
 * have been killed or have given up. Once it has exited, the returned function throws STOP_UNCONFIRMED unless the
 * cluster has stopped.
 */
export async function expectStopConfirmation(
  client: Watcher,
  signal: AbortSignal,
): Promise<(outcome: ShutdownOutcome) => Promise<void>> {
  const listener = await listenFor(client, 'cluster-stopped', signal);
  return async ({ activeOn, lost }) => {
    const fields = await listener.fields;
    if (fields) return requireNone(fields.unconfirmed as readonly string[]);
    const nodes = listed([...new Set([...activeOn, ...lost])]) || 'any node';
    throw new HoldfastError('STOP_UNCONFIRMED', {
      nodes,
      problem: 'the daemon on this node exited without confirming that the cluster has stopped',
    });
  };
}

/** Like `expectStopConfirmation`, for the shutdown of one node. */
export async function expectLeaveConfirmation(
  client: Watcher,
  node: string,
  signal: AbortSignal,
): Promise<() => Promise<void>> {
  const listener = await listenFor(client, 'node-stopped', signal);
  return async () => {
    if (!(await listener.fields))
      throw new HoldfastError('STOP_UNCONFIRMED', {
        nodes: node,
        problem: 'the daemon exited without confirming that it has left the cluster',
      });
  };
}

/** Resolves once the stream is open. `fields` is undefined if the daemon exits without the event. */
async function listenFor(client: Watcher, event: string, signal: AbortSignal) {
  const stream = client.watch({ signal });
  // The first item shows that the stream is open.
  await stream.next();
  return { fields: readFields(stream, event) };
}

async function readFields(
  stream: ReturnType<ControlClient['watch']>,
  event: string,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  try {
    for await (const item of stream)
      if (item.kind === 'event' && item.event.event === event) return item.event.fields;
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
