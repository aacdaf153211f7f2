import { ipVersion, shortestIpv6 } from './ip-address.ts';

/** A virtual IP, with the options of `ip address add`. */
export interface VirtualIp {
  /** In its canonical form. */
  readonly address: string;
  readonly prefix?: number | undefined;
  readonly nic?: string | undefined;
  readonly label?: string | undefined;
  readonly broadcast?: string | undefined;
  readonly scope?: string | undefined;
  readonly peer?: string | undefined;
  readonly noprefixroute?: boolean | undefined;
  readonly preferredLifetime?: string | undefined;
}

/**
 * The exit code of a recurring monitor that misses a part of a set of addresses. "Not running" would be wrong, because
 * the rest still has to be stopped. Like every code that OCF does not define, it counts as a failure.
 */
export const PARTLY_DELETED_EXIT_CODE = 64;

const FIELD_BY_OPTION: ReadonlyMap<string, keyof VirtualIp> = new Map([
  ['dev', 'nic'],
  ['label', 'label'],
  ['brd', 'broadcast'],
  ['broadcast', 'broadcast'],
  ['scope', 'scope'],
  ['peer', 'peer'],
  ['preferred_lft', 'preferredLifetime'],
]);
const MAX_LABEL_LENGTH = 15;

/**
 * Parses the parameter `addresses` of `ocf:holdfast:addresses`: semicolon-separated entries of the form
 * `ADDRESS[/LENGTH] [OPTION ...]`.
 * @param nic the interface of the entries that have no `dev`
 * @returns the addresses, or else the first problem
 */
export function parseAddressList(text: string, nic?: string): VirtualIp[] | { readonly problem: string } {
  const found = new Map<string, VirtualIp>();
  for (const written of text.split(';').map((each) => each.trim())) {
    if (written === '') continue;
    const entry = parseEntry(written, nic);
    if (typeof entry === 'string') return { problem: `parameter addresses: "${written}": ${entry}` };
    const key = `${entry.address} ${entry.nic}`;
    if (found.has(key)) return { problem: `parameter addresses: ${entry.address} is listed twice` };
    found.set(key, entry);
  }
  return [...found.values()];
}

function parseEntry(text: string, nic: string | undefined): VirtualIp | string {
  const [first = '', ...words] = text.split(/\s+/);
  const [, ip = '', length] = /^([^/]+)(?:\/(\d+))?$/.exec(first) ?? [];
  const address = ip.includes(':') ? shortestIpv6(ip) : ipVersion(ip) === 4 ? ip : undefined;
  if (address === undefined) return 'does not start with an IP address';
  let entry: VirtualIp = { address, prefix: length === undefined ? undefined : Number(length), nic };
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const field = word === 'noprefixroute' ? word : FIELD_BY_OPTION.get(word);
    if (field === undefined) return `unknown option "${word}" (separate addresses with semicolons)`;
    const value = field === 'noprefixroute' || words.shift();
    if (value === undefined) return `${word} needs a value`;
    entry = { ...entry, [field]: value };
  }
  if (isLinkLocal(address) && entry.nic === undefined) return 'a link-local address needs "dev"';
  const { option, problem } = virtualIpProblem(entry) ?? {};
  if (problem === undefined) return entry;
  return option === 'cidr_netmask' ? problem : `${option}: ${problem}`;
}

/** Returns the first invalid option of an address, named like the parameter of `ocf:holdfast:vip`. */
export function virtualIpProblem(ip: VirtualIp): { option: string; problem: string } | undefined {
  const { address, prefix = 0, label, broadcast = 'none', scope, peer, preferredLifetime = '0' } = ip;
  const version = address.includes(':') ? 6 : 4;
  const refuse = (option: string, problem: string) => ({ option, problem });
  if (prefix > (version === 4 ? 32 : 128))
    return refuse('cidr_netmask', `${prefix} is too long for ${address}`);
  if (peer !== undefined && ipVersion(peer) !== version)
    return refuse('peer', `"${peer}" is not an IPv${version} address`);
  if (!/^(\d+|forever)$/.test(preferredLifetime))
    return refuse('preferred_lft', 'expected seconds or "forever"');
  if (!/^([+-]|none)$/.test(broadcast) && ipVersion(broadcast) !== 4)
    return refuse('broadcast', 'expected an IPv4 address, "+", "-" or "none"');
  if (!/^(global|site|link|host)$/.test(scope ?? 'global'))
    return refuse('scope', 'expected global, site, link or host');
  if (label !== undefined && label.length > MAX_LABEL_LENGTH)
    return refuse('label', `"${label}" is longer than ${MAX_LABEL_LENGTH} characters`);
  if (version === 6 && (label ?? scope) !== undefined)
    return refuse(label === undefined ? 'scope' : 'label', 'applies only to IPv4');
  return undefined;
}

/** Returns true for an IPv6 address in fe80::/10, which is a different address on each link. */
export function isLinkLocal(address: string): boolean {
  return /^fe[89ab][\da-f]:/.test(address);
}
