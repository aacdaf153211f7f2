import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { type Prefix, parsePrefix } from './virtual-address.ts';

/** A route or routing rule of one host, in the syntax of `ip`. */
export interface RoutingEntry {
  readonly text: string;
  /** The interface whose link keepalived tracks for the route. */
  readonly nic?: string | undefined;
}

/** An option and its value, which is empty for a flag. */
type Option = readonly [name: string, value: string];

const NUMBER = /^(\d+|0x[\da-f]+)$/i;
const NAME = /^[^\s;]+$/;
const ADDRESS = /^([\da-f]*[.:][\da-f.:]*)(\/\d+)?$/i;
const each = (names: string, pattern: RegExp | null) =>
  names.split(' ').map((name) => [name, pattern] as const);

/** The values of the options of a route. Null marks a flag. */
const ROUTE_GRAMMAR = new Map([
  ...each('src via gw or', ADDRESS),
  ...each('to', /^(default6?|any|all|[\da-f.:/]+)$/i),
  ...each('dev oif table scope tos dsfield protocol realms congctl features pref', NAME),
  ...each('metric priority preference weight mtu advmss hoplimit window initcwnd initrwnd quickack', NUMBER),
  ...each('default default6 any all inet inet6 nexthop onlink no_track add prepend append', null),
  ...each('unicast blackhole unreachable prohibit throw local', null),
]);
const RULE_GRAMMAR = new Map([
  ...each('from to', /^(all|[\da-f.:/]+)$/i),
  ...each('table lookup fwmark iif oif dev tos dsfield realms uidrange sport dport', NAME),
  ...each('preference priority order goto suppress_prefixlength', NUMBER),
  ...each('not inet inet6 blackhole unreachable prohibit no_track', null),
]);

const SYNONYMS: Readonly<Record<string, string>> = {
  priority: 'preference',
  order: 'preference',
  lookup: 'table',
};
const ROUTE_TYPE = /^(unicast|blackhole|unreachable|prohibit|throw|local)$/;
const EVERYTHING = /^(default6?|any|all)$/;
/** Options that `ocf:holdfast:addresses` does not carry out. */
const IGNORED = /^(protocol|no_track|add|append)$/;
/** Options that are not passed on as they are written. */
const REWRITTEN = /^(to|default6?|any|all|inet6?|prepend)$/;
/** The preference that keepalived gives to the first rule without one. It counts down from there. */
export const FIRST_RULE_PREFERENCE = 16_384;

/** Splits a line into options, and reports it as dropped if a word does not fit. A lone address is the option "". */
function parseOptions(
  statement: KeepalivedStatement,
  grammar: ReadonlyMap<string, RegExp | null>,
  report: ReportOutcome,
): Option[] | undefined {
  const words = [...statement.words];
  const options: Option[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const pattern = grammar.get(word);
    if (word === 'via' && /^inet6?$/.test(words[0] ?? '')) words.shift();
    const value = pattern === undefined ? word : pattern === null ? '' : (words.shift() ?? '');
    const isAddress =
      pattern === undefined || (ADDRESS.test(value) && /^(src|via|gw|or|to|from)$/.test(word));
    if (
      pattern?.test(value) === false ||
      (isAddress && (!parsePrefix(value) || !(pattern || grammar.has('via'))))
    ) {
      const reason = `"${pattern ? `${word} ${value}` : word}" is not understood`;
      return void report(statement, [
        'dropped',
        `${reason}: add the entry to an ocf:holdfast:addresses resource`,
      ]);
    }
    options.push([pattern === undefined ? '' : (SYNONYMS[word] ?? word), value]);
  }
  for (const [name] of options)
    if (IGNORED.test(name)) report(statement, ['changed', `added without "${name}"`]);
  const names = options.map(([name]) => (name === 'preference' && grammar.has('via') ? 'metric' : name));
  report(statement, ['kept', 'added to an ocf:holdfast:addresses resource'], names.filter(Boolean));
  return options.filter(([name]) => !IGNORED.test(name));
}

