import { uptime } from 'node:os';
import { type AgentContext, AgentError, ArgumentError } from '@holdfast/agent-sdk';
import type { SkippedEntries } from '@holdfast/model';
import type { NetworkInterface } from '../network/network.ts';
import { deleteRouting, validateRouting } from '../network/routing.ts';
import { addAddresses, optionsOf } from './add-addresses.ts';
import { rejectAddressesInUse } from './address-conflicts.ts';
import { type AddressSet, isRestore } from './address-set.ts';
import { announce } from './announcer.ts';
import {
  addressFinder,
  linkOf,
  listInterfaces,
  pollInterfaces,
  withoutOwnAddresses,
} from './host-interfaces.ts';
import { clearFailureWhenLinkReturns, NEEDS_LINK, stopWaitingForLink, takeLoss } from './link-loss.ts';
import type { AddressOnInterface } from './neighbours.ts';
import { findPlace, LINK_TIMEOUT_MS, withoutCarrier } from './place.ts';
import { restoreSet } from './restore-set.ts';
import { keyOf, type RecordedAddress, readRecord, type SetRecord, writeRecord } from './set-record.ts';
import { deleteAttempted, ensureRouting, routingDifference } from './set-routing.ts';
import {
  type Entry,
  entryId,
  findUnusable,
  publishSkipped,
  skippedByLastHolder,
  withoutSkipped,
} from './skipped-entries.ts';
import { deleteAddresses, withoutHostAddresses } from './stop-set.ts';

/** A configured address, and where on this host it belongs. */
type Target = AddressOnInterface & { readonly entry: RecordedAddress };

const NOTHING: SetRecord = { addresses: [], routing: [], isStarted: false };

/** The restores that have tried to add the skipped addresses. */
const retries = new WeakSet<AgentContext>();

export function hasRetried({ context }: AddressSet): boolean {
  return retries.has(context);
}

/** Checks that this host has an interface for each address. @throws AgentError */
export async function validateSet(set: AddressSet): Promise<void> {
  validateRouting(set.routing);
  // A start looks for the interfaces itself, because it may have to wait.
  if (set.context.operation === 'start') return;
  const needsLink = set.context.meta(NEEDS_LINK) === 'true';
  const required = withoutSkipped(set, skippedByLastHolder(set.context, set.addresses));
  const targets = findTargets(required, await listInterfaces(set), { needsLink });
  if (targets instanceof AgentError) throw new ArgumentError(targets.message);
}

/** Adds all addresses and routes. Only those that the last holder ran without may be unusable. @throws AgentError */
export async function startSet(set: AddressSet): Promise<void> {
  if (isRestore(set)) {
    await restoreSet(set);
    return retrySkipped(set);
  }
  await stopWaitingForLink(set);
  const skipped = skippedByLastHolder(set.context, set.addresses);
  await converge(set, readRecord(set) ?? NOTHING, (entry) => entryId(entry) in skipped, requireTargets);
}

/**
 * Applies changed parameters, and leaves alone every address and route that they do not change. It skips a new entry
 * that is unusable, because a failure would stop all the others.
 * @throws AgentError
 */
export async function reloadSet(set: AddressSet): Promise<void> {
  validateRouting(set.routing);
  const record = readRecord(set);
  if (record === undefined) throw new AgentError('there is no record of the addresses before the change');
  const held = new Set(
    record.addresses.flatMap(({ ip, nic }) => [keyOf(ip.address), keyOf(ip.address, nic)]),
  );
  // The instances of a clone would overwrite each other's record in the cluster.
  const isClone = set.context.meta('clone_max') !== undefined;
  const isOptional = (entry: Entry) =>
    !isClone && ('object' in entry || !held.has(keyOf(entry.address, entry.nic)));
  await publishSkipped(set, (await converge(set, record, isOptional, awaitTargets)).skipped);
}

async function retrySkipped(set: AddressSet): Promise<void> {
  retries.add(set.context);
  const record = readRecord(set) ?? NOTHING;
  const isSkipped = (entry: Entry) => entryId(entry) in (record.skipped ?? {});
  if (!set.addresses.some(isSkipped)) return;
  const after = await converge(set, record, isSkipped, awaitTargets);
  writeRecord(set, { ...after, retriedAtSeconds: uptime() });
  await publishSkipped(set, after.skipped);
}

