const PORT_SUFFIX = /:\d+$/;

/** Returns the IP version of an address, or 0 if the string is not an IP address. */
export function ipVersion(text: string): 0 | 4 | 6 {
  if (/^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/.test(text)) return 4;
  return shortestIpv6(text.replace(/%[\w.-]+$/, '')) === undefined ? 0 : 6;
}

/** Returns the canonical form of an IPv6 address (RFC 5952), using the URL parser. Undefined if it is invalid. */
export function shortestIpv6(text: string): string | undefined {
  const url = `http://[${text}]/`;
  return /^[\da-f:.]+$/i.test(text) && text.includes(':') && URL.canParse(url)
    ? new URL(url).hostname.slice(1, -1)
    : undefined;
}

/** Returns whether an address ends in a port. An IPv6 address must be in brackets. */
export function hasPort(address: string): boolean {
  return PORT_SUFFIX.test(address);
}

/** Removes the port from `HOST:PORT`. An IPv6 address keeps its brackets. */
export function withoutPort(address: string): string {
  return address.replace(PORT_SUFFIX, '');
}

/** Returns the host of `HOST:PORT` or `[IPV6]:PORT`, without brackets. */
export function hostOfAddress(address: string): string {
  return withoutPort(address).replace(/^\[(.*)\]$/, '$1');
}

/** Returns the port of `HOST:PORT` or `[IPV6]:PORT`. */
export function portOfAddress(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

/** Returns the network of an IPv4 address in CIDR notation, such as `192.0.2.0/24` for `192.0.2.7/24`. */
export function ipv4Network(cidr: string): string {
  const [address = '', length = '32'] = cidr.split('/');
  const octets = address.split('.').map((octet, at) => {
    const bits = Math.min(8, Math.max(0, Number(length) - 8 * at));
    return Number(octet) & (0xff00 >> bits);
  });
  return `${octets.join('.')}/${length}`;
}

/**
 * Returns a valid IP address in network byte order. A failover calls this several times for each address, so it avoids
 * BigInt and validation, which would double its time.
 */
export function addressBytes(address: string): Uint8Array {
  if (!address.includes(':')) return Uint8Array.from(address.split('.').map(Number));
  const groups = (address.includes('.') ? embedded(address) : address).split(':');
  const gap = groups.indexOf('');
  const bytes = new Uint8Array(16);
  groups.forEach((group, at) => {
    // The groups after `::` count from the end.
    const position = at < gap ? at : at + 8 - groups.length;
    const value = Number.parseInt(group, 16);
    if (group !== '') bytes.set([value >> 8, value], 2 * position);
  });
  return bytes;
}

/** Rewrites an embedded IPv4 suffix (`::ffff:10.0.0.1`) as two hexadecimal groups. */
function embedded(address: string): string {
  return address.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, a, b, c, d) => {
    const group = (high: string, low: string) => (Number(high) * 256 + Number(low)).toString(16);
    return `${group(a, b)}:${group(c, d)}`;
  });
}
