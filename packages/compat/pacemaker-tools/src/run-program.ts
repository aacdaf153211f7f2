import { RULES as ATTRD_OPTIONS, attrdCommand, attrdUpdater } from './attributes/attrd-updater.ts';
import { crmAttribute } from './attributes/crm-attribute.ts';
import { crmFailcount } from './attributes/crm-failcount.ts';
import { crmMaster } from './attributes/crm-master.ts';
import { crmStandby } from './attributes/crm-standby.ts';
import { RULES as CIBADMIN_OPTIONS, cibadmin } from './cib/cibadmin.ts';
import { crmDiff, RULES as DIFF_OPTIONS } from './cib/crm-diff.ts';
import { crmShadow, RULES as SHADOW_OPTIONS } from './cib/crm-shadow.ts';
import { crmVerify, RULES as VERIFY_OPTIONS } from './cib/crm-verify.ts';
import { smallSection } from './cib/small-section.ts';
import type { Cluster } from './cluster.ts';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  PACEMAKER_VERSION,
  succeed,
  type ToolResult,
} from './command-call.ts';
import { corosyncCfgtool } from './corosync/corosync-cfgtool.ts';
import { corosyncCmapctl } from './corosync/corosync-cmapctl.ts';
import { corosyncQuorumtool } from './corosync/corosync-quorumtool.ts';
import { crmMon } from './crm-mon/crm-mon.ts';
import { crmResource, RULES as RESOURCE_OPTIONS, resourceCommand } from './crm-resource/crm-resource.ts';
import { RUN_OPTIONS } from './crm-resource/resource-agent-actions.ts';
import { RULES as STONITH_OPTIONS, stonithAdmin } from './fencing/stonith-admin.ts';
import { isXmlRequested, runWithOutputOptions, takeOutputFile } from './output-options.ts';
import { crmError } from './programs/crm-error.ts';
import { crmNode, NODE_COMMANDS, RULES as NODE_OPTIONS } from './programs/crm-node.ts';
import { crmRule, RULES as RULE_OPTIONS } from './programs/crm-rule.ts';
import { crmTicket } from './programs/crm-ticket.ts';
import { RULES as CRMADMIN_OPTIONS, crmadmin } from './programs/crmadmin.ts';
import { RULES as ISO8601_OPTIONS, iso8601 } from './programs/iso8601.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from './read-options.ts';

/**
 * The process that must handle a call. `cli` is the caller's own process, with the caller's files, standard input and
 * time zone. `daemon` is needed to run agents and to query peers. `daemon-if-local` knows more than the control API, but
 * is not required. An object names the `holdfast` command that replaces the call.
 */
export type Answerer =
  'any' | 'cli' | 'daemon' | 'daemon-if-local' | { readonly id: string; readonly argv: readonly string[] };

/** Options that ask about installed agents instead of a cluster. */
export const AGENT_QUESTIONS = {
  crm_resource: [
    'list-standards',
    'list-ocf-providers',
    'list-ocf-alternatives',
    'list-agents',
    'show-metadata',
  ],
  stonith_admin: ['list-installed', 'metadata'],
} as const;

type Choice = (given: GivenOptions, call: CommandCall) => Answerer;

type Program = {
  /** The options of the program, and the process that they select. @default any process */
  readonly answeredBy?: readonly [options: readonly OptionRule[], choose: Choice];
} & (
  | { readonly run: (call: CommandCall, cluster: Cluster) => Promise<ToolResult> }
  | { readonly standalone: (call: CommandCall, cluster?: Cluster) => Promise<ToolResult> }
);

const VERSION = `Pacemaker ${PACEMAKER_VERSION}\n`;

