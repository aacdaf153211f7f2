import { setTimeout as sleep } from 'node:timers/promises';
import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import type { VirtualIp } from '@holdfast/model';
import { type AddressChange, applyChanges, listAddresses } from '../network/kernel-addresses.ts';
import { type InterfaceAddress, linkProblem, type NetworkInterface } from '../network/network.ts';
import type { AddressSet } from './address-set.ts';
import { keyOf } from './set-record.ts';

/** An address that the host has. */
export interface FoundAddress {
  readonly address: string;
  readonly on: NetworkInterface;
  readonly listed: InterfaceAddress;
}

/** A link that returns within this time has not failed. Moving the addresses would interrupt clients for longer. */
export const FLAP_MS = 100;

/**
 * Each action's latest listing of the interfaces, until the action changes an address or waits for a change. A start
 * needs the listing four times before it adds the addresses.
 */
const listings = new WeakMap<AgentContext, readonly NetworkInterface[]>();
const indexes = new WeakMap<readonly NetworkInterface[], ReadonlyMap<string, FoundAddress>>();

/** @throws AgentError */
export async function listInterfaces(set: AddressSet): Promise<readonly NetworkInterface[]> {
  const known = listings.get(set.context);
  if (known !== undefined) return known;
  const all = await listAddresses(set.context);
  listings.set(set.context, all);
  return all;
}

/** Replaces the listing with one that is known to be current, or discards it. */
export function replaceListing({ context }: AddressSet, all?: readonly NetworkInterface[]): void {
  if (all === undefined) listings.delete(context);
  else listings.set(context, all);
}

/** @throws AgentError */
export function changeAddresses(set: AddressSet, changes: readonly AddressChange[]): void {
  if (changes.length === 0) return;
  replaceListing(set);
  applyChanges(changes);
}

/** Examines the interfaces until the result is no error, and returns the last result. */
export async function pollInterfaces<T>(
  set: AddressSet,
  timeoutMs: number,
  examine: (all: readonly NetworkInterface[]) => T | AgentError,
): Promise<T | AgentError> {
  const endMs = performance.now() + Math.min(timeoutMs, set.context.remainingMs);
  for (;;) {
    const isLast = performance.now() >= endMs;
    const result = examine(await listInterfaces(set));
    if (isLast || !(result instanceof AgentError)) return result;
    await sleep(Math.max(0, Math.min(FLAP_MS, endMs - performance.now() + 1)));
    replaceListing(set);
  }
}

/** Returns a function that looks for an address on its interface, or on all interfaces if it names none. */
export function addressFinder(all: readonly NetworkInterface[]): (ip: VirtualIp) => FoundAddress | undefined {
  const index = indexes.get(all) ?? indexOf(all);
  indexes.set(all, index);
  return ({ address, nic }) => index.get(keyOf(address, nic));
}

function indexOf(all: readonly NetworkInterface[]): Map<string, FoundAddress> {
  const index = new Map<string, FoundAddress>();
  for (const on of all)
    for (const listed of on.addr_info) {
      const address = listed.local;
      for (const key of [keyOf(address), keyOf(address, on.ifname)])
        if (!index.has(key)) index.set(key, { address, on, listed });
    }
  return index;
}

/** Returns the interfaces without the given addresses. */
export function withoutAddresses(
  all: readonly NetworkInterface[],
  found: readonly FoundAddress[],
): NetworkInterface[] {
  const omitted = new Set(found.map(({ listed }) => listed));
  return all.map((on) => ({ ...on, addr_info: on.addr_info.filter((each) => !omitted.has(each)) }));
}

/** Only the host's other addresses decide where an address belongs, so that a reload chooses as a start does. */
export function withoutOwnAddresses(
  { addresses }: AddressSet,
  all: readonly NetworkInterface[],
): NetworkInterface[] {
  const find = addressFinder(all);
  return withoutAddresses(
    all,
    addresses.flatMap((ip) => find(ip) ?? []),
  );
}

/** Returns an interface if it has a carrier, and otherwise its problem. */
export function linkOf(nic: string, all: readonly NetworkInterface[]): NetworkInterface | AgentError {
  const on = all.find(({ ifname }) => ifname === nic);
  if (on === undefined) return new AgentError(`interface ${nic} no longer exists`);
  const problem = linkProblem(on);
  return problem === undefined ? on : new AgentError(problem);
}