function isIpv6(options: readonly Option[]): boolean {
  return options.some(([name, value]) => /^(inet|default)6$/.test(name) || parsePrefix(value)?.version === 6);
}

/** Parses and reports one line of `virtual_routes`. */
export function readRoute(statement: KeepalivedStatement, report: ReportOutcome): RoutingEntry | undefined {
  const options = parseOptions(statement, ROUTE_GRAMMAR, report);
  if (options === undefined) return undefined;
  const drop = (reason: string) => void report(statement, ['dropped', reason]);
  const has = (pattern: RegExp) => options.some(([name]) => pattern.test(name));
  const targets = options.filter(([name]) => name === '' || name === 'to' || EVERYTHING.test(name));
  const [target, ...others] = targets.map(([name, value]) => value || name);
  if (target === undefined || others.length > 0) return drop('a route needs exactly one destination');
  const destination = EVERYTHING.test(target) ? (isIpv6(options) ? '::/0' : '0.0.0.0/0') : target;
  const prefix = parsePrefix(destination);
  if (prefix === undefined || hasHostBits(prefix)) return drop(`${target} is not a network address`);
  const type = options.find(([name]) => ROUTE_TYPE.test(name))?.[0];
  const hasGateway = has(/^(via|gw)$/);
  if ((type ?? 'unicast') === 'unicast' && !hasGateway && !has(/^(dev|oif)$/))
    return drop('a route needs a gateway or an interface');
  const rest = options
    .filter(([name]) => name !== '' && !REWRITTEN.test(name) && !ROUTE_TYPE.test(name))
    .map(([name, value]): Option => [{ gw: 'via', oif: 'dev', preference: 'metric' }[name] ?? name, value]);
  // `ip` would choose the scope "link" for a route without a gateway.
  if (prefix.version === 4 && type === undefined && !hasGateway && !has(/^scope$/))
    rest.unshift(['scope', 'global']);
  const nic = has(/^nexthop$/) ? undefined : rest.find(([name]) => name === 'dev')?.[1];
  return { text: [type, destination, ...withNextHops(rest).flat()].filter(Boolean).join(' '), nic };
}

/** Rewrites `via A or B` as two next hops, and moves the options of the whole route before the first hop. */
function withNextHops(options: readonly Option[]): Option[] {
  const isOfHop = ([name]: Option) => /^(nexthop|via|or|dev|weight|onlink)$/.test(name);
  const hops = options.filter(isOfHop);
  if (!hops.some(([name]) => name === 'or' || name === 'nexthop')) return [...options];
  const isGateway = ([name]: Option) => name === 'via' || name === 'or';
  const shared = hops.filter((option) => !isGateway(option));
  const rewritten = hops.some(([name]) => name === 'nexthop')
    ? hops
    : hops
        .filter(isGateway)
        .flatMap(([, gateway]): Option[] => [['nexthop', ''], ['via', gateway], ...shared]);
  return [...options.filter((option) => !isOfHop(option)), ...rewritten];
}

/** Returns true for an IPv4 prefix such as 10.0.0.1/24, which the kernel refuses as a destination. */
function hasHostBits({ ip, version, length }: Prefix): boolean {
  return (
    version === 4 && ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) % 2 ** (32 - length) > 0
  );
}

/** Parses and reports one line of `virtual_rules`. */
export function readRule(
  statement: KeepalivedStatement,
  nextPreference: () => number,
  report: ReportOutcome,
): RoutingEntry | undefined {
  const options = parseOptions(statement, RULE_GRAMMAR, report);
  if (options === undefined) return undefined;
  const words = options.filter(([name]) => !name.startsWith('inet')).flat();
  // The agent recognizes an IPv6 rule by an address in it.
  if (isIpv6(options) && !words.some((word) => parsePrefix(word))) words.push('from', '::/0');
  if (!options.some(([name]) => name === 'preference')) {
    const preference = nextPreference();
    words.push('preference', String(preference));
    report(statement, [
      'changed',
      `added with preference ${preference}, because it has none: check the order`,
    ]);
  }
  return { text: words.filter(Boolean).join(' ') };
}
