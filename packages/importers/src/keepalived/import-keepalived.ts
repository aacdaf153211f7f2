import { assignments, quote, readConfiguration } from '@holdfast/formats';
import { isSecretName } from '@holdfast/model';
import { ImportReport, type ImportResult, type Outcome } from '../import-result.ts';
import type { HealthCheck } from './health-checks.ts';
import { type KeepalivedStatement, parseKeepalived } from './parse-keepalived.ts';
import { poolStatements } from './pool-statements.ts';
import { type KeepalivedHost, refuse } from './read-lines.ts';
import { serviceStatements } from './service-statements.ts';
import { findServices, type ParsedHost } from './shared-instances.ts';
import {
  GLOBAL_OUTCOMES,
  INSTANCE_OUTCOMES,
  keywordOf,
  lookUpOutcome,
  MAIL,
  NO_MAIL,
  TOP_LEVEL_OUTCOMES,
} from './statement-outcomes.ts';

const MAIL_ALERT = 'keepalived-mail';
const TAKE_OVER =
  'fails over from an unresponsive host without confirming that it is off. Holdfast requires fencing or a manual ' +
  'confirmation: see docs/two-machines.md. Stop keepalived on every host before you load this configuration';

/**
 * Converts the keepalived files of several hosts to one configuration. Virtual IPs and their routes and scripts become
 * resources, priorities become scores, and checks become clones.
 * @throws HoldfastError CONFIG_SYNTAX with the position, if a file is not a valid keepalived configuration
 */
export function importKeepalived(files: readonly KeepalivedHost[]): ImportResult {
  const hosts = files.map((file): ParsedHost => ({ name: file.name, statements: parseKeepalived(file) }));
  for (const { statements } of hosts) {
    const [first] = statements;
    if (first && !statements.some(isKnown))
      refuse(first.file, 1, 'not a keepalived configuration: no keepalived block found');
  }
  const outcomes = new Map<KeepalivedStatement, Outcome>();
  const checks = new Map<string, HealthCheck>();
  const ids = new Set<string>();
  const addresses = new Map<string, string>();
  const report = (statement: KeepalivedStatement, outcome: Outcome): void =>
    void outcomes.set(statement, outcome);
  const lines = findServices(hosts).flatMap((service) => {
    const id = uniqueId(service.name, ids);
    const translated = serviceStatements(service, id, { hosts, checks, report });
    const parts = [...service.groups, ...service.instances.flatMap((each) => each.parts)];
    const hasMaster = parts.some(({ instance }) => instance.startsAsMaster);
    const having = new Set(parts.map(({ host }) => host));
    const place =
      having.size < hosts.length ? `, only on ${[...having].join(', ')}: no other file defines it` : '';
    for (const { instance } of parts) {
      outcomes.set(
        instance.statement,
        translated.length > 0 ? ['kept', `converted to ${id}${place}`] : ['dropped', 'has no address'],
      );
      for (const inner of instance.statement.block ?? []) {
        const keyword = keywordOf(inner.words[0] ?? '');
        if (keyword === 'priority')
          outcomes.set(inner, ['kept', `converted to the location score of ${id} on this node`]);
        if (keyword === 'group') outcomes.set(inner, ['kept', `the instances are grouped in ${id}`]);
        for (const { ip } of instance.addresses) addresses.set(ip, id);
        if (keyword === 'preempt_delay')
          outcomes.set(
            inner,
            instance.preemptDelayS > 0 && !instance.noPreempt
              ? [
                  'kept',
                  `${id} fails back only to a node that has been healthy for this long (move-back-after)`,
                ]
              : ['dropped', 'keepalived ignores it with state MASTER, with nopreempt, or if it is 0'],
          );
        if (keyword === 'nopreempt')
          outcomes.set(
            inner,
            hasMaster
              ? ['dropped', 'keepalived ignores it if a host has state MASTER']
              : ['kept', `${id} does not fail back (resource-stickiness)`],
          );
      }
    }
    return translated;
  });
  const pools = poolStatements({ hosts, addresses, report, newId: (name) => uniqueId(name, ids) });
  const mail = mailAlert(hosts);
  const ofChecks = [...checks.values()].flatMap(({ statements }) => statements);
  const text = [...ofChecks, ...lines, ...pools, ...mail];
  const list = new ImportReport();
  for (const [at, { statements }] of hosts.entries()) {
    const file = files[at]?.main.name ?? '';
    if (at === 0) list.add('changed', file, 1, 'keepalived', TAKE_OVER);
    for (const statement of statements)
      addNotes(statement, [], { outcomes, checks, list, hasMail: mail.length > 0 });
  }
  return { configuration: readConfiguration(`${text.join('\n')}\n`), machines: [], notes: list.notes() };
}

function isKnown({ words: [word = ''] }: KeepalivedStatement): boolean {
  return /^(global_defs|vrrp_\w+)$/.test(word) || Object.hasOwn(TOP_LEVEL_OUTCOMES, word);
}

interface NoteContext {
  readonly outcomes: ReadonlyMap<KeepalivedStatement, Outcome>;
  readonly checks: ReadonlyMap<string, HealthCheck>;
  readonly list: ImportReport;
  readonly hasMail: boolean;
}

/** Blocks that get one note as a whole, without notes for their lines. */
const SINGLE_NOTE_BLOCKS = new Set(['authentication', 'unicast_peer', 'notification_email', 'virtual_rules']);

