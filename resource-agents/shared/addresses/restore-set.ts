import { AgentError } from '@holdfast/agent-sdk';
import type { NetworkInterface } from '../network/network.ts';
import { addAddresses } from './add-addresses.ts';
import { conflictError } from './address-conflicts.ts';
import type { AddressSet } from './address-set.ts';
import { announce } from './announcer.ts';
import {
  addressFinder,
  FLAP_MS,
  linkOf,
  listInterfaces,
  pollInterfaces,
  withoutAddresses,
} from './host-interfaces.ts';
import { takeLoss } from './link-loss.ts';
import { type AddressOnInterface, findOtherHolder } from './neighbours.ts';
import { findPlace, LINK_TIMEOUT_MS } from './place.ts';
import { type RecordedAddress, readRecord } from './set-record.ts';
import { ensureRouting } from './set-routing.ts';
import { withoutSkipped } from './skipped-entries.ts';

/** Adds deleted addresses again where they were. Any doubt is an error, after which the cluster recovers as usual. */
export async function restoreSet(set: AddressSet): Promise<void> {
  const { context } = set;
  const record = readRecord(set);
  if (!record?.isStarted) throw new AgentError(`this resource has not added ${set.heldName} on this node`);
  // The network manager may still be at work. Added first, a virtual IP would become the interface's primary address.
  const problem = await pollInterfaces(set, LINK_TIMEOUT_MS, (all) => missingSubnet(record.addresses, all));
  if (problem !== undefined) throw problem;
  const targets = await pollInterfaces(set, FLAP_MS, (all) => findDeleted(record.addresses, all));
  if (targets instanceof AgentError) throw targets;
  const { conflicts, unasked } = await findOtherHolder(targets, await listInterfaces(set), { isClaim: true });
  const [conflict] = conflicts;
  if (conflict !== undefined) throw await conflictError(context, conflict);
  // A neighbour solicitation cannot be sent while the link-local address is tentative. The kernel then checks instead.
  const unchecked = unasked.find(({ address }) => !address.includes(':'));
  if (unchecked !== undefined) throw unchecked.error;
  await addAddresses(
    set,
    targets.map(({ entry }) => entry),
    unasked,
  );
  await ensureRouting(withoutSkipped(set, record.skipped), record);
  await announce(set, targets, context.parameters.arp_count);
  takeLoss(set);
}

/** Returns an error if the host has lost its own address in the subnet of a deleted one. */
function missingSubnet(
  recorded: readonly RecordedAddress[],
  all: readonly NetworkInterface[],
): AgentError | undefined {
  const deleted = findDeleted(recorded, all);
  // A dead link is not awaited, because the addresses are to move at once.
  if (deleted instanceof AgentError) return undefined;
  const find = addressFinder(all);
  const host = withoutAddresses(
    all,
    recorded.flatMap(({ ip: { address }, nic }) => find({ address, nic }) ?? []),
  );
  const awaited = deleted.find(({ address, entry: { nic, prefix, isInSubnet } }) => {
    const now = findPlace({ address, nic, prefix }, host);
    return isInSubnet && !(now instanceof AgentError) && !now.isInSubnet;
  });
  return (
    awaited &&
    new AgentError(`${awaited.on.ifname} no longer has an address in the subnet of ${awaited.address}`)
  );
}

/** Returns the recorded addresses that the host lacks, or the problem of a link. */
function findDeleted(
  recorded: readonly RecordedAddress[],
  all: readonly NetworkInterface[],
): (AddressOnInterface & { readonly entry: RecordedAddress })[] | AgentError {
  const find = addressFinder(all);
  const deleted = [];
  for (const entry of recorded) {
    const { address } = entry.ip;
    const on = linkOf(entry.nic, all);
    if (on instanceof AgentError) return on;
    if (find({ address, nic: entry.nic }) === undefined) deleted.push({ address, on, entry });
  }
  return deleted;
}