/** All emulated programs. A `standalone` one needs no cluster, except with `--live-check`. */
const TABLE: ReadonlyMap<string, Program> = new Map<string, Program>([
  ['attrd_updater', { run: attrdUpdater, answeredBy: [ATTRD_OPTIONS, attrdAnswerer] }],
  ['crm_attribute', { run: crmAttribute }],
  ['crm_master', { run: crmMaster }],
  ['cibadmin', { run: cibadmin, answeredBy: [CIBADMIN_OPTIONS, cliWith('xml-file', 'xml-pipe')] }],
  ['corosync-cfgtool', { run: corosyncCfgtool }],
  ['corosync-cmapctl', { run: corosyncCmapctl }],
  ['corosync-quorumtool', { run: corosyncQuorumtool }],
  ['crm_failcount', { run: crmFailcount }],
  ['crm_mon', { run: crmMon }],
  ['crm_node', { run: crmNode, answeredBy: [NODE_OPTIONS, nodeAnswerer] }],
  ['crm_resource', { run: crmResource, answeredBy: [RESOURCE_OPTIONS, resourceAnswerer] }],
  ['crm_rule', { run: crmRule, answeredBy: [RULE_OPTIONS, timeAnswerer] }],
  ['crm_shadow', { run: crmShadow, answeredBy: [SHADOW_OPTIONS, () => 'cli'] }],
  ['crm_standby', { run: crmStandby }],
  ['crm_ticket', { run: crmTicket }],
  ['crmadmin', { run: crmadmin, answeredBy: [CRMADMIN_OPTIONS, adminAnswerer] }],
  ['stonith_admin', { run: stonithAdmin, answeredBy: [STONITH_OPTIONS, stonithAnswerer] }],
  [
    'crm_diff',
    { standalone: crmDiff, answeredBy: [DIFF_OPTIONS, cliWith('original', 'new', 'patch', 'stdin')] },
  ],
  ['crm_error', { standalone: crmError }],
  [
    'crm_verify',
    { standalone: crmVerify, answeredBy: [VERIFY_OPTIONS, cliWith('xml-file', 'xml-pipe', 'save-xml')] },
  ],
  ['iso8601', { standalone: iso8601, answeredBy: [ISO8601_OPTIONS, timeAnswerer] }],
  // Agents check for `pacemakerd` to decide whether they can get their node's name from the cluster.
  ['pacemakerd', { standalone: async () => succeed(VERSION) }],
]);

function cliWith(...options: readonly string[]): Choice {
  return (given) => (options.some((name) => given.has(name)) ? 'cli' : 'any');
}

function timeAnswerer(given: GivenOptions, { environment }: CommandCall): Answerer {
  return environment.TZ !== process.env.TZ || given.get('xml-text') === '-' ? 'cli' : 'any';
}

/** Only the daemon knows dampened values. */
function attrdAnswerer(given: GivenOptions): Answerer {
  const isReading = attrdCommand(given) === 'query' || given.has('pattern') || given.has('wait');
  return isReading && !given.has('claim') ? 'daemon-if-local' : 'any';
}

function adminAnswerer(given: GivenOptions): Answerer {
  return given.has('status') ? 'daemon' : 'any';
}

function nodeAnswerer(given: GivenOptions): Answerer {
  if (lastOf(given, NODE_COMMANDS) !== 'remove') return 'any';
  return { id: 'cluster:remove', argv: [given.get('remove') ?? ''] };
}

function resourceAnswerer(given: GivenOptions, call: CommandCall): Answerer {
  if (AGENT_QUESTIONS.crm_resource.some((name) => given.has(name))) return 'cli';
  const command = resourceCommand(given);
  const id = given.get('resource');
  const isOwn = command === 'restart' || (command === 'why' && !isXmlRequested(call));
  if (isOwn && id !== undefined && !id.startsWith('-')) return { id: `resource:${command}`, argv: [id] };
  return RUN_OPTIONS.some((name) => name === command) ? 'daemon' : 'any';
}

function stonithAnswerer(given: GivenOptions): Answerer {
  if (AGENT_QUESTIONS.stonith_admin.some((name) => given.has(name))) return 'cli';
  // The caller waits, so that interrupting it cancels the fencing.
  if (given.has('delay')) return 'cli';
  return ['list', 'list-targets', 'query', 'validate'].some((name) => given.has(name)) ? 'daemon' : 'any';
}

