import {
  nextAttributeValue,
  parseDurationMs,
  pendingAttribute,
  privateAttribute,
  TRANSIENT_UTILIZATION,
} from '@holdfast/model';
import { Pattern } from '@holdfast/text';
import { type Cluster, nodeName, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { LeaderWait, timeoutMsOf } from '../leader-wait.ts';
import { claim } from '../programs/attrd-claim.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { type AttributeUpdate, awaitReplication, newestValue } from './attribute-wait.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['name', 'n'], value: 'text' },
  { names: ['pattern', 'P'], value: 'text' },
  { names: ['update', 'U', 'v'], value: 'text' },
  { names: ['update-both', 'B'], value: 'text' },
  { names: ['update-delay', 'Y'], value: 'none' },
  { names: ['query', 'Q'], value: 'none' },
  { names: ['delete', 'D'], value: 'none' },
  { names: ['refresh', 'R'], value: 'none' },
  { names: ['delay', 'd'], value: 'text' },
  { names: ['set', 's', 'S', 'section'], value: 'text' },
  { names: ['node', 'N'], value: 'text' },
  { names: ['all', 'A'], value: 'none' },
  { names: ['lifetime', 'l'], value: 'text' },
  { names: ['private', 'p'], value: 'none' },
  { names: ['utilization', 'z'], value: 'none' },
  { names: ['wait', 'W'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['claim'], value: 'none' },
  { names: ['quiet', 'q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** What precedes an attribute's name in its storage key. */
const KEY_PREFIX = new RegExp(`^(?:${privateAttribute('')}|${TRANSIENT_UTILIZATION})`);

/** Implements `attrd_updater`, which reads and writes transient node attributes, with dampening. */
export async function attrdUpdater(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const command = attrdCommand(given);
  // `--refresh` is a no-op, because every update is already being propagated.
  if (command === 'refresh') return succeed('');
  const name = given.get('name');
  const until = given.get('wait') ?? 'no';
  if (!['no', 'local', 'cluster'].includes(until))
    throw new CommandFailure(EXIT.usage, "--wait= must be one of 'no', 'local', 'cluster'");
  if (given.has('pattern') && (name !== undefined || command === 'query'))
    throw new CommandFailure(
      EXIT.usage,
      '--pattern can only be used with delete or update, and without --name',
    );
  if (name === undefined && !given.has('pattern'))
    throw new CommandFailure(EXIT.usage, 'Command requires --name argument');
  if (name !== undefined && given.has('claim'))
    return claim(call, cluster, { command, name, value: given.get('update') ?? '' });
  const wanted = given.get('node');
  if (name !== undefined && command === 'query') {
    // An agent's query defaults to its own node. For other callers Pacemaker lists all nodes.
    const queried = given.has('all') ? undefined : (wanted ?? call.environment.OCF_RESKEY_CRM_meta_on_node);
    return query(given.get('output-as') === 'xml' ? call : undefined, cluster, name, queried);
  }
  const delay = given.get('delay');
  if (delay === undefined && (command === 'update-both' || command === 'update-delay')) {
    const letter = command === 'update-both' ? 'B' : 'Y';
    return succeed(`Warning: '${letter}' command given without required --delay\n`);
  }
  const node = wanted === undefined ? cluster.self : (nodeName(cluster, wanted) ?? wanted);
  // An update for an unknown or removed node is ignored, because Pacemaker accepts any node name.
  if (!cluster.isFiltered?.() && !cluster.nodes().some((each) => each.name === node)) return succeed('');
  const keys =
    name === undefined ? keysMatching(cluster, given.get('pattern') ?? '') : [keyOf(cluster, name, given)];
  const dampenMs = delay === undefined ? undefined : parseDurationMs(delay);
  const dampening = dampenMs === undefined ? {} : { dampenMs };
  const updates: AttributeUpdate[] = [];
  for (const key of keys) {
    const before = newestValue(cluster.attributesOf(node), key);
    const value =
      command === 'delete'
        ? null
        : command === 'update-delay'
          ? (before ?? null)
          : (given.get(command) ?? '');
    const attribute = { node, name: key, value, lifetime: 'reboot', ...dampening } as const;
    await sendRequest(cluster, { kind: 'attribute', ...attribute, origin: 'agent' });
    updates.push({
      node,
      key,
      before,
      after: value === null ? undefined : nextAttributeValue(value, before),
    });
  }
  // A node sets its own attributes before it responds.
  if (until === 'no' || (until === 'local' && node === cluster.self)) return succeed('');
  const wait = new LeaderWait(cluster, timeoutMsOf(given));
  for (const update of updates) await awaitReplication(cluster, wait, update);
  return succeed('');
}

/** Returns what a call of `attrd_updater` does. If several commands are given, the last one counts. */
export function attrdCommand(given: GivenOptions) {
  return lastOf(given, ['update', 'update-both', 'update-delay', 'delete', 'refresh', 'query']) ?? 'query';
}

/** Returns the attribute's storage key. An existing attribute keeps its kind, whatever the options say. */
function keyOf(cluster: Cluster, name: string, given: GivenOptions): string {
  const [own, utilization] = [privateAttribute(name), `${TRANSIENT_UTILIZATION}${name}`];
  const all = cluster.nodes().map((node) => cluster.attributesOf(node.name));
  const existing = [own, name, utilization].find((key) =>
    all.some((each) => newestValue(each, key) !== undefined),
  );
  return existing ?? (given.has('private') ? own : given.has('utilization') ? utilization : name);
}

/** Returns the storage keys of the attributes of any node whose names match a regular expression. */
function keysMatching(cluster: Cluster, text: string): string[] {
  const pattern = Pattern.parse(text);
  if (!(pattern instanceof Pattern))
    throw new CommandFailure(EXIT.invalidParameter, `Invalid --pattern: ${pattern.problem}`);
  const stored = cluster.nodes().flatMap(({ name }) => Object.keys(cluster.attributesOf(name)));
  const keys = new Set(stored.map((key) => key.replace(pendingAttribute(''), '')));
  return [...keys].filter((key) => pattern.test(key.replace(KEY_PREFIX, '')));
}

/** Prints the attribute of one node, or of all nodes that have it. @param call set for XML output */
function query(
  call: CommandCall | undefined,
  cluster: Cluster,
  name: string,
  wanted: string | undefined,
): ToolResult {
  const key = keyOf(cluster, name, new Map());
  const names = cluster.nodes().map((each) => each.name);
  const holders = names.filter((each) => newestValue(cluster.attributesOf(each), key) !== undefined);
  if (holders.length === 0) {
    throw new CommandFailure(
      EXIT.configuration,
      `Could not query value of ${name}: attribute does not exist`,
    );
  }
  const shown = wanted === undefined ? holders : [nodeName(cluster, wanted) ?? wanted];
  const found = shown.map((host) => ({
    name,
    host,
    value: newestValue(cluster.attributesOf(host), key) ?? '',
  }));
  if (call)
    return succeed(
      resultXml(
        call,
        found.map((attributes) => ({ name: 'attribute', attributes, children: [] })),
      ),
    );
  return succeed(found.map((each) => `name="${name}" host="${each.host}" value="${each.value}"\n`).join(''));
}
