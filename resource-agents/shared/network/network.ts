import { isIP } from 'node:net';
import { addressBytes } from '@holdfast/model';

/** An address of the host, in canonical form. */
export interface InterfaceAddress {
  readonly local: string;
  /** The peer of a point-to-point address. */
  readonly address?: string;
  readonly prefixlen: number;
  readonly tentative?: boolean;
  readonly dadfailed?: boolean;
  /** Whether the address expires unless it is renewed. */
  readonly dynamic?: boolean;
  /** Whether the interface already had another IPv4 address in this subnet. */
  readonly secondary?: boolean;
}

export interface NetworkInterface {
  readonly ifname: string;
  readonly ifindex: number;
  readonly isInfiniband: boolean;
  readonly isUp: boolean;
  readonly hasCarrier: boolean;
  /** Whether hosts on this interface resolve addresses at all. They do not on a tunnel or the loopback interface. */
  readonly hasNeighbours: boolean;
  /** Hardware address. */
  readonly address: string | undefined;
  /** Hardware address that reaches all neighbours. */
  readonly broadcast: string | undefined;
  readonly addr_info: readonly InterfaceAddress[];
}

/** Returns the reason why an interface cannot carry traffic, if there is one. */
export function linkProblem({ ifname, isUp, hasCarrier }: NetworkInterface): string | undefined {
  if (!isUp) return `interface ${ifname} is down`;
  return hasCarrier ? undefined : `the link of ${ifname} is down: check the cable and the switch`;
}

/** Returns the canonical form of an IP address, or undefined if the string is not one. */
export function canonicalAddress(text: string): string | undefined {
  const version = isIP(text);
  if (version === 4) return text;
  // The URL parser writes IPv6 addresses in their shortest form (RFC 5952).
  return version === 6 ? new URL(`http://[${text}]/`).hostname.slice(1, -1) : undefined;
}

/** Compares address families without parsing. The first parse of an IPv6 address takes Node.js 10 ms. */
export function isSameFamily(one: string, other: string): boolean {
  return one.includes(':') === other.includes(':');
}

/** Returns true if a valid address is in the subnet given by another address and a prefix length. */
export function isInNetwork(address: string, network: { local: string; prefixlen: number }): boolean {
  if (!isSameFamily(address, network.local)) return false;
  const [own, other] = [addressBytes(address), addressBytes(network.local)];
  for (let at = 0, bits = network.prefixlen; bits > 0; at++, bits -= 8)
    if (((own[at] ?? 0) ^ (other[at] ?? 0)) >> Math.max(0, 8 - bits) !== 0) return false;
  return true;
}
