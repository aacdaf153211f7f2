import { AgentError } from '@holdfast/agent-sdk';
import { addition } from '../network/kernel-addresses.ts';
import type { AddressSet } from './address-set.ts';
import { addressFinder, changeAddresses, listInterfaces, replaceListing } from './host-interfaces.ts';
import type { AddressOnInterface } from './neighbours.ts';
import { keyOf, type RecordedAddress } from './set-record.ts';
import { deleteAddresses } from './stop-set.ts';

/** Timeout of duplicate address detection, which takes the kernel about a second by default. */
const DAD_TIMEOUT_MS = 8000;

/**
 * Adds addresses, and waits until they are usable.
 * @param unchecked the addresses that another host may have. The kernel checks those of IPv6, all at the same time.
 * @throws AgentError
 */
export async function addAddresses(
  set: AddressSet,
  addresses: readonly RecordedAddress[],
  unchecked: readonly AddressOnInterface[],
): Promise<void> {
  if (addresses.length === 0) return;
  const keys = new Set(unchecked.map(({ address, on }) => keyOf(address, on.ifname)));
  const needsDad = ({ ip: { address }, nic }: RecordedAddress) =>
    address.includes(':') && keys.has(keyOf(address, nic));
  const interfaces = new Map((await listInterfaces(set)).map((on) => [on.ifname, on]));
  const changes = addresses.map((each) => {
    const on = interfaces.get(each.nic);
    if (on === undefined) throw new AgentError(`interface ${each.nic} no longer exists`);
    return addition(each.ip, each.prefix, on, needsDad(each));
  });
  changeAddresses(set, changes);
  const tentative = addresses.filter(needsDad);
  if (tentative.length > 0) await awaitDad(set, tentative);
}

/** Returns a text that is equal for two entries if the kernel would get the same address with the same options. */
export function optionsOf({ ip, nic, prefix }: RecordedAddress): string {
  const {
    address,
    label,
    broadcast = 'none',
    scope,
    peer,
    noprefixroute = false,
    preferredLifetime = '0',
  } = ip;
  const ofFamily = address.includes(':') ? preferredLifetime : broadcast;
  return JSON.stringify([address, prefix, nic, peer, ofFamily, label, scope, noprefixroute]);
}

async function awaitDad(set: AddressSet, addresses: readonly RecordedAddress[]): Promise<void> {
  const look = async () => {
    replaceListing(set);
    const find = addressFinder(await listInterfaces(set));
    const all = addresses.map(({ ip: { address }, nic }) => ({
      address,
      nic,
      found: find({ address, nic }),
    }));
    const failed = all.find(({ found }) => found === undefined || found.listed.dadfailed);
    return { all, failed, pending: all.find(({ found }) => found?.listed.tentative) };
  };
  const isSettled = async () => {
    const { failed, pending } = await look();
    return failed !== undefined || pending === undefined;
  };
  await set.context.waitUntil(isSettled, Math.min(DAD_TIMEOUT_MS, set.context.remainingMs));
  const { all, failed, pending } = await look();
  if (failed === undefined && pending === undefined) return;
  deleteAddresses(
    set,
    all.flatMap(({ found }) => found ?? []),
  );
  throw new AgentError(
    failed
      ? `${failed.address} is already in use by another host`
      : `${pending?.address} is still tentative on ${pending?.nic}`,
  );
}
