import { formatDuration, ipVersion } from '@holdfast/model';
import { DETECTION_TIMEOUT_MS } from '@holdfast/protocol';
import { BlockReader, numberIn } from './block-reader.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import type { Parameters } from './node-parameters.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { ParsedHost } from './parsed-host.ts';
import { commandLine, commandWords, INVALID_COMMAND, userOf } from './script-command.ts';
import { consequenceOf, inspectScript } from './script-inspection.ts';
import { readAddress, type VirtualAddress } from './virtual-address.ts';
import { type RoutingEntry, readRoute, readRule } from './virtual-routes.ts';

/** keepalived's defaults for `advert_int`, in seconds, and for `down_timer_adverts`. */
const DEFAULTS = { interval: '1', adverts: '3' } as const;

/**
 * Reports the detection timeout that corresponds to the timing of a VRRP instance. A backup takes over when it has
 * missed `down_timer_adverts` advertisements, plus a skew that depends on its priority (RFC 5798, section 6.1).
 */
function reportDetectionTime(settings: BlockReader, report: ReportOutcome): void {
  const interval = settings.one('advert_int');
  const adverts = settings.one('down_timer_adverts');
  const seconds = numberIn(interval ? interval.words[1] : DEFAULTS.interval, 0.01, 255);
  const count = numberIn(adverts ? adverts.words[1] : DEFAULTS.adverts, 1, 100);
  if (seconds === undefined || count === undefined) return;
  const detectionMs = Math.round(seconds * count * 1000);
  const { minSupported, max } = DETECTION_TIMEOUT_MS;
  const nearestMs = Math.min(Math.max(detectionMs, minSupported), max);
  const reason =
    `keepalived detects a lost node after about ${formatDuration(detectionMs)}: ` +
    `use holdfast cluster init --detection-timeout ${formatDuration(nearestMs)}` +
    (nearestMs === detectionMs ? '' : ', the nearest supported value');
  for (const statement of [interval, adverts]) if (statement) report(statement, ['dropped', reason]);
}

/** One host's `vrrp_instance`, or the equivalent settings of a `vrrp_sync_group`. */
export interface VrrpInstance {
  readonly host: ParsedHost;
  readonly name: string;
  readonly statement: KeepalivedStatement;
  readonly settings: BlockReader;
  readonly routerId: string;
  readonly nic: string | undefined;
  readonly priority: number;
  readonly startsAsMaster: boolean;
  readonly addresses: readonly VirtualAddress[];
  readonly routes: readonly RoutingEntry[];
  readonly rules: readonly RoutingEntry[];
  /** The notify scripts and their users, as parameters of `ocf:holdfast:tracker`. */
  readonly scripts: Parameters;
}

const DEFAULT_PRIORITY = 100;
/** The VRRP priority of the address owner. */
export const OWNER_PRIORITY = 255;

const NOTIFY = {
  notify_master: 'runs on this node after it has acquired the virtual IPs',
  notify_backup: 'runs on this node when it becomes a healthy backup',
  notify_fault: 'runs on this node when it has a fault and has released the virtual IPs',
  notify_stop: 'runs when the node shuts down or enters standby; a master may first run its backup scripts',
  notify: 'runs on this node at each change of its state',
};

/** Parses and reports the settings of a VRRP instance or sync group. */
export function readInstance(
  statement: KeepalivedStatement,
  host: ParsedHost,
  report: ReportOutcome,
): VrrpInstance {
  const settings = new BlockReader(statement.block, report);
  // A sync group has only scripts and tracks of its own.
  const own = statement.words[0] === 'vrrp_instance' ? settings : new BlockReader([], report);
  const [nic] = own.take('interface', ['kept', 'carries the virtual IPs on this node']) ?? [];
  const [written] = own.take('priority', ['kept', 'converted to the location score of this node']) ?? [];
  const startsAsMaster = own.one('state')?.words[1] === 'MASTER';
  const priority = Math.floor(
    numberIn(written, 1, OWNER_PRIORITY) ?? (startsAsMaster && !written ? OWNER_PRIORITY : DEFAULT_PRIORITY),
  );
  reportDetectionTime(own, report);
  const addresses = readAddresses(own, nic, report);
  if (priority === OWNER_PRIORITY)
    for (const each of addresses)
      report(each.statement, [
        'changed',
        `priority ${OWNER_PRIORITY} makes ${host.name} the owner of this address: if the network configuration of ` +
          'that host has it, remove it there first',
      ]);
  return {
    host,
    name: statement.words[1] ?? '',
    statement,
    settings,
    routerId: own.one('virtual_router_id')?.words[1] ?? '',
    nic,
    priority,
    startsAsMaster,
    addresses,
    routes: own.entries('virtual_routes').flatMap((line) => readRoute(line, report) ?? []),
    rules: own
      .entries('virtual_rules')
      .flatMap((line) => readRule(line, host.nextRulePreference, report) ?? []),
    scripts: readScripts(settings, host, report),
  };
}

function readAddresses(
  settings: BlockReader,
  nic: string | undefined,
  report: ReportOutcome,
): VirtualAddress[] {
  const read = (keyword: string) =>
    settings.entries(keyword).flatMap((line) => readAddress(line, nic, report) ?? []);
  const advertised = read('virtual_ipaddress').filter(({ ip, statement }, _, [first]) => {
    const isSameFamily = ipVersion(ip) === ipVersion(first?.ip ?? '');
    if (!isSameFamily)
      report(statement, ['dropped', 'keepalived ignores a second address family in this list']);
    return isSameFamily;
  });
  return [...advertised, ...read('virtual_ipaddress_excluded')];
}

function readScripts(settings: BlockReader, host: ParsedHost, report: ReportOutcome): Parameters {
  const { defaults } = host;
  const scripts: Record<string, string | undefined> = {};
  for (const [keyword, reason] of Object.entries(NOTIFY)) {
    const line = settings.one(keyword, 'first');
    if (line === undefined) continue;
    const words = commandWords(line);
    // Name the user, because arguments that were meant for an unquoted script are read as one.
    const user = userOf(line.words.slice(2));
    const text = user === undefined ? reason : `${reason}, as user ${user}`;
    report(line, words ? [keyword === 'notify_stop' ? 'changed' : 'kept', text] : INVALID_COMMAND);
    if (words === undefined) continue;
    const consequence = consequenceOf(inspectScript(words, host));
    if (consequence !== undefined) host.reportFirst(line, ['changed', `${text}, but ${consequence}`]);
    scripts[keyword] = commandLine(words);
    scripts[`${keyword}_user`] = user ?? defaults.user;
    scripts.secure = defaults.secure;
  }
  return scripts;
}
