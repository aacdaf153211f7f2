import { reportsOf } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';

/** Ends the waits of crash loops by a cleanup. The cluster would not notice a start that changes nothing. */
export async function endBackoff(client: ControlClient, resources: readonly string[]): Promise<void> {
  const status = await client.status();
  for (const { id, backoff = [] } of resources.flatMap((each) => reportsOf(status, each)))
    for (const { node } of backoff) await client.cleanup({ resource: id, node });
}
