import { readCondition, waitForStatus } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

/** Default timeout. It allows for replicating a large log and for a few elections. Milliseconds. */
export const ONLINE_TIMEOUT_MS = 30_000;

/**
 * Waits until a node that has just joined is online. Until then it is only on the member list, and its daemon may still
 * exit. @returns the reason if the node is not online in time; otherwise undefined
 * @throws HoldfastError NOT_CONNECTED if the daemon has exited
 */
export async function waitUntilOnline(
  client: ControlClient,
  name: string,
  timeoutMs = ONLINE_TIMEOUT_MS,
): Promise<string | undefined> {
  const { isMet, problem } = readCondition(`${name}=online`);
  try {
    await waitForStatus(client, isMet, { timeoutMs, operation: `the first start of ${name}`, problem });
    return undefined;
  } catch (error) {
    if (error instanceof HoldfastError && error.code === 'TIMEOUT') return error.why;
    throw error;
  }
}
