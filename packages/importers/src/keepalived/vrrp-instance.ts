import type { KeepalivedStatement } from './parse-keepalived.ts';
import { keywordOf } from './statement-outcomes.ts';

/** A virtual IP of a VRRP instance, with the statement that defines it. */
export interface VrrpAddress {
  readonly ip: string;
  /** The prefix length. Undefined if none is written, which means a single host address. */
  readonly prefix: string | undefined;
  readonly nic: string | undefined;
  readonly statement: KeepalivedStatement;
}

/** A script, interface or process that a VRRP instance tracks. */
export interface VrrpTrack {
  readonly kind: 'script' | 'interface' | 'process';
  readonly name: string;
  /** Undefined to use the script's weight. With 0, a failed check removes the address. */
  readonly weight: number | undefined;
  /** Undefined to use the script's setting. */
  readonly isReverse: boolean | undefined;
  readonly statement: KeepalivedStatement;
}

/** One host's `vrrp_instance`, or the equivalent settings of a `vrrp_sync_group`. */
export interface VrrpInstance {
  readonly name: string;
  readonly statement: KeepalivedStatement;
  readonly routerId: string;
  readonly nic: string | undefined;
  readonly priority: number;
  readonly startsAsMaster: boolean;
  readonly noPreempt: boolean;
  /** Seconds to wait before preempting another host. 0 if the delay is not set or has no effect. */
  readonly preemptDelayS: number;
  readonly addresses: readonly VrrpAddress[];
  readonly routes: readonly KeepalivedStatement[];
  readonly tracks: readonly VrrpTrack[];
  /** Notify commands with their arguments, by keyword (such as `notify_master`). */
  readonly scripts: ReadonlyMap<string, string>;
  /** The user specified on one of the notify lines, if any. */
  readonly scriptUser: string | undefined;
}

const DEFAULT_PRIORITY = 100;
const TRACKS = { track_script: 'script', track_interface: 'interface', track_process: 'process' } as const;

/** Parses the settings of a VRRP instance or sync group. */
export function readInstance(statement: KeepalivedStatement): VrrpInstance {
  const inner = statement.block ?? [];
  const all = (keyword: string) => inner.filter(({ words }) => keywordOf(words[0] ?? '') === keyword);
  const value = (keyword: string) => all(keyword).at(-1)?.words[1];
  const lines = (keyword: string) => all(keyword).flatMap(linesOf);
  const notified = inner.filter(({ words }) =>
    /^notify(_master|_backup|_fault|_stop)?$/.test(words[0] ?? ''),
  );
  const priority = Number(value('priority') ?? DEFAULT_PRIORITY);
  const startsAsMaster = value('state')?.toUpperCase() === 'MASTER';
  return {
    name: statement.words[1] ?? '',
    statement,
    routerId: value('virtual_router_id') ?? '',
    nic: value('interface'),
    priority: Number.isInteger(priority) && priority > 0 ? priority : DEFAULT_PRIORITY,
    startsAsMaster,
    noPreempt: all('nopreempt').length > 0,
    preemptDelayS: startsAsMaster ? 0 : Math.ceil(Number(value('preempt_delay') ?? 0)) || 0,
    addresses: [...lines('virtual_ipaddress'), ...lines('virtual_ipaddress_excluded')].map(readAddress),
    routes: lines('virtual_routes'),
    tracks: Object.entries(TRACKS).flatMap(([keyword, kind]) =>
      lines(keyword).map((each) => readTrack(kind, each)),
    ),
    scripts: new Map(notified.map(({ words: [keyword = '', command = ''] }) => [keyword, command])),
    scriptUser: notified.flatMap(({ words }) => words[2] ?? [])[0],
  };
}

/** Returns the lines of a statement's block or, if it has none, the rest of its own line. */
function linesOf(statement: KeepalivedStatement): readonly KeepalivedStatement[] {
  if (statement.block) return statement.block;
  const words = statement.words.slice(1);
  return words.length > 0 ? [{ ...statement, words }] : [];
}

function readAddress(statement: KeepalivedStatement): VrrpAddress {
  const [written = ''] = statement.words;
  const [ip = '', prefix] = written.split('/');
  return { ip, prefix, nic: tokenAfter(statement.words, 'dev'), statement };
}

function readTrack(kind: VrrpTrack['kind'], statement: KeepalivedStatement): VrrpTrack {
  const weight = tokenAfter(statement.words, 'weight');
  const reversing = statement.words.find((each) => /^(no_?)?reverse$/.test(each));
  return {
    kind,
    name: statement.words[0] ?? '',
    weight: weight === undefined ? (kind === 'interface' ? 0 : undefined) : Number(weight) || 0,
    isReverse: reversing === undefined ? undefined : reversing === 'reverse',
    statement,
  };
}

/** Returns the token that follows a keyword, such as `eth0` in `dev eth0`. */
export function tokenAfter(words: readonly string[], word: string): string | undefined {
  const at = words.indexOf(word);
  return at < 0 ? undefined : words[at + 1];
}
