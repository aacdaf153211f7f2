import { ipVersion, isLinkLocal } from '@holdfast/model';
import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';

/** A virtual IP of one host. */
export interface VirtualAddress {
  /** The address in its canonical form. */
  readonly ip: string;
  readonly nic: string | undefined;
  /** The entry in the parameter `addresses` of `ocf:holdfast:addresses`. */
  readonly text: string;
  readonly statement: KeepalivedStatement;
}

/** An address with an optional prefix length. */
export interface Prefix {
  readonly ip: string;
  readonly version: number;
  readonly length: number;
}

const MAX_LABEL_LENGTH = 15;
/** A value that cannot end its entry in a list of addresses. */
const LIST_WORD = /^[^\s;]+$/;
const WITH_VALUE = /^(dev|label|brd|broadcast|scope|peer|preferred_lft|track_group)$/;

/** Parses `ADDRESS[/LENGTH]`. Returns undefined for anything else. */
export function parsePrefix(text: string): Prefix | undefined {
  const [, ip = '', written] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const version = ipVersion(ip);
  const bits = version === 4 ? 32 : 128;
  const length = Number(written ?? bits);
  return version === 0 || length > bits ? undefined : { ip: canonicalIp(ip), version, length };
}

/** Returns the shortest form of an IPv6 address (RFC 5952), so that the hosts' spellings compare equal. */
export function canonicalIp(ip: string): string {
  if (ipVersion(ip) !== 6 || ip.includes('.')) return ip;
  const [head = [], tail = []] = ip.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  const full = `:${groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':')}:`;
  const [zeros] = (full.match(/:(?:0:){2,}/g) ?? []).sort((a, b) => b.length - a.length);
  return (zeros === undefined ? full : full.replace(zeros, '::')).replace(/^:(?!:)|(?<!:):$/g, '');
}

/** Parses and reports one line of `virtual_ipaddress`. `nic` is the interface of the VRRP instance. */
export function readAddress(
  statement: KeepalivedStatement,
  nic: string | undefined,
  report: ReportOutcome,
): VirtualAddress | undefined {
  const [first = '', ...rest] = statement.words;
  const prefix = parsePrefix(first);
  if (prefix === undefined) return void report(statement, ['dropped', 'does not start with an IP address']);
  const change = (reason: string) => report(statement, ['changed', reason]);
  const options = new Map<string, string>();
  for (let word = rest.shift(); word !== undefined; word = rest.shift())
    options.set(word === 'broadcast' ? 'brd' : word, WITH_VALUE.test(word) ? (rest.shift() ?? '') : 'true');
  const device = options.get('dev') || nic;
  if (device === undefined ? isLinkLocal(prefix.ip) : !LIST_WORD.test(device))
    return void report(statement, ['dropped', 'has no valid interface']);
  for (const [option, value] of options) {
    if (isCarriedOut(option, value, prefix, device)) continue;
    change(`added without "${WITH_VALUE.test(option) ? `${option} ${value}` : option}"`);
    options.delete(option);
  }
  if (device === undefined) change('added on the interface in the same subnet, because none is named');
  if (options.has('peer'))
    change('removed from a backup node, where keepalived 2.2.7 leaves an address with a peer');
  const isIpv4 = prefix.version === 4;
  if (!isIpv4 && prefix.length < 128 && !options.has('preferred_lft'))
    change(
      'never the source of outgoing connections, unlike in keepalived: set preferred_lft=forever to allow it',
    );
  report(statement, ['kept', 'added to an ocf:holdfast:addresses resource'], [...options.keys()]);
  const others = [...options].flatMap(([option, value]) => {
    if (option === 'dev') return [];
    return WITH_VALUE.test(option) ? [option, value] : [option];
  });
  const words = [
    `${prefix.ip}/${prefix.length}`,
    ...(device === undefined ? [] : ['dev', device]),
    ...others,
  ];
  return { ip: prefix.ip, nic: device, text: words.join(' '), statement };
}

/** Returns true if `ocf:holdfast:addresses` can give an option the effect that it has in keepalived. */
function isCarriedOut(
  option: string,
  value: string,
  { version }: Prefix,
  device: string | undefined,
): boolean {
  switch (option) {
    case 'dev':
    case 'noprefixroute':
      return value !== '';
    case 'label':
      return (
        version === 4 &&
        device !== undefined &&
        value.startsWith(device) &&
        LIST_WORD.test(value) &&
        value.length <= MAX_LABEL_LENGTH
      );
    case 'brd':
      return version === 4 && (/^[+-]$/.test(value) || ipVersion(value) === 4);
    case 'scope':
      return version === 4 && /^(global|site|link|host)$/.test(value);
    case 'peer':
      return ipVersion(value) === version;
    case 'preferred_lft':
      return version === 6 && /^(\d{1,9}|forever)$/.test(value);
    default:
      return false;
  }
}
