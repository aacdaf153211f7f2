import { isIP } from 'node:net';

/** An address as `ip -json address show` prints it. */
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

/** An interface as `ip -json address show` prints it. */
export interface NetworkInterface {
  readonly ifname: string;
  readonly ifindex: number;
  readonly link_type?: string;
  /** Hardware address. */
  readonly address?: string;
  /** Hardware address that reaches all neighbours. */
  readonly broadcast?: string;
  readonly flags: readonly string[];
  readonly addr_info: readonly InterfaceAddress[];
}

/** Parses the output of `ip -json address show`. */
export function parseInterfaces(json: string): NetworkInterface[] {
  // ip prints an empty object for each interface that a filter left out.
  const all = JSON.parse(json) as Partial<NetworkInterface>[];
  return all.filter((each): each is NetworkInterface => each.ifname !== undefined);
}

/** Returns the reason why an interface cannot carry traffic, if there is one. */
export function linkProblem({ ifname, flags }: NetworkInterface): string | undefined {
  if (!flags.includes('UP')) return `interface ${ifname} is down`;
  return flags.includes('NO-CARRIER')
    ? `the link of ${ifname} is down: check the cable and the switch`
    : undefined;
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

/** Returns an IP address in network byte order. */
export function addressBytes(address: string): Buffer {
  const digits = address.includes(':') ? 32 : 8;
  return Buffer.from(addressBits(address).toString(16).padStart(digits, '0'), 'hex');
}

function addressBits(address: string): bigint {
  if (isIP(address) === 4) return address.split('.').reduce((bits, part) => (bits << 8n) | BigInt(part), 0n);
  const [head = '', tail = ''] = embedded(address).split('::');
  const left = head === '' ? [] : head.split(':');
  const right = tail === '' ? [] : tail.split(':');
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0');
  return [...left, ...zeros, ...right].reduce((bits, part) => (bits << 16n) | BigInt(`0x${part}`), 0n);
}

/** Rewrites an embedded IPv4 suffix (`::ffff:10.0.0.1`) as two hexadecimal groups. */
function embedded(address: string): string {
  return address.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, a, b, c, d) => {
    const group = (high: string, low: string) => (Number(high) * 256 + Number(low)).toString(16);
    return `${group(a, b)}:${group(c, d)}`;
  });
}

/** Returns true if an address is in the subnet given by another address and a prefix length. */
export function isInNetwork(address: string, network: { local: string; prefixlen: number }): boolean {
  if (!isSameFamily(address, network.local)) return false;
  const version = isIP(address);
  if (version === 0 || version !== isIP(network.local)) return false;
  const shift = BigInt((version === 4 ? 32 : 128) - network.prefixlen);
  return addressBits(address) >> shift === addressBits(network.local) >> shift;
}
