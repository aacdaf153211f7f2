import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

/** Returns what the stops since a time have cost, such as a service that had to be killed or a fenced node. */
export async function stopRemarksSince(client: ControlClient, sinceMs: number): Promise<string[]> {
  try {
    const words = ['"stop"', '"fencing"', '"fenced"'];
    const { events } = await client.history({ sinceMs, untilMs: Number.MAX_SAFE_INTEGER, words });
    // The record of a failed stop may be lost with its node, but the leader names it as the cause of the fencing.
    const causes = new Map<unknown, unknown>();
    return events.flatMap(
      ({ event, fields: { resource, operation, node, failed, reason, target, action } }) => {
        if (event === 'fencing' && action !== 'on') causes.set(target, reason);
        if (event === 'fenced' && action !== 'on' && causes.has(target))
          return `${target} was fenced: ${causes.get(target)}`;
        return event === 'operation-ended' && operation === 'stop' && !failed && reason
          ? `stop of ${resource} on ${node}: ${reason}`
          : [];
      },
    );
  } catch (error) {
    // The command has done its work, also if its user may not read the history.
    if (error instanceof HoldfastError) return [];
    throw error;
  }
}
