import { type ControlClient, HoldfastError } from '@holdfast/client';

/** Has the daemon check an empty change, which it refuses to a user who may change nothing. @throws HoldfastError */
export async function requireWriteAccess(client: ControlClient): Promise<void> {
  await client.change({ change: { operations: [] }, dryRun: true, force: true, check: 'none' });
}

/** Returns whether a user may change nothing; undefined if the daemon gives no verdict. */
export function isReadOnly(client: ControlClient): Promise<boolean | undefined> {
  return requireWriteAccess(client).then(
    () => false,
    (error: unknown) => (error instanceof HoldfastError && error.code === 'ACCESS_DENIED') || undefined,
  );
}