/** Names of the tools that also work without a running daemon. */
export const STANDALONE: readonly string[] = [...TABLE].flatMap(([name, row]) =>
  'standalone' in row ? [name] : [],
);
/** Names of all emulated Pacemaker and Corosync tools. */
export const PROGRAMS: readonly string[] = [...TABLE.keys()];

/** The process that handles a call, and the options that selected it. */
export interface Route {
  readonly answeredBy: Answerer;
  readonly needsCluster: boolean;
  readonly given: GivenOptions;
}

/** Determines which process handles a call, and whether the call needs a cluster. */
export function routeOf(call: CommandCall): Route {
  const [options, choose] = TABLE.get(call.program)?.answeredBy ?? [];
  let given: GivenOptions = new Map();
  let answeredBy: Answerer = 'any';
  try {
    if (options && choose) {
      given = readOptions(takeOutputFile(call).args, options);
      answeredBy = choose(given, call);
    }
  } catch {
    // If parsing fails, keep `any`: every process can print the help or the usage error.
  }
  return { answeredBy, given, needsCluster: !STANDALONE.includes(call.program) || given.has('live-check') };
}

/**
 * Runs one invocation of a tool. Errors are returned as a result, never thrown.
 * @param cluster may be undefined only for a standalone invocation
 */
export async function runProgram(call: CommandCall, cluster: Cluster | undefined): Promise<ToolResult> {
  if (call.args.some((arg) => arg === '-$' || arg === '--version')) return succeed(VERSION);
  const { answeredBy, given } = routeOf(call);
  // Only the caller's own process may write an output file, so that the caller's permissions apply.
  const isForCaller = answeredBy === 'cli' || takeOutputFile(call).file !== '-';
  const isTooLarge = delaysHeartbeats(call, given, cluster);
  if (cluster && isTooLarge && !isForCaller && !call.readInput) {
    const section = await smallSection(call, given, cluster);
    if (section !== undefined) return { ...succeed(section), isPrivate: true };
  }
  const needsCaller = isForCaller || isTooLarge;
  if (typeof answeredBy === 'object' || (needsCaller && !call.readInput))
    return { ...succeed(''), apart: true };
  const result = await runWithOutputOptions(call, (plain) => dispatch(plain, cluster));
  return result.stdout !== '' && printsParameters(call, given) ? { ...result, isPrivate: true } : result;
}

/** Formatting the CIB of a larger configuration takes more than about 10 ms. */
const MAX_BYTES_IN_DAEMON = 128 * 1024;

/**
 * Returns whether the daemon must leave a call to the caller's own process, because it formats a large CIB (rule 25).
 * DRBD's handler is exempt: it calls once for a lost peer, and all writes wait for it.
 */
function delaysHeartbeats(
  { program, environment }: CommandCall,
  given: GivenOptions,
  cluster?: Cluster,
): boolean {
  const formatsCib =
    ['cibadmin', 'crm_verify'].includes(program) || given.has('query-xml') || given.has('query-xml-raw');
  return (
    formatsCib &&
    !environment.DRBD_RESOURCE &&
    (cluster?.configuration().index.bytes ?? 0) > MAX_BYTES_IN_DAEMON
  );
}

/** Returns whether the output of a call, if it has any, can include the values of parameters. */
function printsParameters({ program }: CommandCall, given: GivenOptions): boolean {
  const options = ['query-xml', 'query-xml-raw', 'get-parameter', 'display', 'diff', 'save-xml'];
  return program === 'cibadmin' || program === 'crm_diff' || options.some((name) => given.has(name));
}

async function dispatch(call: CommandCall, cluster: Cluster | undefined): Promise<ToolResult> {
  const program = TABLE.get(call.program);
  if (!program) throw new CommandFailure(EXIT.error, 'unknown command');
  if ('standalone' in program) return program.standalone(call, cluster);
  if (!cluster) throw new CommandFailure(EXIT.notConnected, 'Could not connect to the cluster');
  return program.run(call, cluster);
}
