import { formatXml } from '@holdfast/formats';
import { parseDurationMs } from '@holdfast/model';
import { type Cluster, nodeName, requireNodeState } from '../cluster.ts';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  type OutputFile,
  PACEMAKER_VERSION,
  succeed,
  type ToolResult,
} from '../command-call.ts';
import { isCutOff } from '../last-known-state.ts';
import { type GivenOptions, type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { filterXml } from './crm-mon-filter.ts';
import { ChosenSections } from './crm-mon-sections.ts';
import { shortText, statusText } from './crm-mon-text.ts';
import { monitorXml } from './crm-mon-xml.ts';

const RULES: readonly OptionRule[] = [
  { names: ['one-shot', '1'], value: 'none' },
  { names: ['as-xml', 'X'], value: 'none' },
  { names: ['as-html', 'h'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['output-to'], value: 'text' },
  { names: ['daemonize', 'd'], value: 'none' },
  { names: ['interval', 'i'], value: 'text' },
  { names: ['pid-file', 'p'], value: 'text' },
  { names: ['group-by-node', 'n'], value: 'none' },
  { names: ['inactive', 'r'], value: 'none' },
  { names: ['include', 'I'], value: 'text' },
  { names: ['exclude', 'U'], value: 'text' },
  { names: ['node'], value: 'text' },
  { names: ['simple-status', 's'], value: 'none' },
  { names: ['show-node-attributes', 'A'], value: 'none' },
  { names: ['failcounts', 'f'], value: 'none' },
  { names: ['operations', 'o'], value: 'none' },
  { names: ['timing-details', 't'], value: 'none' },
  { names: ['tickets', 'c'], value: 'none' },
  { names: ['neg-locations', 'L'], value: 'maybe' },
  { names: ['fence-history', 'm'], value: 'maybe' },
  { names: ['hide-headers', 'D'], value: 'none' },
  { names: ['resource'], value: 'text' },
  { names: ['brief', 'b'], value: 'none' },
  { names: ['disable-ncurses', 'N'], value: 'none' },
  { names: ['web-cgi', 'w', 'html-cgi'], value: 'none' },
  { names: ['html-title'], value: 'text' },
  { names: ['html-stylesheet'], value: 'text' },
  { names: ['external-agent', 'E'], value: 'text' },
  { names: ['external-recipient', 'e'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
  { names: ['quiet', 'Q'], value: 'none' },
  { names: ['show-detail', 'R'], value: 'none' },
];

/** Default interval at which `--daemonize` rewrites the output file. */
const INTERVAL_MS = 5000;

/** Implements `crm_mon`. It runs once, unless `--daemonize` keeps rewriting a file in the background. */
export async function crmMon(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const sections = sectionsOf(call.args, isXml(given));
  secondsOf(given);
  const show = () => shown(call, cluster, { given, sections });
  const report = reportOf(given);
  if (report && report.everySeconds > 0 && given.has('external-agent'))
    throw new CommandFailure(
      EXIT.usage,
      '--external-agent is not supported: use "crm configure alert NAME PATH" instead',
    );
  // In the CLI process, a one-off output file is produced without a second call.
  if (report?.everySeconds === 0 && call.readInput) return { ...(await show()), report };
  return report ? { ...succeed(''), report } : show();
}

/** The options with which `crm_mon` does not take over a terminal. */
const NOT_LIVE = [
  'one-shot',
  'as-xml',
  'as-html',
  'web-cgi',
  'simple-status',
  'daemonize',
  'output-to',
  'disable-ncurses',
];
const LIVE_INTERVAL_MS = 2000;

/** Returns how often `crm_mon` redraws a terminal, or undefined if it runs once with these arguments. */
export function liveIntervalMs(args: readonly string[]): number | undefined {
  try {
    const given = readOptions(args, RULES);
    sectionsOf(args, false);
    if (NOT_LIVE.some((name) => given.has(name)) || (given.get('output-as') ?? 'console') !== 'console')
      return undefined;
    return given.has('interval') ? secondsOf(given) * 1000 : LIVE_INTERVAL_MS;
  } catch {
    // The single run prints the help, or reports the invalid arguments.
    return undefined;
  }
}

async function shown(
  call: CommandCall,
  cluster: Cluster,
  { given, sections }: { readonly given: GivenOptions; readonly sections: ChosenSections },
): Promise<ToolResult> {
  const isOld = given.has('as-xml');
  const isHtml = given.has('as-html') || given.has('web-cgi');
  const form = isOld ? 'xml' : isHtml ? 'html' : (given.get('output-as') ?? 'text');
  if (!['xml', 'html', 'text', 'console'].includes(form))
    throw new CommandFailure(EXIT.usage, `Unsupported output format ${form}: expected text, html or xml`);
  const choice = {
    nodes: named(given.get('node'), cluster)?.map((each) => nodeName(cluster, each) ?? each),
    resources: named(given.get('resource'), cluster),
  };
  const status = await cluster.status();
  // Fail until a leader has reported, or the unknown state would look like a cluster with nothing running. A node that
  // has started without quorum may never get a report, and an operator must then see which nodes are missing.
  const isAgent = call.environment.OCF_RESOURCE_INSTANCE !== undefined;
  if (status.ageMs === null && (isAgent || !isCutOff(cluster, status)))
    throw new CommandFailure(EXIT.notConnected, 'no status has been received from a leader yet');
  requireNodeState(cluster);
  if (given.has('simple-status')) return succeed(await shortText(cluster, status));
  if (form !== 'xml') {
    const page = {
      refreshSeconds: given.has('daemonize') ? secondsOf(given) : undefined,
      title: given.get('html-title'),
      stylesheet: given.get('html-stylesheet'),
    };
    const text = await statusText(cluster, status, {
      sections,
      inactive: given.has('inactive'),
      byNode: given.has('group-by-node'),
      brief: given.has('brief'),
      timed: given.has('timing-details'),
      detailed: given.has('show-detail'),
      page: form === 'html' ? page : undefined,
      ...choice,
    });
    return succeed(given.has('web-cgi') ? `Content-Type: text/html\n\n${text}` : text);
  }
  const whole = await monitorXml(cluster, status, sections);
  const parts = filterXml(whole, choice);
  if (!isOld) return succeed(resultXml(call, parts));
  return succeed(formatXml({ name: 'crm_mon', attributes: { version: PACEMAKER_VERSION }, children: parts }));
}

/** Returns the id and, if it names a tag, the ids in that tag. */
function named(id: string | undefined, cluster: Cluster): readonly string[] | undefined {
  if (id === undefined) return undefined;
  const tag = cluster.configuration().configuration.tags.find((each) => each.id === id);
  return [id, ...(tag?.members ?? [])];
}

/** Options that are shorthands for including or excluding a section. */
const SECTION_OPTIONS: Readonly<Record<string, Parameters<ChosenSections['take']>>> = {
  failcounts: ['include', 'failcounts'],
  operations: ['include', 'operations'],
  'timing-details': ['include', 'operations'],
  tickets: ['include', 'tickets'],
  'show-node-attributes': ['include', 'attributes'],
  'hide-headers': ['exclude', 'summary'],
  quiet: ['exclude', 'times'],
};
/** The sections shown at each level of `--fence-history`. */
const FENCE_LEVELS: readonly string[] = ['', 'fencing-failed,fencing-pending', 'fencing', 'fencing'];

function sectionsOf(args: readonly string[], isWhole: boolean): ChosenSections {
  const sections = new ChosenSections(isWhole);
  readOptions(args, RULES, (name, value) => {
    const shown = SECTION_OPTIONS[name];
    if (shown) sections.take(...shown);
    else if (name === 'include' || name === 'exclude') sections.take(name, value);
    else if (name === 'neg-locations') sections.take('include', `bans:${value}`);
    else if (name === 'fence-history') {
      sections.take('exclude', 'fencing');
      const level = FENCE_LEVELS[Number(value || 2)];
      if (level) sections.take('include', level);
    }
  });
  return sections;
}

function isXml(given: GivenOptions): boolean {
  return given.has('as-xml') || given.get('output-as') === 'xml';
}

/** Returns the requested output file, or undefined for standard output. */
function reportOf(given: GivenOptions): OutputFile | undefined {
  const file = given.get('output-to') ?? given.get('as-html') ?? '-';
  const isDaemonized = given.has('daemonize') && !given.has('one-shot');
  if (file === '-' && isDaemonized) throw new CommandFailure(EXIT.usage, '--daemonize requires --output-to');
  const pidFile = given.get('pid-file') ?? '';
  if (`${file}${pidFile}`.includes('\n'))
    throw new CommandFailure(EXIT.usage, 'A file name cannot contain a line break');
  return file === '-' ? undefined : { file, pidFile, everySeconds: isDaemonized ? secondsOf(given) : 0 };
}

function secondsOf(given: GivenOptions): number {
  const text = given.get('interval');
  const intervalMs = text === undefined ? INTERVAL_MS : parseDurationMs(text);
  if (intervalMs === undefined) throw new CommandFailure(EXIT.usage, `Invalid value for --interval: ${text}`);
  return Math.max(1, Math.round(intervalMs / 1000));
}
