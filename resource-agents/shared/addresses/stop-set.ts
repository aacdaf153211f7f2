import { readFileSync, writeFileSync } from 'node:fs';
import type { AgentContext } from '@holdfast/agent-sdk';
import { deletion } from '../network/kernel-addresses.ts';
import { deleteRouting } from '../network/routing.ts';
import type { AddressSet } from './address-set.ts';
import { stopAnnouncing } from './announcer.ts';
import { hostAddressSource } from './host-address.ts';
import {
  addressFinder,
  changeAddresses,
  type FoundAddress,
  listInterfaces,
  replaceListing,
  withoutAddresses,
} from './host-interfaces.ts';
import { clearBanWhenLinkReturns } from './link-loss.ts';
import { withoutConnections } from './reset-connections.ts';
import { addedTest, readRecord, type SetRecord, withRecordedNics } from './set-record.ts';
import { deleteAttempted } from './set-routing.ts';
import { withoutSkipped } from './skipped-entries.ts';

/** The actions whose stop has succeeded. The record cannot show that, because the disk may be read-only. */
const completedStops = new WeakSet<AgentContext>();

/** Removes the routes and addresses, also those that only the record names. @throws AgentError */
export async function stopSet(set: AddressSet): Promise<void> {
  stopAnnouncing(set);
  const record = readRecord(set);
  const all = await listInterfaces(set);
  const found = await findRemovable(set, record);
  const remaining = withoutAddresses(all, found);
  const stays = addressFinder(remaining);
  // A reset needs the routes. The connections of an address that the host also has elsewhere, as on `lo`, still work.
  const leaving = found.filter(({ address }) => !stays({ address }));
  await withoutConnections(set, leaving, async () => {
    await deleteAttempted(set, record?.attempted ?? []);
    await deleteRouting(set.context, record?.routing ?? []);
    deleteAddresses(set, found);
  });
  // The kernel has confirmed the removal, and the next node is waiting. Other entries for an address stay listed.
  replaceListing(set, remaining);
  completedStops.add(set.context);
  await clearBanWhenLinkReturns(set);
}

/** Returns true if a stop has anything left to do. */
export async function needsStop(set: AddressSet, record: SetRecord | undefined): Promise<boolean> {
  if ((await findRemovable(set, record)).length > 0) return true;
  return (
    !completedStops.has(set.context) &&
    record !== undefined &&
    (record.isStarted || record.routing.length > 0)
  );
}

/** Returns the addresses that a stop has to remove. */
export async function findRemovable(set: AddressSet, record: SetRecord | undefined): Promise<FoundAddress[]> {
  const find = addressFinder(await listInterfaces(set));
  const recorded = record?.addresses.map(({ ip: { address }, nic }) => ({ address, nic })) ?? [];
  const wanted = [...recorded, ...withRecordedNics(withoutSkipped(set, record?.skipped), record)];
  // An interface can have one address with several prefixes.
  const entries = [...new Set(wanted.flatMap((ip) => find(ip) ?? []))].flatMap(({ address, on }) =>
    on.addr_info.filter(({ local }) => local === address).map((listed) => ({ address, on, listed })),
  );
  return withoutHostAddresses(set, entries);
}

/** Omits the host's own addresses, which may be the only way to the host. */
export function withoutHostAddresses(set: AddressSet, found: readonly FoundAddress[]): FoundAddress[] {
  const wasAdded = addedTest(set);
  return found.filter(({ address, on, listed }) => {
    const owner = wasAdded(address, on.ifname) ? undefined : hostAddressSource(set.context, listed);
    if (owner === undefined) return true;
    set.context.log(
      'error',
      `not removing ${address} because it is this node's own address (${owner}): configure the resource with ` +
        'an unused address',
    );
    return false;
  });
}

/** Deletes addresses without taking any other with them. @throws AgentError */
export function deleteAddresses(set: AddressSet, found: readonly FoundAddress[]): void {
  const primary = found.filter(({ listed }) => !listed.secondary);
  const subnets = primary.filter(({ address, listed }) => !address.includes(':') && listed.prefixlen < 32);
  for (const nic of new Set(subnets.map(({ on }) => on.ifname))) promoteSecondaries(set, nic);
  // The secondary addresses go first, which spares the kernel the promotion of each.
  const ordered = [...found.filter(({ listed }) => listed.secondary), ...primary];
  changeAddresses(
    set,
    ordered.map(({ listed, on }) => deletion(listed, on)),
  );
}

/**
 * Without this setting, the kernel deletes the whole subnet with its first IPv4 address. It stays on, because turning
 * it off again could fall between another resource's check and its deletion.
 */
function promoteSecondaries({ context }: AddressSet, nic: string): void {
  const pathOf = (name: string) => `/proc/sys/net/ipv4/conf/${name}/promote_secondaries`;
  try {
    if (['all', nic].every((name) => readFileSync(pathOf(name), 'utf8').trim() === '0'))
      writeFileSync(pathOf(nic), '1');
  } catch (error) {
    context.log('warn', `other addresses of the subnet may be deleted too: ${(error as Error).message}`);
  }
}