/** Blocks whose lines get their import outcomes from `poolStatements`. */
const POOLS = new Set(['virtual_server', 'virtual_server_group']);

function addNotes(statement: KeepalivedStatement, ancestors: readonly string[], context: NoteContext): void {
  const { outcomes, list } = context;
  const keyword = keywordOf(statement.words[0] ?? '');
  const inner = statement.block ?? [];
  const found = outcomes.get(statement) ?? defaultOutcome(statement, ancestors, context);
  const outcome = found === MAIL && !context.hasMail ? NO_MAIL : found;
  // A block that only groups other statements has no outcome of its own.
  if (outcome) list.add(outcome[0], statement.file, statement.line, subjectOf(statement), outcome[1]);
  const isPool = POOLS.has(keyword);
  if (
    SINGLE_NOTE_BLOCKS.has(keyword) ||
    (ancestors.length === 0 && Object.hasOwn(TOP_LEVEL_OUTCOMES, keyword) && !isPool)
  )
    return;
  for (const each of inner) addNotes(each, [...ancestors, keyword], context);
}

/** The keywords of `vrrp_script` and `track_process` that are translated into the health check. */
const IN_CHECK = [
  'script',
  'interval',
  'timeout',
  'fall',
  'weight',
  'user',
  'process',
  'quorum',
  'quorum_max',
];

/** Returns the default import outcome of a statement, or undefined if it needs no note. */
function defaultOutcome(
  { words, block }: KeepalivedStatement,
  ancestors: readonly string[],
  { checks }: NoteContext,
): Outcome | undefined {
  const keyword = keywordOf(words[0] ?? '');
  const [top = '', second = ''] = ancestors;
  if (top === '') {
    if (keyword === 'global_defs') return undefined;
    if (keyword !== 'vrrp_script' && keyword !== 'track_process')
      return lookUpOutcome(TOP_LEVEL_OUTCOMES, keyword);
    const kind = keyword === 'vrrp_script' ? 'script' : 'process';
    const check = checks.get(`${kind} ${words[1]}`);
    return check
      ? ['kept', `converted to ${check.id}`]
      : ['dropped', 'not tracked by any instance, so it never ran'];
  }
  if (POOLS.has(top)) return undefined;
  if (top === 'global_defs') return lookUpOutcome(GLOBAL_OUTCOMES, keyword);
  if (top === 'vrrp_script' || top === 'track_process') {
    if (keyword === 'rise')
      return ['changed', 'the check is retried 10 s after a failure, and one success is enough'];
    if (keyword === 'init_fail')
      return ['kept', 'a check must succeed before a resource is colocated with it'];
    return IN_CHECK.includes(keyword)
      ? ['kept', 'applied to the health check']
      : ['dropped', 'the health check matches only the process name, and has no delay'];
  }
  // Lines inside address, track and group blocks already got their outcomes during translation.
  if (second !== '') return undefined;
  if (
    block &&
    /^(virtual_ipaddress(_excluded)?|virtual_routes|track_(script|interface|process))$/.test(keyword)
  )
    return undefined;
  return lookUpOutcome(INSTANCE_OUTCOMES, keyword);
}

/** Returns a line for the report without secrets. Command arguments are omitted because they may contain some. */
function subjectOf({ words }: KeepalivedStatement): string {
  const [keyword = '', value = ''] = words;
  if (/^(script|misc_path|quorum_(up|down)|notify(_\w+)?)$/.test(keyword))
    return `${keyword} ${value.split(/\s/, 1)[0]}`;
  return isSecretName(keyword) || keyword.startsWith('auth') ? keyword : words.join(' ');
}

/** Returns a mail alert for keepalived's notification recipients, if it was configured to send mail. */
function mailAlert(hosts: readonly ParsedHost[]): string[] {
  const all = hosts.flatMap(({ statements }) => statements);
  const globals = all.filter(({ words }) => words[0] === 'global_defs').flatMap(({ block = [] }) => block);
  const value = (keyword: string): readonly string[] =>
    globals.find(({ words }) => words[0] === keyword)?.words.slice(1) ?? [];
  const isWanted = [...all.flatMap(({ block = [] }) => block), ...globals].some(
    ({ words }) => /^smtp_alert(_vrrp)?$/.test(words[0] ?? '') && !/^(off|false|no|0)$/.test(words[1] ?? ''),
  );
  const recipients = new Set(
    globals
      .filter(({ words }) => words[0] === 'notification_email')
      .flatMap(({ words, block = [] }) => [words.slice(1), ...block.map((each) => each.words)].flat()),
  );
  if (!isWanted || recipients.size === 0) return [];
  const [host, port] = value('smtp_server');
  const params = assignments({
    server: host === undefined ? undefined : [host, port].filter(Boolean).join(':'),
    from: value('notification_email_from')[0],
  });
  const to = [...recipients].map((each) => `to ${quote(each)}`).join(' ');
  return [`alert ${MAIL_ALERT} mail ${params === '' ? '' : `attributes ${params} `}${to}`];
}

/** Converts a keepalived name, which may contain any characters, to a valid and unique id. */
function uniqueId(name: string, taken: Set<string>): string {
  const plain = name.replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'address';
  const begun = /^[A-Za-z_]/.test(plain) ? plain : `vrrp-${plain}`;
  let id = begun;
  for (let count = 2; taken.has(id); count += 1) id = `${begun}-${count}`;
  taken.add(id);
  return id;
}
