import type { ControlClient } from '@holdfast/client';
import { type Configuration, HoldfastError, revisionedConfigurationFromJson } from '@holdfast/model';

const MAX_ATTEMPTS = 3;

/**
 * Sends a change, and settles its outcome with the next leader if an election interrupts it. The change must state the
 * revisions that it expects, so that at most one of its copies is applied.
 * @param isApplied returns whether a configuration contains the change
 * @returns the leader's answer, or null if the change was found applied
 * @throws HoldfastError; after an interruption only that TIMEOUT, so that no caller repeats the edit on its own result
 */
export async function sendChange(
  client: Pick<ControlClient, 'change' | 'configuration'>,
  body: Parameters<ControlClient['change']>[0],
  isApplied: (present: Configuration) => boolean,
): Promise<Awaited<ReturnType<ControlClient['change']>> | null> {
  let interruption: unknown;
  for (let attempt = 1; ; attempt++)
    try {
      return await client.change(body);
    } catch (error) {
      const isInterrupted = error instanceof HoldfastError && error.details.election === 'interrupted';
      if (!isInterrupted && interruption === undefined) throw error;
      interruption ??= error;
      const present = await client.configuration().catch(() => undefined);
      if (present && isApplied(revisionedConfigurationFromJson(present).configuration)) return null;
      if (!present || !isInterrupted || attempt === MAX_ATTEMPTS) throw interruption;
    }
}
