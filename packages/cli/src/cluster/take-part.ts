import { readCondition, waitForStatus } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

/** The log of a large cluster is read first, and a few elections may come between. Milliseconds. */
const LONGEST_MS = 30_000;

/**
 * Waits until a machine that has just joined takes part in its cluster: before that it is a name on a list, and its
 * daemon may yet end. @returns what keeps it from that for longer; undefined when it takes part
 * @throws HoldfastError NOT_CONNECTED when its daemon has ended
 */
export async function untilItTakesPart(
  client: ControlClient,
  name: string,
  timeoutMs = LONGEST_MS,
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
