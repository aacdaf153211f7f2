import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

/** Returns what the agents have said of the stops since a time, such as that they had to kill a service. */
export async function stopRemarksSince(client: ControlClient, sinceMs: number): Promise<string[]> {
  try {
    const { events } = await client.history({ sinceMs, untilMs: Number.MAX_SAFE_INTEGER, words: ['"stop"'] });
    return events.flatMap(({ event, fields: { resource, operation, node, failed, reason } }) =>
      event === 'operation-ended' && operation === 'stop' && !failed && reason
        ? `stop of ${resource} on ${node}: ${reason}`
        : [],
    );
  } catch (error) {
    // The command has done its work, also if its user may not read the history.
    if (error instanceof HoldfastError) return [];
    throw error;
  }
}
