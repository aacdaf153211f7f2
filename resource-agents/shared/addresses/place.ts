import { ArgumentError } from '@holdfast/agent-sdk';
import type { VirtualIp } from '@holdfast/model';
import { isInNetwork, type NetworkInterface } from '../network/network.ts';

/** How long to wait for a link, or for the host's own address on it. */
export const LINK_TIMEOUT_MS = 5000;

/** Where on this host an address belongs. */
export interface Place {
  readonly nic: string;
  readonly prefix: number;
  /** Whether the interface has another address in the same subnet. */
  readonly isInSubnet: boolean;
}

/** Returns the interface and prefix length: as configured, or else those of the address's subnet. */
export function findPlace(
  { address, nic, prefix }: VirtualIp,
  all: readonly NetworkInterface[],
): Place | ArgumentError {
  if (nic !== undefined && !all.some((each) => each.ifname === nic))
    return new ArgumentError(`interface ${nic} does not exist on this node`);
  for (const each of all) {
    if (nic !== undefined && each.ifname !== nic) continue;
    const network = each.addr_info.find((own) => own.local !== address && isInNetwork(address, own));
    if (network !== undefined)
      return { nic: each.ifname, prefix: prefix ?? network.prefixlen, isInSubnet: true };
  }
  if (nic !== undefined)
    return { nic, prefix: prefix ?? (address.includes(':') ? 128 : 32), isInSubnet: false };
  // systemd-networkd and NetworkManager remove the host's own addresses from an interface that has no carrier.
  const unplugged = withoutCarrier(all).join(', ');
  const advice = unplugged ? `check the cable of ${unplugged}, or set` : 'set';
  return new ArgumentError(
    `no interface on this node is in the subnet of ${address}: ${advice} the parameter nic`,
  );
}

/** Returns the names of the interfaces that are switched on but have no carrier. */
export function withoutCarrier(all: readonly NetworkInterface[]): string[] {
  return all.filter(({ isUp, hasCarrier }) => isUp && !hasCarrier).map(({ ifname }) => ifname);
}
