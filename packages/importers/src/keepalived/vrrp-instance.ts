import type { KeepalivedStatement } from './parse-keepalived.ts';
import { keywordOf } from './statement-fates.ts';

/** An address or a route that goes with an instance, with the line that it is in. */
export interface VrrpAddress {
  readonly ip: string;
  /** Length of the prefix; undefined where none is written, which means the address alone. */
  readonly prefix: string | undefined;
  /** Interface, where the address names one. */
  readonly nic: string | undefined;
  readonly statement: KeepalivedStatement;
}

/** Something that an instance tracks. */
export interface VrrpTrack {
  readonly kind: 'script' | 'interface' | 'process';
  readonly name: string;
  /** Undefined: that of the script. 0: a failure takes the address away. */
  readonly weight: number | undefined;
  /** Undefined: as the script says. */
  readonly isReverse: boolean | undefined;
  readonly statement: KeepalivedStatement;
}

/** A `vrrp_instance` of one host, or the part of a `vrrp_sync_group` that is like one. */
export interface VrrpInstance {
  readonly name: string;
  readonly statement: KeepalivedStatement;
  readonly routerId: string;
  readonly nic: string | undefined;
  readonly priority: number;
  readonly isFirst: boolean;
  readonly noPreempt: boolean;
  /** Seconds that it waits before it takes the address from another host; 0: none, or without effect. */
  readonly preemptDelayS: number;
  readonly addresses: readonly VrrpAddress[];
  readonly routes: readonly KeepalivedStatement[];
  readonly tracks: readonly VrrpTrack[];
  /** Command lines by keyword (`notify_master`), with their arguments. */
  readonly scripts: ReadonlyMap<string, string>;
  /** User whom one of those lines names. */
  readonly scriptUser: string | undefined;
}

const DEFAULT_PRIORITY = 100;
const TRACKS = { track_script: 'script', track_interface: 'interface', track_process: 'process' } as const;

/** Reads what an instance or a sync group says of itself. */
export function readInstance(statement: KeepalivedStatement): VrrpInstance {
  const inner = statement.block ?? [];
  const all = (keyword: string) => inner.filter(({ words }) => keywordOf(words[0] ?? '') === keyword);
  const value = (keyword: string) => all(keyword).at(-1)?.words[1];
  const lines = (keyword: string) => all(keyword).flatMap(linesOf);
  const notified = inner.filter(({ words }) =>
    /^notify(_master|_backup|_fault|_stop)?$/.test(words[0] ?? ''),
  );
  const priority = Number(value('priority') ?? DEFAULT_PRIORITY);
  const isFirst = value('state')?.toUpperCase() === 'MASTER';
  return {
    name: statement.words[1] ?? '',
    statement,
    routerId: value('virtual_router_id') ?? '',
    nic: value('interface'),
    priority: Number.isInteger(priority) && priority > 0 ? priority : DEFAULT_PRIORITY,
    isFirst,
    noPreempt: all('nopreempt').length > 0,
    preemptDelayS: isFirst ? 0 : Math.ceil(Number(value('preempt_delay') ?? 0)) || 0,
    addresses: [...lines('virtual_ipaddress'), ...lines('virtual_ipaddress_excluded')].map(readAddress),
    routes: lines('virtual_routes'),
    tracks: Object.entries(TRACKS).flatMap(([keyword, kind]) =>
      lines(keyword).map((each) => readTrack(kind, each)),
    ),
    scripts: new Map(notified.map(({ words: [keyword = '', command = ''] }) => [keyword, command])),
    scriptUser: notified.flatMap(({ words }) => words[2] ?? [])[0],
  };
}

/** The lines in the braces of a statement, or, where it has none, the rest of its own line. */
function linesOf(statement: KeepalivedStatement): readonly KeepalivedStatement[] {
  if (statement.block) return statement.block;
  const words = statement.words.slice(1);
  return words.length > 0 ? [{ ...statement, words }] : [];
}

function readAddress(statement: KeepalivedStatement): VrrpAddress {
  const [written = ''] = statement.words;
  const [ip = '', prefix] = written.split('/');
  return { ip, prefix, nic: wordAfter(statement.words, 'dev'), statement };
}

function readTrack(kind: VrrpTrack['kind'], statement: KeepalivedStatement): VrrpTrack {
  const weight = wordAfter(statement.words, 'weight');
  const reversing = statement.words.find((each) => /^(no_?)?reverse$/.test(each));
  return {
    kind,
    name: statement.words[0] ?? '',
    weight: weight === undefined ? (kind === 'interface' ? 0 : undefined) : Number(weight) || 0,
    isReverse: reversing === undefined ? undefined : reversing === 'reverse',
    statement,
  };
}

/** The word behind another one, as in `dev eth0`. */
export function wordAfter(words: readonly string[], word: string): string | undefined {
  const at = words.indexOf(word);
  return at < 0 ? undefined : words[at + 1];
}