/** Changes the host from what the record describes to what the parameters do, and returns the new record. */
async function converge(
  set: AddressSet,
  before: SetRecord,
  isOptional: (entry: Entry) => boolean,
  targetsOf: (usable: AddressSet) => Promise<Target[]>,
): Promise<SetRecord> {
  const { context } = set;
  const optional = await findUnusable(set, set.addresses.filter(isOptional), { isClaim: true });
  const skipped = optional.unusable;
  const targets = await targetsOf(withoutSkipped(set, skipped));
  requireAnyAddress(set, skipped);
  const all = await listInterfaces(set);
  const find = addressFinder(all);
  const locate = ({ ip: { address }, nic }: RecordedAddress) => find({ address, nic });
  const wanted = new Set(before.addresses.length === 0 ? [] : targets.map(({ entry }) => optionsOf(entry)));
  // The kernel cannot change the options of an address, so such a change deletes that address and adds it again.
  const outdated = before.addresses.filter((each) => !wanted.has(optionsOf(each)));
  const deleted = withoutHostAddresses(
    set,
    outdated.flatMap((each) => locate(each) ?? []),
  );
  const absent = targets.filter(({ entry }) => locate(entry) === undefined);
  const added = new Set([
    ...absent,
    ...targets.filter(({ entry }) => deleted.some((each) => each === locate(entry))),
  ]);
  const unchecked = await checkConflicts(
    set,
    absent.filter(({ entry }) => !isOptional(entry.ip)),
    all,
  );

  const key = ({ ip, nic }: RecordedAddress) => keyOf(ip.address, nic);
  const addedBefore = new Set(before.addresses.filter(({ isAdded }) => isAdded).map(key));
  const addresses = targets.map((each) => ({
    ...each.entry,
    isAdded: added.has(each) || addedBefore.has(key(each.entry)),
  }));
  await deleteAttempted(set, routingDifference(before.attempted ?? [], set.routing));
  writeRecord(set, {
    addresses: [...addresses, ...outdated],
    routing: before.routing,
    isStarted: true,
    skipped,
  });
  const oldRouting = routingDifference(before.routing, set.routing);
  await deleteRouting(context, oldRouting);
  deleteAddresses(set, deleted);
  const record = {
    addresses,
    routing: routingDifference(before.routing, oldRouting),
    isStarted: true,
    skipped,
  };
  if (outdated.length + oldRouting.length > 0) writeRecord(set, record);
  const entries = [...added].map(({ entry }) => entry);
  await addAddresses(
    set,
    entries.filter(({ ip }) => !isOptional(ip)),
    unchecked,
  );
  const accepted = await addOrSkip(
    set,
    record,
    entries.filter(({ ip }) => isOptional(ip)),
    optional.unchecked,
  );
  const after = await ensureRouting(set, accepted, set.routing.filter(isOptional));
  const present = [...added].filter(({ entry }) => !(entryId(entry.ip) in (after.skipped ?? {})));
  await announce(set, present, context.parameters.arp_count);
  if (present.length > 0) context.log('info', `added ${summaryOf(present)}`);
  if (deleted.length > 0) context.log('info', `removed ${summaryOf(deleted)}`);
  return after;
}

/** Adds addresses, and returns a record that skips those which the kernel has refused. */
async function addOrSkip(
  set: AddressSet,
  record: SetRecord,
  entries: readonly RecordedAddress[],
  unchecked: readonly AddressOnInterface[],
): Promise<SetRecord> {
  try {
    await addAddresses(set, entries, unchecked);
    return record;
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    const find = addressFinder(await listInterfaces(set));
    const skipped = { ...record.skipped };
    for (const { ip, nic } of entries) if (!find({ ...ip, nic })) skipped[entryId(ip)] = error.message;
    requireAnyAddress(set, skipped);
    const after = {
      ...record,
      skipped,
      addresses: record.addresses.filter(({ ip }) => !(entryId(ip) in skipped)),
    };
    writeRecord(set, after);
    return after;
  }
}

/** A set that has none of its addresses serves nobody, and must not count as running. */
function requireAnyAddress({ addresses }: AddressSet, skipped: SkippedEntries): void {
  const [first] = Object.entries(skipped);
  if (first && addresses.every((ip) => entryId(ip) in skipped)) throw new AgentError(first.join(': '));
}

async function awaitTargets(set: AddressSet): Promise<Target[]> {
  const targets = await pollInterfaces(set, LINK_TIMEOUT_MS, (all) =>
    findTargets(set, all, { needsLink: true }),
  );
  // An error of the arguments would ban the resource from this node until a cleanup.
  if (targets instanceof AgentError) throw new AgentError(targets.message);
  return targets;
}

/** Fails if another host has one of the addresses. Returns those that have not been checked. */
async function checkConflicts(
  { context }: AddressSet,
  targets: readonly Target[],
  all: readonly NetworkInterface[],
): Promise<readonly AddressOnInterface[]> {
  const wasProbed = context.meta('guarantee') === 'availability' && context.meta('address_probed') === 'true';
  // In a move or a failover the addresses were the cluster's own until a moment ago, and clients are waiting for them.
  const isMove = context.meta('previous_node') !== undefined || context.operation === 'migrate_from';
  if (wasProbed || isMove) return [];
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
  set: AddressSet,
  all: readonly NetworkInterface[],
  { needsLink }: { readonly needsLink: boolean },
): Target[] | AgentError {
  const host = withoutOwnAddresses(set, all);
  const targets: Target[] = [];
  for (const ip of set.addresses) {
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
