// With `allow-migrate`, the next holder adds the addresses before the last one removes them.
import type { AddressSet } from './address-set.ts';
import { stopAnnouncing } from './announcer.ts';
import { monitorSet } from './monitor-set.ts';
import { resetConnections } from './reset-connections.ts';
import { readRecord } from './set-record.ts';
import { startSet } from './start-set.ts';
import { findRemovable } from './stop-set.ts';

/** Resets the connections at once, because their next packet would reach a host that does not know them. */
export async function handOverSet(set: AddressSet): Promise<void> {
  stopAnnouncing(set);
  if (!set.context.parameters.reset_connections) return;
  const addresses = (await findRemovable(set, readRecord(set))).map(({ address }) => address);
  await resetConnections(set.context, addresses);
}

/** Ends with a monitor as a start does, from which trackers learn of the new holder. @throws AgentError */
export async function takeOverSet(set: AddressSet): Promise<void> {
  await startSet(set);
  await monitorSet(set);
}
