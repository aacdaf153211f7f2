import { setTimeout } from 'node:timers/promises';
import { isSettled } from '@holdfast/health';
import { type Configuration, parseDurationMs, type Resource, resourceIdOf } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';
import { editCib } from '../cib/cib-edit.ts';
import { type Cluster, nodeName, sendRequest } from '../cluster.ts';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  errorResult,
  succeed,
  type ToolResult,
} from '../command-call.ts';
import { commitDraft } from '../commit.ts';
import { isXmlRequested } from '../output-options.ts';
import { type GivenOptions, lastOf, type OptionRule, parameterOf, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { RUN_OPTIONS, type RunOption, runResource, validateAgent } from './resource-agent-actions.ts';
import { digests } from './resource-digests.ts';
import {
  clearConstraints,
  moveOrBan,
  moveTargetOf,
  runningInstances,
  withMembers,
} from './resource-moves.ts';
import { type OperationFilter, operationLines, operationsXml } from './resource-operations.ts';
import { changeValues, showValue } from './resource-parameters.ts';
import { reasonLines, reasonsXml } from './resource-reasons.ts';
import { constraintLines, instanceNames, resourceList, resourceXmlText } from './resource-views.ts';
import { queryXml, XML_QUERIES } from './resource-xml.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['resource', 'r'], value: 'text' },
  { names: ['node', 'N', 'H', 'host-uname'], value: 'text' },
  { names: ['locate', 'W'], value: 'none' },
  { names: ['ban', 'B'], value: 'none' },
  { names: ['move', 'M'], value: 'none' },
  { names: ['clear', 'U', 'un-move', 'un-migrate'], value: 'none' },
  { names: ['get-parameter', 'g'], value: 'text' },
  { names: ['set-parameter', 'p'], value: 'text' },
  { names: ['delete-parameter', 'd'], value: 'text' },
  { names: ['parameter-value', 'v'], value: 'text' },
  { names: ['set-name', 's'], value: 'text' },
  { names: ['nvpair', 'i'], value: 'text' },
  { names: ['fail', 'F'], value: 'none' },
  { names: ['cleanup', 'C'], value: 'none' },
  { names: ['refresh', 'R'], value: 'none' },
  { names: ['operation', 'n'], value: 'text' },
  { names: ['interval', 'I'], value: 'text' },
  { names: ['list', 'L'], value: 'none' },
  { names: ['list-raw', 'l'], value: 'none' },
  { names: ['list-operations', 'O'], value: 'none' },
  { names: ['list-all-operations', 'o'], value: 'none' },
  { names: ['query-xml', 'q'], value: 'none' },
  { names: ['query-xml-raw', 'w'], value: 'none' },
  { names: ['constraints', 'a', 'stack', 'A'], value: 'none' },
  { names: ['recursive'], value: 'none' },
  { names: ['delete', 'D'], value: 'none' },
  { names: ['why', 'Y'], value: 'none' },
  { names: ['list-standards'], value: 'none' },
  { names: ['list-ocf-providers'], value: 'none' },
  { names: ['list-ocf-alternatives'], value: 'text' },
  { names: ['list-agents'], value: 'text' },
  { names: ['show-metadata'], value: 'text' },
  { names: ['restart'], value: 'none' },
  { names: ['wait'], value: 'none' },
  { names: ['timeout', 'T'], value: 'text' },
  { names: ['resource-type', 't'], value: 'text' },
  { names: ['lifetime', 'u'], value: 'text' },
  { names: ['expired', 'e'], value: 'none' },
  { names: ['meta', 'm'], value: 'none' },
  { names: ['utilization', 'z'], value: 'none' },
  { names: ['promoted', 'master'], value: 'none' },
  { names: ['quiet', 'Q'], value: 'none' },
  { names: ['force', 'f'], value: 'none' },
  ...RUN_OPTIONS.map((name) => ({ names: [name], value: 'none' }) as const),
  { names: ['digests'], value: 'none' },
  { names: ['class'], value: 'text' },
  { names: ['provider'], value: 'text' },
  { names: ['agent'], value: 'text' },
  { names: ['option'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
];

const COMMANDS = [
  'locate',
  'ban',
  'move',
  'clear',
  'get-parameter',
  'set-parameter',
  'delete-parameter',
  'fail',
  'cleanup',
  'refresh',
  'list',
  'list-raw',
  'list-operations',
  'list-all-operations',
  'query-xml',
  'query-xml-raw',
  'constraints',
  'delete',
  'wait',
  'digests',
  ...RUN_OPTIONS,
  'why',
  'restart',
] as const;

/** Implements `crm_resource`, which queries, moves, bans, configures and cleans up resources. */
export async function crmResource(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const parameters: Record<string, string> = {};
  const note = (name: string, value: string) =>
    name === 'option' && void Object.assign(parameters, parameterOf(value));
  const positionals: string[] = [];
  const given = withQuiet(readOptions(call.args, RULES, note, positionals));
  const command = resourceCommand(given);
  if (command === 'digests') for (const each of positionals) Object.assign(parameters, parameterOf(each));
  else if (positionals.length > 0)
    throw new CommandFailure(EXIT.usage, `Unexpected arguments: ${positionals.join(' ')}`);
  const form = given.get('output-as') ?? 'text';
  const invocation = { given, command, parameters };
  const hasNativeXml = isRun(command) || NATIVE_XML_COMMANDS.includes(command);
  if (form === 'text' || (form === 'xml' && hasNativeXml)) return execute(call, cluster, invocation);
  if (form !== 'xml' || command === 'restart')
    throw new CommandFailure(EXIT.usage, `--${command} does not support output format ${form}: use text`);
  return executeAsXml(call, cluster, invocation);
}

/** Returns the command that the options select. If there are several, the last one counts. */
export function resourceCommand(given: GivenOptions): (typeof COMMANDS)[number] {
  return lastOf(withQuiet(given), COMMANDS) ?? 'list';
}

interface Invocation {
  readonly given: GivenOptions;
  readonly command: (typeof COMMANDS)[number];
  readonly parameters: Readonly<Record<string, string>>;
}

const NATIVE_XML_COMMANDS: readonly string[] = ['digests', 'list-operations', 'list-all-operations', 'why'];

/** Runs a command and converts its result to XML. For a change, the XML holds only the exit status. */
async function executeAsXml(
  call: CommandCall,
  cluster: Cluster,
  invocation: Invocation,
): Promise<ToolResult> {
  const { given, command } = invocation;
  const result = await execute(call, cluster, invocation).catch((error: unknown) => {
    if (error instanceof CommandFailure) return errorResult(call.program, error);
    throw error;
  });
  const id = given.get('resource') ?? '';
  const query = XML_QUERIES.find((each) => each === command);
  const resource = id === '' || result.code !== EXIT.ok ? undefined : find(cluster, id);
  const top = resource && topOf(cluster.configuration().configuration, resource);
  const parameter = given.get('get-parameter') ?? '';
  const children =
    query && result.code === EXIT.ok
      ? await queryXml(cluster, { query, id, resource, top, parameter, textOutput: result.stdout })
      : [];
  const isSuccess = result.stderr === '' || (command === 'locate' && result.code === EXIT.ok);
  const errors = isSuccess ? [] : [result.stderr.trimEnd()];
  return { ...result, stdout: resultXml(call, children, { code: result.code, errors }), stderr: '' };
}

/** Runs a command. The output is text, unless the command produces XML itself. */
async function execute(
  call: CommandCall,
  cluster: Cluster,
  { given, command, parameters }: Invocation,
): Promise<ToolResult> {
  const id = given.get('resource');
  if (command === 'why' && isXmlRequested(call)) {
    const resource = id === undefined ? undefined : find(cluster, id);
    return succeed(
      resultXml(call, await reasonsXml(cluster, { node: filterOf(given, cluster).node, resource })),
    );
  }
  // With a resource id, text `--why` and `--restart` go to `holdfast resource` commands and do not get here.
  if (command === 'why') return succeed(await reasonLines(cluster, filterOf(given, cluster).node));
  if (command === 'restart') throw new CommandFailure(EXIT.usage, 'Must supply a resource id with -r');
  if (['class', 'provider', 'agent'].some((each) => given.has(each)) && !isRun(command))
    throw new CommandFailure(EXIT.usage, '--class, --agent, and --provider can only be used with --validate');
  switch (command) {
    case 'list':
      return succeed(await resourceList(cluster));
    case 'list-raw':
      return succeed((await instanceNames(cluster)).map((name) => `${name}\n`).join(''));
    case 'list-operations':
    case 'list-all-operations': {
      const isAll = command === 'list-all-operations';
      const resource = given.get('resource');
      // An unknown resource has no operations, which is not an error.
      if (resource !== undefined && !isKnown(cluster, resource)) return succeed('');
      const wanted = { ...filterOf(given, cluster), isAll };
      if (!isXmlRequested(call)) return succeed(await operationLines(cluster, wanted));
      return succeed(resultXml(call, await operationsXml(cluster, wanted)));
    }
    case 'wait':
      return waitForIdle(given, cluster);
    case 'cleanup':
    case 'refresh':
      return cleanup(given, cluster, command === 'refresh');
  }
  if (command === 'validate' && given.has('agent'))
    return validateAgent(call, cluster, { given, parameters });
  if (id === undefined && command === 'clear' && given.has('expired')) return clearAll(given, cluster);
  if (id === undefined) throw new CommandFailure(EXIT.usage, 'Must supply a resource id with -r');
  const resource = find(cluster, id);
  if (isRun(command)) return runResource(call, cluster, { given, option: command, id, resource });
  switch (command) {
    case 'fail':
      return declareFailed(call, cluster, { id, resource, node: given.get('node') });
    case 'digests':
      return digests(call, cluster, { given, resource, parameters, node: filterOf(given, cluster).node });
    case 'locate':
      return locate(given, cluster, resource);
    case 'query-xml':
    case 'query-xml-raw':
      return succeed(await resourceXmlText(cluster, resource, command === 'query-xml-raw'));
    case 'constraints': {
      const { configuration } = cluster.configuration();
      return succeed(constraintLines(configuration, topOf(configuration, resource)));
    }
    case 'get-parameter':
      return showValue(given, cluster.configuration().configuration, resource);
    case 'delete':
      return deleteResource(given, cluster, resource);
  }
  const target =
    command === 'ban' || command === 'move'
      ? await moveTargetOf(given, { cluster, resource, command })
      : undefined;
  const text = await commitDraft(cluster, (draft) => {
    if (command === 'clear') return clearConstraints(given, { cluster, draft, resource });
    if (target) return moveOrBan(given, { cluster, draft, resource, ...target });
    return changeValues(given, { draft, resource, isSet: command === 'set-parameter' });
  });
  return succeed(given.has('quiet') ? '' : text);
}

/** Removes the expired move and ban constraints of all resources. */
async function clearAll(given: GivenOptions, cluster: Cluster): Promise<ToolResult> {
  const text = await commitDraft(cluster, (draft) =>
    clearConstraints(given, { cluster, draft, resource: undefined }),
  );
  return succeed(given.has('quiet') ? '' : text);
}

/** Treats `-q` beside another command as `--quiet`, as early versions did and scripts may expect. */
function withQuiet(given: GivenOptions): GivenOptions {
  if (!given.has('query-xml') || !COMMANDS.some((each) => each !== 'query-xml' && given.has(each)))
    return given;
  return new Map([...given, ['quiet', ''] as const].filter(([name]) => name !== 'query-xml'));
}

function isRun(command: string): command is RunOption {
  return (RUN_OPTIONS as readonly string[]).includes(command);
}

/** Default timeout of `--wait`, as in Pacemaker. */
const WAIT_TIMEOUT_MS = 3_600_000;
const POLL_INTERVAL_MS = 250;

async function waitForIdle(given: GivenOptions, cluster: Cluster): Promise<ToolResult> {
  const endMs = performance.now() + (parseDurationMs(given.get('timeout') ?? '') ?? WAIT_TIMEOUT_MS);
  for (;;) {
    if (await hasSettled(cluster)) return succeed('');
    if (performance.now() >= endMs)
      throw new CommandFailure(EXIT.timeout, 'Error performing operation: Timer expired');
    await setTimeout(POLL_INTERVAL_MS);
  }
}

async function hasSettled(cluster: Cluster): Promise<boolean> {
  // Nothing acts on a CIB file.
  if (cluster.fileHeader?.()) return true;
  if (!isSettled(await cluster.status())) return false;
  // This node's copy of the status can predate the last change.
  const atLeader = await cluster.request({ kind: 'status', ofLeader: true });
  return atLeader.ok && isSettled(atLeader.value as StatusReport);
}

/** Finds a resource by its id or the id of one of its clone instances. @throws CommandFailure */
function find(cluster: Cluster, id: string): Resource {
  const plain = resourceIdOf(id);
  const found = allResources(cluster).find((each) => each.id === plain);
  if (found) return found;
  const problem = `Resource '${id}' not found\nError performing operation: No such object`;
  throw new CommandFailure(EXIT.noSuchObject, problem);
}

function isKnown(cluster: Cluster, id: string): boolean {
  return allResources(cluster).some((each) => each.id === resourceIdOf(id));
}

function allResources(cluster: Cluster): Resource[] {
  return cluster.configuration().configuration.resources.flatMap(withMembers);
}

async function locate(given: GivenOptions, cluster: Cluster, resource: Resource): Promise<ToolResult> {
  const { id } = resource;
  const instances = await runningInstances(cluster, resource);
  const isQuiet = given.has('quiet');
  if (instances.length === 0)
    return { code: EXIT.ok, stdout: '', stderr: isQuiet ? '' : `resource ${id} is NOT running\n` };
  const lines = instances.map(({ node, role }) => {
    if (isQuiet) return `${node}\n`;
    return `resource ${id} is running on: ${node}${role === 'Promoted' ? ' Promoted' : ''}\n`;
  });
  return succeed([...new Set(lines)].join(''));
}

/** Returns the top-level resource that contains the given one. Constraints refer to the top-level resource. */
function topOf({ resources }: Configuration, { id }: Resource): Resource {
  return resources.find((each) => withMembers(each).some((own) => own.id === id)) as Resource;
}

/** Deletes a resource. As in Pacemaker, nothing happens if `--resource-type` does not match. */
async function deleteResource(
  given: GivenOptions,
  cluster: Cluster,
  { id, kind }: Resource,
): Promise<ToolResult> {
  const type = given.get('resource-type');
  if (type === undefined)
    throw new CommandFailure(EXIT.noSuchObject, 'You need to specify a resource type with -t');
  if (type !== kind) return succeed('');
  // The members are deleted too. If the resource is referenced, this fails rather than drop a constraint.
  return editCib(cluster, { command: 'delete', given: new Map(), text: `<${kind} id="${id}"/>` });
}

/** Resolves the `--resource` and `--node` options. @throws CommandFailure */
function filterOf(given: GivenOptions, cluster: Cluster): OperationFilter {
  const id = given.get('resource');
  const resource = id === undefined ? undefined : find(cluster, id).id;
  const wanted = given.get('node');
  const node = wanted === undefined ? undefined : nodeName(cluster, wanted);
  if (wanted !== undefined && node === undefined)
    throw new CommandFailure(EXIT.noSuchObject, `Node '${wanted}' not found`);
  return { resource, node };
}

/**
 * Marks a resource as failed regardless of its monitors (`--fail`). Pacemaker requires `--node`, but an agent that
 * omits it, such as `linbit:drbd-attr`, means its own node.
 */
async function declareFailed(
  { environment }: CommandCall,
  cluster: Cluster,
  { id, resource, node: wanted }: { id: string; resource: Resource; node: string | undefined },
): Promise<ToolResult> {
  const named = wanted ?? (environment.OCF_RESOURCE_INSTANCE === undefined ? undefined : cluster.self);
  if (named === undefined) throw new CommandFailure(EXIT.usage, 'Must supply a node name with -N');
  if (resource.kind !== 'primitive')
    throw new CommandFailure(EXIT.software, `We can only process primitive resources, not ${id}`);
  const node = nodeName(cluster, named);
  if (node === undefined) throw new CommandFailure(EXIT.noSuchObject, `Node '${named}' not found`);
  if (!cluster.nodes().some(({ name, online }) => name === node && online))
    throw new CommandFailure(EXIT.notConnected, `Node ${node} is not online`);
  await sendRequest(cluster, { kind: 'fail', resource: id, node, origin: 'agent' });
  return succeed('');
}

/** Clears failures and probes the resources again (`--cleanup` and `--refresh`). */
async function cleanup(given: GivenOptions, cluster: Cluster, refresh: boolean): Promise<ToolResult> {
  const { resource, node } = filterOf(given, cluster);
  const operation = given.get('operation');
  await sendRequest(cluster, {
    kind: 'cleanup',
    ...(resource === undefined ? {} : { resource }),
    ...(node === undefined ? {} : { node }),
    ...(operation === undefined ? {} : { operation }),
    ...(refresh ? { refresh } : {}),
    origin: 'agent',
  });
  const nodes =
    node === undefined ? cluster.nodes().flatMap((each) => (each.online ? [each.name] : [])) : [node];
  return succeed(nodes.map((each) => `Cleaned up ${resource ?? 'all resources'} on ${each}\n`).join(''));
}
