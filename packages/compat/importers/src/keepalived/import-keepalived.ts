import { assignments, quote, readConfiguration } from '@holdfast/formats';
import type { Guarantee } from '@holdfast/model';
import { ImportReport, type ImportResult } from '../import-result.ts';
import { HealthChecks } from './health-checks.ts';
import { LineOutcomes } from './line-outcomes.ts';
import { type KeepalivedStatement, parseKeepalived } from './parse-keepalived.ts';
import type { ParsedHost } from './parsed-host.ts';
import { findVirtualServers, poolStatements } from './pool-statements.ts';
import { type KeepalivedHost, refuse } from './read-lines.ts';
import { readScriptDefaults } from './script-command.ts';
import { followedServers } from './server-tracks.ts';
import { serviceStatements } from './service-statements.ts';
import { findServices } from './shared-instances.ts';
import { TOP_LEVEL_OUTCOMES } from './statement-outcomes.ts';
import { FIRST_RULE_PREFERENCE } from './virtual-routes.ts';

const MAIL_ALERT = 'keepalived-mail';
const STOP_FIRST = 'Stop keepalived on every host before you load this configuration';
/** What happens when a node is lost. */
const TAKE_OVER: Readonly<Record<Guarantee, string>> = {
  exclusivity:
    'fails over from an unresponsive host without confirming that it is off. With this configuration, the virtual ' +
    'IPs of a lost node stay down until a person confirms that it is off, unless you add a fence device. To fail ' +
    'over as keepalived does, import with --guarantee availability: see docs/floating-ip.md',
  availability:
    'as in keepalived, the virtual IPs fail over without fencing or quorum, and a partition can give them two ' +
    'holders, so that two databases behind them both accept writes. Without quorum, scripts cannot change the ' +
    'configuration or permanent node attributes: see docs/floating-ip.md',
};
/** Failures expire, because keepalived needs no operator after a fault either. */
const AVAILABLE = 'guarantee=availability failure-timeout=10s';
/** What decoding leaves of bytes that are not UTF-8. */
const UNDECODED = '\ufffd';

/**
 * Converts the keepalived files of several hosts to one configuration. Virtual IPs and routes become resources,
 * priorities become scores, and checks and notify scripts become clones with the parameters of each host.
 * @throws HoldfastError CONFIG_SYNTAX with the position, if a file is not a valid keepalived configuration
 * @throws HoldfastError CONFIG_INVALID if the result has too many objects
 */
export function importKeepalived(files: readonly KeepalivedHost[], guarantee?: Guarantee): ImportResult {
  return convertKeepalived(files, new LineOutcomes(), guarantee);
}

/** Implements `importKeepalived`, and leaves the outcome of each line in `outcomes`. */
export function convertKeepalived(
  files: readonly KeepalivedHost[],
  outcomes: LineOutcomes,
  guarantee: Guarantee = 'exclusivity',
): ImportResult {
  const { report } = outcomes;
  const list = new ImportReport();
  const isLoss = guarantee === 'exclusivity';
  if (files[0])
    list.add(
      'changed',
      files[0].main.name,
      1,
      'keepalived',
      `${TAKE_OVER[guarantee]}. ${STOP_FIRST}`,
      isLoss,
    );
  const hosts = files.map((file) => parseHost(reportingIncludes(file, list, files.length), outcomes));
  const ids = new Map<string, number>();
  const newId = (name: string) => uniqueId(name, ids);
  const checks = new HealthChecks(report, newId);
  const found = findServices(hosts, report);
  const ips = found.flatMap(({ instances }) => instances.flat()).flatMap(({ addresses }) => addresses);
  const virtualServers = findVirtualServers(hosts, report);
  const followed = virtualServers.flatMap((parts) =>
    followedServers(
      parts,
      ips.some(({ ip }) => ip === parts[0]?.ip),
    ),
  );
  const meta = guarantee === 'availability' ? AVAILABLE : '';
  const context = { hosts, checks, addresses: new Map<string, string>(), followed, meta, newId, report };
  const services = found.flatMap((service) => serviceStatements(service, context));
  const pools = virtualServers.flatMap((parts) => poolStatements(parts, context));
  const mail = mailAlert(hosts);
  const text = `${[...checks.statements(meta), ...services, ...pools, ...mail].join('\n')}\n`;
  const statements = hosts.flatMap((host) => host.statements);
  if (text.includes(UNDECODED)) refuseUndecoded(statements, text);
  for (const statement of statements) outcomes.addNotes(list, statement, mail.length > 0);
  return { configuration: readConfiguration(text), machines: [], notes: list.notes() };
}

/** Comments may have any encoding, but a value that reaches the configuration, such as a path, must be exact. */
function refuseUndecoded(statements: readonly KeepalivedStatement[], converted: string): void {
  for (const { words, file, line, block = [] } of statements) {
    const parts = words.flatMap((word) => word.split(/[\s'"]/));
    if (parts.some((part) => part.includes(UNDECODED) && converted.includes(part)))
      refuse(file, line, 'a value is not valid UTF-8: convert the file with iconv');
    refuseUndecoded(block, converted);
  }
}

/** Makes a host report each `include` that may not find the files that it finds on that host. */
function reportingIncludes(host: KeepalivedHost, list: ImportReport, hostCount: number): KeepalivedHost {
  const include = (pattern: string, from: string, line: number) => {
    const found = host.include?.(pattern, from, line) ?? [];
    const advice = "copy the host's files next to this one, and use a relative path";
    if (found.length === 0)
      list.add('dropped', from, line, `include ${pattern}`, `matches no file here: ${advice}`);
    else if (pattern.startsWith('/') && hostCount > 1)
      list.add(
        'changed',
        from,
        line,
        `include ${pattern}`,
        `read from the local host for all nodes: ${advice}`,
      );
    return found;
  };
  return { ...host, include };
}

function parseHost(file: KeepalivedHost, { report, reportFirst }: LineOutcomes): ParsedHost {
  const statements = parseKeepalived(file);
  const [first] = statements;
  if (first && !statements.some(isKnown))
    refuse(first.file, 1, 'not a keepalived configuration: no keepalived block found');
  let preference = FIRST_RULE_PREFERENCE;
  const defaults = readScriptDefaults(statements, report);
  const { name, readScript } = file;
  return { name, statements, defaults, nextRulePreference: () => preference--, readScript, reportFirst };
}

function isKnown({ words: [word = ''] }: KeepalivedStatement): boolean {
  return /^(global_defs|vrrp_\w+)$/.test(word) || Object.hasOwn(TOP_LEVEL_OUTCOMES, word);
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

/**
 * Converts a keepalived name, which may contain any characters, to a valid and unique id.
 * @param taken the ids in use, each with the next suffix to try for it
 */
function uniqueId(name: string, taken: Map<string, number>): string {
  const plain = name.replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'address';
  const begun = /^[A-Za-z_]/.test(plain) ? plain : `vrrp-${plain}`;
  let id = begun;
  let count = taken.get(begun) ?? 2;
  while (taken.has(id)) id = `${begun}-${count++}`;
  taken.set(id, 2).set(begun, count);
  return id;
}
