import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import {
  parseSkippedEntries,
  SKIPPED_ENTRIES_META,
  type SkippedEntries,
  skippedEntriesOption,
  type VirtualIp,
} from '@holdfast/model';
import type { RoutingEntry } from '../network/routing.ts';
import type { AddressSet } from './address-set.ts';
import { addressFinder, linkOf, listInterfaces, withoutOwnAddresses } from './host-interfaces.ts';
import { type AddressOnInterface, findOtherHolder } from './neighbours.ts';
import { findPlace } from './place.ts';
import { addedTest } from './set-record.ts';

export type Entry = VirtualIp | RoutingEntry;

/** The cluster's record returns in an environment variable, which Linux limits to 128 KiB. */
const MAX_RECORD_BYTES = 100_000;
const PUBLISH_TIMEOUT_MS = 3000;

/** Returns the name of an entry in records and in the status. */
export function entryId(entry: Entry): string {
  if ('object' in entry) return `${entry.object} ${entry.text}`;
  return entry.nic === undefined ? entry.address : `${entry.address} dev ${entry.nic}`;
}

/** Returns the part of a set that is not skipped. */
export function withoutSkipped(set: AddressSet, skipped: SkippedEntries = {}): AddressSet {
  const isKept = (entry: Entry) => !(entryId(entry) in skipped);
  return { ...set, addresses: set.addresses.filter(isKept), routing: set.routing.filter(isKept) };
}

/** Returns the entries that the last holder ran without, unless no address would be left to show that it has let go. */
export function skippedByLastHolder(context: AgentContext, addresses: readonly VirtualIp[]): SkippedEntries {
  const skipped = parseSkippedEntries(context.meta(SKIPPED_ENTRIES_META));
  return addresses.length > 0 && addresses.every((ip) => entryId(ip) in skipped) ? {} : skipped;
}

/** Finds the addresses that cannot be added now, and those that could not be checked for conflicts. */
export async function findUnusable(
  set: AddressSet,
  addresses: readonly VirtualIp[],
  options: { readonly isClaim: boolean },
): Promise<{ unusable: SkippedEntries; unchecked: readonly AddressOnInterface[] }> {
  if (addresses.length === 0) return { unusable: {}, unchecked: [] };
  const all = await listInterfaces(set);
  const host = withoutOwnAddresses(set, all);
  const unusable: Record<string, string> = {};
  let targets: (AddressOnInterface & { id: string })[] = [];
  const [find, wasAdded] = [addressFinder(all), addedTest(set)];
  for (const ip of addresses) {
    const place = findPlace(ip, host);
    const on = place instanceof AgentError ? place : linkOf(place.nic, all);
    if (on instanceof AgentError) unusable[entryId(ip)] = on.message;
    else if (find({ ...ip, nic: on.ifname }) && !wasAdded(ip.address, on.ifname))
      unusable[entryId(ip)] = 'this host has it already';
    else targets.push({ id: entryId(ip), address: ip.address, on });
  }
  if (!set.context.parameters.collision_detection) return { unusable, unchecked: targets };
  // A probe ends with the first answers, so it is repeated for the other addresses.
  for (;;) {
    const { conflicts, unasked } = await findOtherHolder(targets, all, options);
    if (conflicts.length === 0) return { unusable, unchecked: unasked };
    for (const { id, address, on } of targets) {
      const conflict = conflicts.find((each) => each.address === address && each.on === on);
      if (conflict) unusable[id] = `already in use by another host: ${conflict.hardware}`;
    }
    targets = targets.filter(({ id }) => !(id in unusable));
  }
}

/** Updates the cluster's record. That needs quorum, so a failure is left to the next monitor. */
export async function publishSkipped({ context }: AddressSet, skipped: SkippedEntries = {}): Promise<void> {
  let bytes = 0;
  const entries = Object.entries(skipped)
    .sort()
    .filter((each) => {
      bytes += Buffer.byteLength(JSON.stringify(each));
      return bytes < MAX_RECORD_BYTES;
    });
  const text = entries.length === 0 ? undefined : JSON.stringify(Object.fromEntries(entries));
  if (text === context.meta(SKIPPED_ENTRIES_META)) return;
  const place = ['--type', 'crm_config', '--name', skippedEntriesOption(context.instance)];
  const change = text === undefined ? ['--delete'] : ['--update', text];
  const { code, stderr } = await context.run('crm_attribute', [...place, ...change], {
    timeoutMs: Math.min(PUBLISH_TIMEOUT_MS, context.remainingMs / 2),
  });
  if (code !== 0) context.log('warn', `cannot report the skipped entries ${text ?? '{}'}: ${stderr.trim()}`);
}
