import type { Outcome } from '../import-result.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';

// Each pattern matches the arguments of a statement, joined by line breaks.
const NONE = /^$/;
const WORD = /^.+$/;
const COUNT = /^[1-9]\d{0,5}$/;
const WEIGHT = /^-?(1?\d?\d|2[0-4]\d|25[0-3])(\nreverse)?$/;
const USER = /^.+(\n.+)?$/;
const COMMAND = /^.+(\n.+){0,2}$/;
/** For the lines of a list and their options, which the list's own parser has checked. */
const PARSED = /^/;

const within = (path: string, patterns: Readonly<Record<string, RegExp>>): [string, RegExp][] =>
  Object.entries(patterns).map(([keyword, pattern]) => [`${path} ${keyword}`.trim(), pattern]);
const list = (path: string, options = ''): [string, RegExp][] =>
  ['', ...options.split(' ')].map((option) => [`${path} * ${option}`.trim(), PARSED]);

const NOTIFY = { notify: COMMAND, notify_master: COMMAND, notify_backup: COMMAND, notify_fault: COMMAND };

/**
 * The only keywords that the report may call "kept", by their path in the file. `*` is a line of a list.
 * test/cluster/migration/keepalived.test.ts compares each of them with keepalived, and a test fails if one is not
 * exercised.
 */
export const COMPARED: ReadonlyMap<string, RegExp> = new Map([
  ...within('', { vrrp_instance: WORD, vrrp_sync_group: WORD, vrrp_script: WORD, track_file: WORD }),
  ...within('global_defs', { script_user: USER, enable_script_security: NONE }),
  ...within('vrrp_script', { script: WORD, user: USER, weight: WEIGHT }),
  ...within('vrrp_script', { interval: COUNT, timeout: COUNT, rise: COUNT, fall: COUNT }),
  ...within('track_file', { file: WORD, weight: WEIGHT }),
  ...within('vrrp_instance', { interface: WORD, priority: /^([1-9]\d?|1\d\d|2[0-4]\d|25[0-4])$/ }),
  ...within('vrrp_instance', { nopreempt: NONE, preempt: NONE, accept: NONE, ...NOTIFY }),
  ...list('vrrp_instance virtual_ipaddress', 'dev label brd scope noprefixroute preferred_lft'),
  ...list('vrrp_instance virtual_ipaddress_excluded', 'dev'),
  ...list('vrrp_instance virtual_routes', 'default to src via gw or dev metric table scope mtu onlink'),
  ...list('vrrp_instance virtual_routes', 'nexthop weight blackhole unreachable prohibit'),
  ...list('vrrp_instance virtual_rules', 'from to table preference fwmark iif'),
  ...list('vrrp_instance track_script', 'weight reverse noreverse'),
  ...list('vrrp_instance track_interface', 'weight'),
  ...list('vrrp_instance track_file', 'weight'),
  ...within('vrrp_sync_group', { group: NONE, ...NOTIFY }),
  ...list('vrrp_sync_group track_script', 'weight'),
  ...list('vrrp_sync_group track_interface'),
]);

/**
 * Limits the outcome "kept" to what was compared with keepalived.
 * @param keys the path of the statement, followed by the path of each of its options
 */
export function limitToCompared(
  outcome: Outcome,
  { words, flaw }: KeepalivedStatement,
  keys: readonly string[],
): Outcome {
  const [kind, reason] = outcome;
  if (kind !== 'kept') return outcome;
  if (flaw !== undefined) return ['changed', `${reason}; ${flaw}`];
  const untested = keys.find((key) => !COMPARED.has(key));
  if (untested !== undefined) {
    const what = untested === keys[0] ? 'the result' : `the effect of "${untested.split(' ').at(-1)}"`;
    return ['changed', `${reason}; ${what} has not been compared with keepalived`];
  }
  return COMPARED.get(keys[0] ?? '')?.test(words.slice(1).join('\n'))
    ? outcome
    : ['changed', `${reason}, but an argument is invalid or is ignored: check the result`];
}
