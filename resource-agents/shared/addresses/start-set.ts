import { AgentError, ArgumentError } from '@holdfast/agent-sdk';
import type { NetworkInterface } from '../network/network.ts';
import { deleteRouting, validateRouting } from '../network/routing.ts';
import { addAddresses, addition } from './add-addresses.ts';
import { rejectAddressesInUse } from './address-conflicts.ts';
import { type AddressSet, isRestore } from './address-set.ts';
import { announce } from './announcer.ts';
import {
  addressFinder,
  linkOf,
  listInterfaces,
  pollInterfaces,
  withoutAddresses,
} from './host-interfaces.ts';
import { clearFailureWhenLinkReturns, NEEDS_LINK, stopWaitingForLink, takeLoss } from './link-loss.ts';
import type { AddressOnInterface } from './neighbours.ts';
import { findPlace, LINK_TIMEOUT_MS, withoutCarrier } from './place.ts';
import { restoreSet } from './restore-set.ts';
import { keyOf, type RecordedAddress, readRecord, type SetRecord, writeRecord } from './set-record.ts';
import { ensureRouting, routingDifference } from './set-routing.ts';
import { deleteAddresses, withoutHostAddresses } from './stop-set.ts';

/** A configured address, and where on this host it belongs. */
type Target = AddressOnInterface & { readonly entry: RecordedAddress };

const NOTHING: SetRecord = { addresses: [], routing: [], isStarted: false };

/** Checks that this host has an interface for each address. @throws AgentError */
export async function validateSet(set: AddressSet): Promise<void> {
  validateRouting(set.routing);
  // A start looks for the interfaces itself, because it may have to wait.
  if (set.context.operation === 'start') return;
  const needsLink = set.context.meta(NEEDS_LINK) === 'true';
  const targets = findTargets(set, await listInterfaces(set), { needsLink });
  if (targets instanceof AgentError) throw new ArgumentError(targets.message);
}

/** Adds all addresses and routes. @throws AgentError */
export async function startSet(set: AddressSet): Promise<void> {
  if (isRestore(set)) return restoreSet(set);
  await stopWaitingForLink(set);
  await converge(set, await requireTargets(set), readRecord(set) ?? NOTHING);
}

/** Applies changed parameters, and leaves alone every address and route that they do not change. @throws AgentError */
export async function reloadSet(set: AddressSet): Promise<void> {
  validateRouting(set.routing);
  const record = readRecord(set);
  if (record === undefined) throw new AgentError('there is no record of the addresses before the change');
  const targets = await pollInterfaces(set, LINK_TIMEOUT_MS, (all) =>
    findTargets(set, all, { needsLink: true }),
  );
  // An error of the arguments would ban the resource from this node until a cleanup.
  if (targets instanceof AgentError) throw new AgentError(targets.message);
  await converge(set, targets, record);
}

/** Changes the host from what the record describes to what the parameters do. */
async function converge(set: AddressSet, targets: readonly Target[], before: SetRecord): Promise<void> {
  const { context } = set;
  const all = await listInterfaces(set);
  const find = addressFinder(all);
  const locate = ({ ip: { address }, nic }: RecordedAddress) => find({ address, nic });
  const commandOf = (entry: RecordedAddress) => addition(entry).join(' ');
  const wanted = new Set(targets.map(({ entry }) => commandOf(entry)));
  // The kernel cannot change the options of an address, so such a change deletes that address and adds it again.
  const outdated = before.addresses.filter((each) => !wanted.has(commandOf(each)));
  const deleted = withoutHostAddresses(
    set,
    outdated.flatMap((each) => locate(each) ?? []),
  );
  const absent = targets.filter(({ entry }) => locate(entry) === undefined);
  const added = new Set([
    ...absent,
    ...targets.filter(({ entry }) => deleted.some((each) => each === locate(entry))),
  ]);
  const unchecked = await checkConflicts(set, absent, all);

  const key = ({ ip, nic }: RecordedAddress) => keyOf(ip.address, nic);
  const addedBefore = new Set(before.addresses.filter(({ isAdded }) => isAdded).map(key));
  const addresses = targets.map((each) => ({
    ...each.entry,
    isAdded: added.has(each) || addedBefore.has(key(each.entry)),
  }));
  writeRecord(set, { addresses: [...addresses, ...outdated], routing: before.routing, isStarted: true });
  const oldRouting = routingDifference(before.routing, set.routing);
  await deleteRouting(context, oldRouting);
  await deleteAddresses(set, deleted);
  const record = { addresses, routing: routingDifference(before.routing, oldRouting), isStarted: true };
  if (outdated.length + oldRouting.length > 0) writeRecord(set, record);
  await addAddresses(
    set,
    [...added].map(({ entry }) => entry),
    unchecked,
  );
  await ensureRouting(set, record);
  await announce(set, [...added], context.parameters.arp_count);
  if (added.size > 0) context.log('info', `added ${summaryOf([...added])}`);
  if (deleted.length > 0) context.log('info', `removed ${summaryOf(deleted)}`);
}

/** Fails if another host has one of the addresses. Returns those that have not been checked. */
async function checkConflicts(
  { context }: AddressSet,
  targets: readonly Target[],
  all: readonly NetworkInterface[],
): Promise<readonly AddressOnInterface[]> {
  const wasProbed = context.meta('guarantee') === 'availability' && context.meta('address_probed') === 'true';
  // In a move or a failover the addresses were the cluster's own until a moment ago, and clients are waiting for them.
  if (wasProbed || context.meta('previous_node') !== undefined) return [];
  return context.parameters.collision_detection ? rejectAddressesInUse(context, targets, all) : targets;
}

/**
 * Waits for the interfaces and their carriers, which take a moment at boot. Fails without them, so that the resource
 * moves, and does so at once if it has just failed here.
 */
async function requireTargets(set: AddressSet): Promise<Target[]> {
  const wasLost = takeLoss(set);
  let isFirst = true;
  const found = await pollInterfaces(set, wasLost ? 0 : LINK_TIMEOUT_MS, (all) => {
    const targets = findTargets(set, all, { needsLink: true });
    // If no link is down, a missing interface or subnet is an error in the configuration.
    if (targets instanceof ArgumentError && !wasLost && isFirst && withoutCarrier(all).length === 0)
      throw targets;
    isFirst = false;
    return targets;
  });
  if (!(found instanceof AgentError)) return found;
  await clearFailureWhenLinkReturns(set);
  throw found;
}

/** Returns where each address belongs, or the first reason why one cannot be added. */
function findTargets(
  { addresses }: AddressSet,
  all: readonly NetworkInterface[],
  { needsLink }: { readonly needsLink: boolean },
): Target[] | AgentError {
  // Only the host's other addresses decide, so that a reload chooses the same places as a start.
  const find = addressFinder(all);
  const host = withoutAddresses(
    all,
    addresses.flatMap((ip) => find(ip) ?? []),
  );
  const targets: Target[] = [];
  for (const ip of addresses) {
    const place = findPlace(ip, host);
    if (place instanceof AgentError) return place;
    const on = linkOf(place.nic, all);
    if (!(on instanceof AgentError))
      targets.push({ address: ip.address, on, entry: { ip, ...place, isAdded: false } });
    else if (needsLink) return on;
  }
  return targets;
}

function summaryOf([first, ...others]: readonly AddressOnInterface[]): string {
  return `${first?.address} on ${first?.on.ifname}${others.length === 0 ? '' : ` and ${others.length} more`}`;
}
