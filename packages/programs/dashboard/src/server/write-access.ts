import type { ControlClient } from '@holdfast/client';

/** Has the daemon check an empty change, which it refuses to a user who may change nothing. @throws HoldfastError */
export async function requireWriteAccess(client: ControlClient): Promise<void> {
  await client.change({ change: { operations: [] }, dryRun: true, force: true });
}
