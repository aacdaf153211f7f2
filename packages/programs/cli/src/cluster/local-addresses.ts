import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { BlockList, isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';

/** The `IFA_F_*` flags in /proc/net/if_inet6 that rule an address out. A duplicate address stays tentative. */
const IPV6_FLAGS = [
  { flag: 0x01, unfit: 'temporary' },
  { flag: 0x20, unfit: 'deprecated' },
  { flag: 0x40, unfit: 'tentative' },
] as const;
const IPV6_PERMANENT = 0x80;

/** An address at which other hosts may be able to reach this host. */
export interface LocalAddress {
  readonly address: string;
  readonly prefixLength: number;
  readonly interface: string;
  /** Whether this is an IPv6 address from SLAAC or DHCPv6. A virtual IP never is. */
  readonly isDynamic: boolean;
  /** The property that marks the address as a virtual IP or as short-lived, if it has one. */
  readonly unfit: 'temporary' | 'deprecated' | 'tentative' | 'secondary' | 'labelled' | undefined;
}

/** The IPv4 default route. */
export interface DefaultRoute {
  readonly interface: string;
  readonly gateway: string;
}

/** The source address that the kernel would use to reach a target address. */
export interface RouteTowards {
  readonly source: string;
  readonly target: string;
}

/** Returns this host's addresses in the kernel's order, without loopback and link-local ones. */
export function localAddresses(): LocalAddress[] {
  const ipv6Flags = readIpv6Flags();
  // Node reports an IPv4 address under its label, which is the interface's name unless one was given.
  const devices = readLines('/proc/net/dev').flatMap((line) => /^\s*([^\s:]+):/.exec(line)?.[1] ?? []);
  return Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) => {
    const isLabelled = devices.length > 0 && !devices.includes(label);
    const found: LocalAddress[] = [];
    for (const { address, cidr, internal } of addresses) {
      if (internal || /^(fe80:|169\.254\.)/i.test(address)) continue;
      const flags = ipv6Flags.get(`${address} ${label}`) ?? IPV6_PERMANENT;
      const own: LocalAddress = {
        address,
        prefixLength: Number(cidr?.split('/')[1] ?? 0),
        interface: label.replace(/:.*/, ''),
        isDynamic: (flags & IPV6_PERMANENT) === 0,
        unfit: isLabelled ? 'labelled' : IPV6_FLAGS.find(({ flag }) => (flags & flag) !== 0)?.unfit,
      };
      const isSecondary = isIP(address) === 4 && found.some((each) => isSameSubnet(each, own));
      found.push(isSecondary ? { ...own, unfit: 'secondary' } : own);
    }
    return found;
  });
}

/** Returns true if `other` is in the subnet of a local address. */
export function isInSubnet(other: string, { address, prefixLength }: LocalAddress): boolean {
  if (isIP(other) !== isIP(address)) return false;
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
  const subnet = new BlockList();
  subnet.addSubnet(address, prefixLength, family);
  return subnet.check(other, family);
}

/** Returns true if two local addresses have the same prefix. */
export function isSameSubnet(one: LocalAddress, other: LocalAddress): boolean {
  return one.prefixLength === other.prefixLength && isInSubnet(other.address, one);
}

/** Returns the IPv4 default route. Of several such routes, the lowest metric wins. */
export function defaultRoute(): DefaultRoute | undefined {
  const [route] = readLines('/proc/net/route')
    .map((line) => line.split('\t'))
    .filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]));
  if (!route) return undefined;
  const [name = '', , gateway = ''] = route;
  // The kernel prints the address as a number in host byte order, which is little-endian on x86-64 and arm64.
  return { interface: name, gateway: Buffer.from(gateway, 'hex').reverse().join('.') };
}

/** Asks the kernel for its route to `HOST:PORT`. Sends no packets. Returns undefined if there is no route. */
export async function routeTowards(target: string): Promise<RouteTowards | undefined> {
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.connect(Number(port), host, resolve);
    });
    return { source: socket.address().address, target: socket.remoteAddress().address };
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

/** Returns the flags of the IPv6 addresses, by `ADDRESS INTERFACE`. */
function readIpv6Flags(): Map<string, number> {
  const flagsByAddress = new Map<string, number>();
  for (const line of readLines('/proc/net/if_inet6')) {
    const [digits = '', , , , flags = '', name = ''] = line.split(/\s+/);
    const { address } = new SocketAddress({ address: digits.replace(/.{4}(?!$)/g, '$&:'), family: 'ipv6' });
    flagsByAddress.set(`${address} ${name}`, Number.parseInt(flags, 16));
  }
  return flagsByAddress;
}

/** Returns the lines of a file in /proc, or none if this system lacks the file. */
function readLines(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').split('\n').filter(Boolean);
  } catch {
    return [];
  }
}
