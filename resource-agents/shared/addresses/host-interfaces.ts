import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type AgentContext, AgentError, NotInstalledError, PermissionError } from '@holdfast/agent-sdk';
import type { VirtualIp } from '@holdfast/model';
import { runIpBatch } from '../network/ip-batch.ts';
import { LIST_ADDRESSES, listAddresses } from '../network/list-addresses.ts';
import {
  canonicalAddress,
  type InterfaceAddress,
  linkProblem,
  type NetworkInterface,
} from '../network/network.ts';
import type { AddressSet } from './address-set.ts';
import { addedTest, keyOf } from './set-record.ts';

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
 * needs the listing four times before it adds the addresses, and each run of `ip` adds to the outage.
 */
const listings = new WeakMap<AgentContext, readonly NetworkInterface[]>();
const indexes = new WeakMap<readonly NetworkInterface[], ReadonlyMap<string, FoundAddress>>();

/** @throws AgentError */
export async function listInterfaces(set: AddressSet): Promise<readonly NetworkInterface[]> {
  const known = listings.get(set.context);
  if (known !== undefined) return known;
  const all = await listAddresses(set.context, (code, stderr) => ipError(set, LIST_ADDRESSES, code, stderr));
  listings.set(set.context, all);
  return all;
}

/** Replaces the listing with one that is known to be current, or discards it. */
export function replaceListing({ context }: AddressSet, all?: readonly NetworkInterface[]): void {
  if (all === undefined) listings.delete(context);
  else listings.set(context, all);
}

/** Runs commands of `ip` that change addresses. @throws AgentError */
export async function changeAddresses(
  set: AddressSet,
  commands: readonly (readonly string[])[],
  isDone: RegExp,
): Promise<void> {
  if (commands.length === 0) return;
  replaceListing(set);
  const failure = await runIpBatch(set.context, commands, { isDone });
  if (failure !== undefined) throw ipError(set, commands[failure.index] ?? [], failure.code, failure.stderr);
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
      const address = canonicalListed(listed);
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

/** `ip` prints the canonical form, except for an IPv6 address that embeds an IPv4 one. Parsing all would be slow. */
function canonicalListed({ local }: InterfaceAddress): string {
  return local.includes(':') && local.includes('.') ? (canonicalAddress(local) ?? local) : local;
}

function ipError(set: AddressSet, args: readonly string[], code: number, errorOutput: string): AgentError {
  if (code === 127) {
    // The cluster takes a probe's "not installed" for "stopped".
    const message = 'the ip command is not installed';
    return mayHoldAddress(set) ? new AgentError(message) : new NotInstalledError(message);
  }
  const message = `ip ${args.join(' ')}: ${errorOutput}`;
  return /Operation not permitted/.test(errorOutput) ? new PermissionError(message) : new AgentError(message);
}

/** Looks for the addresses without `ip`. Node.js omits interfaces that have no carrier, so the record counts too. */
function mayHoldAddress(set: AddressSet): boolean {
  const all = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const present = new Set(all.map(({ address }) => canonicalAddress(address)));
  const wasAdded = addedTest(set);
  return (
    set.routing.length > 0 || set.addresses.some(({ address }) => wasAdded(address) || present.has(address))
  );
}
