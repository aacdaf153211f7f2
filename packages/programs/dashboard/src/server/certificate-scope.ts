import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { DashboardAuthority } from '@holdfast/client';
import { addressBytes, hasKeyIdentifier } from '@holdfast/model';

/** The network prefix in bytes that a CA of version 0.9.0 covers, by address length: `/24` and `/64`. */
const WIDE_NETWORK_BYTES = { 4: 3, 16: 8 } as const;

/**
 * Returns the hosts to which a CA can be confined. A name constraint also covers subdomains, and they can be excluded
 * only all at once. A name is therefore left out if another host is below it.
 */
export function confinableHosts(hosts: readonly string[]): string[] {
  const distinct = [...new Set(hosts.map((host) => host.toLowerCase()))];
  return distinct.filter((host) => !distinct.some((other) => other.endsWith(`.${host}`)));
}

/** Returns true if the name constraints of the CA permit a certificate for `host`. */
export function mayServe({ certificate, names }: DashboardAuthority, host: string): boolean {
  const covers = hasKeyIdentifier(new X509Certificate(certificate).raw) ? isSameHost : isInWideScope;
  return names.some((name) => isIP(name) === isIP(host) && covers(name.toLowerCase(), host.toLowerCase()));
}

function isSameHost(name: string, host: string): boolean {
  return isIP(name) ? Buffer.from(addressBytes(name)).equals(addressBytes(host)) : name === host;
}

/** A CA of a version up to 0.9.0 covers the network of an address, and the parent domain of a name of four labels. */
function isInWideScope(name: string, host: string): boolean {
  if (isIP(name)) return wideNetworkOf(name).equals(wideNetworkOf(host));
  const labels = name.split('.');
  return `.${host}`.endsWith(`.${(labels.length > 3 ? labels.slice(1) : labels).join('.')}`);
}

function wideNetworkOf(address: string): Buffer {
  const bytes = Buffer.from(addressBytes(address));
  return bytes.subarray(0, WIDE_NETWORK_BYTES[bytes.length as 4 | 16]);
}
