import { AgentError } from '@holdfast/agent-sdk';
import type { AddressSet } from './address-set.ts';
import { addressFinder, changeAddresses, listInterfaces, replaceListing } from './host-interfaces.ts';
import type { AddressOnInterface } from './neighbours.ts';
import { keyOf, type RecordedAddress } from './set-record.ts';
import { deleteAddresses } from './stop-set.ts';

/** Timeout of duplicate address detection, which takes the kernel about a second by default. */
const DAD_TIMEOUT_MS = 8000;
const EXISTS = /File exists|already assigned/;

/**
 * Adds addresses in one batch, and waits until they are usable.
 * @param unchecked the addresses that another host may have. The kernel checks those of IPv6, all at the same time.
 * @throws AgentError
 */
export async function addAddresses(
  set: AddressSet,
  addresses: readonly RecordedAddress[],
  unchecked: readonly AddressOnInterface[],
): Promise<void> {
  const keys = new Set(unchecked.map(({ address, on }) => keyOf(address, on.ifname)));
  const needsDad = ({ ip: { address }, nic }: RecordedAddress) =>
    address.includes(':') && keys.has(keyOf(address, nic));
  await changeAddresses(
    set,
    addresses.map((each) => addition(each, needsDad(each))),
    EXISTS,
  );
  const tentative = addresses.filter(needsDad);
  if (tentative.length > 0) await awaitDad(set, tentative);
}

/** Returns the arguments of `ip` that add an address. */
export function addition({ ip, nic, prefix }: RecordedAddress, needsDad = false): string[] {
  const { address, label, broadcast = 'none', scope, peer, noprefixroute, preferredLifetime = '0' } = ip;
  const ipv4 = broadcast === 'none' ? [] : ['brd', broadcast];
  const ipv6 = ['preferred_lft', preferredLifetime, ...(needsDad ? [] : ['nodad'])];
  return [
    ...['address', 'add'],
    ...(peer === undefined ? [`${address}/${prefix}`] : [address, 'peer', `${peer}/${prefix}`]),
    ...(address.includes(':') ? ipv6 : ipv4),
    ...(label === undefined ? [] : ['label', label]),
    ...(scope === undefined ? [] : ['scope', scope]),
    ...(noprefixroute ? ['noprefixroute'] : []),
    ...['dev', nic],
  ];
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
  await deleteAddresses(
    set,
    all.flatMap(({ found }) => found ?? []),
  );
  throw new AgentError(
    failed
      ? `${failed.address} is already in use by another host`
      : `${pending?.address} is still tentative on ${pending?.nic}`,
  );
}
