import { isIP } from 'node:net';

/** Prefix length in bytes, by address length: `/24` for IPv4 and `/64` for IPv6. */
const NETWORK_BYTES = { 4: 3, 16: 8 } as const;

/** A network or domain that the cluster's CA may sign certificates for. */
export type CertificateScope =
  | { readonly network: Buffer; readonly mask: Buffer }
  /** A domain, including its subdomains. */
  | { readonly domain: string };

/** Returns the network or domain that contains a host. The other nodes' dashboards are assumed to be in it. */
export function scopeOf(host: string): CertificateScope {
  if (isIP(host)) {
    const address = addressBytes(host);
    const kept = NETWORK_BYTES[address.length as 4 | 16];
    const mask = Buffer.alloc(address.length).fill(0xff, 0, kept);
    return { network: Buffer.from(address.map((byte, at) => byte & (mask[at] ?? 0))), mask };
  }
  const labels = host.toLowerCase().split('.');
  // Never widen to a domain of two labels or fewer, which may be a public suffix such as `co.uk` or `lan`.
  return { domain: (labels.length > 3 ? labels.slice(1) : labels).join('.') };
}

/** Returns true if a CA that was created for `names` may sign a certificate for `host`. */
export function mayServe(names: readonly string[], host: string): boolean {
  return names.some((name) => {
    const scope = scopeOf(name);
    if ('domain' in scope) {
      const { domain } = scope;
      return !isIP(host) && `.${host.toLowerCase()}`.endsWith(`.${domain}`);
    }
    const own = isIP(host) ? scopeOf(host) : undefined;
    return own !== undefined && 'network' in own && own.network.equals(scope.network);
  });
}

/** Returns the bytes of an IP address, as encoded in a certificate. */
export function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split('.').map(Number));
  // URL parsing normalizes an IPv6 address to hexadecimal groups only.
  const canonical = new URL(`http://[${address}]`).hostname.slice(1, -1);
  const [head = [], tail = []] = canonical.split('::').map((half) => half.split(':').filter(Boolean));
  const middle = Array<string>(8 - head.length - tail.length).fill('0');
  return Buffer.from([...head, ...middle, ...tail].map((group) => group.padStart(4, '0')).join(''), 'hex');
}
