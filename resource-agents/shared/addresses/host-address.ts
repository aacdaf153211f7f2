import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentContext } from '@holdfast/agent-sdk';
import { canonicalAddress, type InterfaceAddress } from '../network/network.ts';

/** Where Linux distributions configure a host's static addresses. Directories are read one level deep. */
const CONFIGURATIONS = [
  '/etc/network/interfaces',
  '/etc/network/interfaces.d',
  '/etc/netplan',
  '/etc/systemd/network',
  '/run/systemd/network',
  '/etc/NetworkManager/system-connections',
  '/run/NetworkManager/system-connections',
  '/etc/sysconfig/network-scripts',
  '/etc/sysconfig/network',
];
/** Marks profiles that NetworkManager generated from existing addresses, which may include virtual IPs. */
const NM_GENERATED = /^nm-generated\s*=\s*true/m;
/** Files larger than this are not network configuration. */
const MAX_BYTES = 1_000_000;

/**
 * Returns the evidence that an address is the host's own, and therefore must not be removed. Returns undefined if
 * there is no clear evidence, or if it is only a secondary address.
 */
export function hostAddressSource(
  context: AgentContext,
  { local, dynamic, secondary }: InterfaceAddress,
): string | undefined {
  // Virtual IPs never expire, so an address with a lifetime comes from DHCP or a router.
  if (dynamic) return 'assigned by DHCP or a router';
  const location = findInConfiguration(local);
  if (location === undefined || !secondary) return location;
  // Only warn about a secondary address: it is often a service address configured before the cluster existed.
  context.log(
    'warn',
    `remove ${local} from ${location}, or this node will configure it again at the next boot`,
  );
  return undefined;
}

/** Returns the file and line of the network configuration that assigns this address. */
export function findInConfiguration(
  address: string,
  paths: readonly string[] = CONFIGURATIONS,
): string | undefined {
  const wanted = canonicalAddress(address);
  for (const file of paths.flatMap(filesOf)) {
    const text = readText(file);
    if (NM_GENERATED.test(text)) continue;
    const at = text.split('\n').findIndex((line) => addressesIn(line).includes(wanted));
    if (at >= 0) return `${file}:${at + 1}`;
  }
  return undefined;
}

/**
 * Extracts the addresses that a line assigns to an interface: `address 10.0.0.1/24` (ifupdown), `- 10.0.0.1/24`
 * (netplan), `Address=10.0.0.1/24` (systemd-networkd), `address1=10.0.0.1/24,10.0.0.254` (NetworkManager),
 * `IPADDR=10.0.0.1`. Gateways, routes and name servers are ignored.
 */
function addressesIn(line: string): (string | undefined)[] {
  const [, lists, one] =
    /^\s*(?:-\s+|addresses\s*:\s*\[)(["']?[\da-f:.]+\/\d.*)$|^\s*(?:address\d*|IPADDR\w*|IPV6ADDR\w*)(?:\s*=\s*|\s+)["']?([\da-f:.]+)/i.exec(
      line,
    ) ?? [];
  if (one !== undefined) return [canonicalAddress(one)];
  return [...(lists ?? '').matchAll(/([\da-f:.]+)\/\d+/gi)].map(([, each = '']) => canonicalAddress(each));
}

function filesOf(path: string): string[] {
  try {
    const found = statSync(path);
    if (!found.isDirectory()) return found.size <= MAX_BYTES ? [path] : [];
    return readdirSync(path, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory() && !/~$|\.(bak|disabled|dpkg-\w+|rpm\w+)$/.test(entry.name))
      .map(({ name }) => join(path, name))
      .filter((file) => statSync(file).isFile() && statSync(file).size <= MAX_BYTES)
      .sort();
  } catch {
    return [];
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
