import { DC_VERSION, pendingAttribute } from '@holdfast/model';
import { Pattern } from '@holdfast/text';
import { type Cluster, nodeName, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import {
  type AttributeLocation,
  markAsRecord,
  OPTION_SECTIONS,
  type OptionSection,
  pairAt,
  pairsAt,
  writeAt,
} from './attribute-location.ts';

const RULES: readonly OptionRule[] = [
  { names: ['name', 'n', 'attr-name'], value: 'text' },
  { names: ['pattern', 'P'], value: 'text' },
  { names: ['id', 'i', 'attr-id'], value: 'text' },
  { names: ['promotion', 'p'], value: 'maybe' },
  { names: ['set-name', 's'], value: 'text' },
  { names: ['delete', 'D', 'delete-attr'], value: 'none' },
  { names: ['query', 'G', 'get-value'], value: 'none' },
  { names: ['update', 'v', 'attr-value'], value: 'text' },
  { names: ['default', 'd'], value: 'text' },
  { names: ['lifetime', 'l'], value: 'text' },
  { names: ['node', 'N', 'U', 'uname', 'node-uname'], value: 'text' },
  { names: ['type', 't'], value: 'text' },
  { names: ['utilization', 'z'], value: 'none' },
  { names: ['quiet', 'q', 'Q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
  { names: ['output-as'], value: 'text' },
];

/** Where an attribute is stored: in the configuration, or in a node's transient status. */
type Scope = AttributeLocation | { readonly section: 'status'; readonly node: string };

const NOT_FOUND = 'Error performing operation: No such device or address';

/** Implements `crm_attribute` for node attributes, promotion scores and cluster options. */
export async function crmAttribute(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const promotion = given.has('promotion') ? promotionScoreName(given, call) : undefined;
  const scope = scopeOf(given, cluster, promotion !== undefined);
  const command = lastOf(given, ['update', 'delete', 'query']) ?? 'query';
  const named = promotion ?? given.get('name');
  // An nvpair given by id can be updated without its name.
  const isById = command === 'update' && named === undefined && given.has('id') && scope.section !== 'status';
  const name = isById ? pairAt(cluster, scope, undefined)?.name : named;
  if (command === 'query') return query(given, { call, cluster, scope, name });
  if (name === undefined && given.has('pattern') && scope.section === 'status') {
    const names = transientNames(cluster, scope.node).filter(selection(given));
    for (const each of names)
      await setTransient(cluster, scope.node, each, command === 'delete' ? null : given);
    return succeed('');
  }
  if (name === undefined)
    throw new CommandFailure(EXIT.usage, 'Error: must specify attribute name or pattern to update or delete');
  const value = command === 'delete' ? null : (given.get('update') ?? '');
  if (scope.section === 'status') {
    await setTransient(cluster, scope.node, name, command === 'delete' ? null : given);
    return succeed('');
  }
  const id = value === null ? (pairAt(cluster, scope, name)?.id ?? '') : '';
  if (value !== null || id !== '') {
    await markAsRecord(call, cluster, scope, name);
    await writeAt(cluster, scope, name, value);
  }
  const kind = scope.section === 'crm_config' ? 'crm_config option' : `${scope.section} attribute`;
  const set = given.has('set-name') ? ` set=${given.get('set-name')}` : '';
  return succeed(id === '' || given.has('quiet') ? '' : `Deleted ${kind}: id=${id}${set} name=${name}\n`);
}

function transientNames(cluster: Cluster, node: string): string[] {
  return Object.keys(cluster.attributesOf(node)).filter((name) => !name.startsWith(pendingAttribute('')));
}

/** Sets a transient attribute to the `--update` value in `given`, or removes it if `given` is null. */
async function setTransient(
  cluster: Cluster,
  node: string,
  name: string,
  given: GivenOptions | null,
): Promise<void> {
  const value = given && (given.get('update') ?? '');
  await sendRequest(cluster, { kind: 'attribute', node, name, value, lifetime: 'reboot', origin: 'agent' });
}

/** Returns the name of the attribute that holds a resource's promotion score. */
function promotionScoreName(given: GivenOptions, { environment }: CommandCall): string {
  const resource = given.get('promotion') || environment.OCF_RESOURCE_INSTANCE;
  if (resource) return `master-${resource}`;
  const problem = '-p/--promotion must be called from an OCF resource agent or with a resource ID specified';
  throw new CommandFailure(EXIT.usage, problem);
}

function scopeOf(given: GivenOptions, cluster: Cluster, isPromotion: boolean): Scope {
  const wanted = given.get('node');
  const lifetime = given.get('lifetime') ?? (isPromotion ? 'reboot' : undefined);
  const named = given.get('type');
  const type = lifetime === undefined ? named && (sectionOf(named) || named) : sectionOf(lifetime);
  const section = type ?? (wanted === undefined && !given.has('utilization') ? 'crm_config' : 'nodes');
  const ids = { set: given.get('set-name'), pair: given.get('id') };
  if (section in OPTION_SECTIONS) return { section: section as OptionSection, ids };
  if (section === 'tickets')
    throw new CommandFailure(EXIT.noSuchObject, 'Use crm_ticket --set-attr to set ticket attributes');
  if (section !== 'nodes' && section !== 'status')
    throw new CommandFailure(EXIT.protocol, 'Error performing operation: No message of desired type');
  const node = wanted === undefined ? cluster.self : nodeName(cluster, wanted);
  if (node === undefined)
    throw new CommandFailure(EXIT.noSuchObject, `Could not map name=${wanted} to a UUID`);
  return section === 'status'
    ? { section, node }
    : { section, node, ids, utilization: given.has('utilization') };
}

function sectionOf(lifetime: string): string {
  if (lifetime === 'reboot' || lifetime === 'status') return 'status';
  return lifetime === 'forever' || lifetime === 'nodes' ? 'nodes' : '';
}

function query(
  given: GivenOptions,
  {
    call,
    cluster,
    scope,
    name,
  }: { call: CommandCall; cluster: Cluster; scope: Scope; name: string | undefined },
): ToolResult {
  const find = (each: string | undefined) => foundAt(cluster, scope, each);
  const all = scope.section === 'status' ? transientNames(cluster, scope.node).flatMap(find) : undefined;
  const isOne = name !== undefined || given.has('id');
  const known = isOne
    ? find(name)
    : (all ?? pairsAt(cluster, scope as AttributeLocation)).filter((each) => selection(given)(each.name));
  const fallback = given.get('default');
  const found =
    known.length > 0 || fallback === undefined || name === undefined ? known : [{ name, value: fallback }];
  if (found.length === 0) throw new CommandFailure(EXIT.noSuchObject, NOT_FOUND);
  if (given.get('output-as') === 'xml') {
    const elements = found.map(({ name: each, value }) => {
      return { name: 'attribute', attributes: { name: each, value, scope: scope.section }, children: [] };
    });
    return succeed(resultXml(call, elements));
  }
  const id = given.get('id');
  const place = `scope=${scope.section} ${id === undefined ? '' : `id=${id}`}`;
  const lines = found.map((each) =>
    given.has('quiet') ? each.value : `${place} name=${each.name} value=${each.value}`,
  );
  return succeed(`${lines.join('\n')}\n`);
}

/** Looks up an attribute in a scope. Returns a list of zero or one elements. */
function foundAt(
  cluster: Cluster,
  scope: Scope,
  name: string | undefined,
): { name: string; value: string }[] {
  if (scope.section === 'status') {
    const value = cluster.attributesOf(scope.node)[name ?? ''];
    return name === undefined || value === undefined ? [] : [{ name, value }];
  }
  const pair = pairAt(cluster, scope, name);
  if (pair) return [pair];
  const value = scope.section === 'crm_config' ? impliedOption(cluster, name) : undefined;
  return name === undefined || value === undefined ? [] : [{ name, value }];
}

/** Returns the value of an option that Pacemaker would have written into the CIB of a running cluster. */
function impliedOption(cluster: Cluster, name: string | undefined): string | undefined {
  if (name === 'cluster-name') return cluster.name;
  return name === 'dc-version' && !cluster.fileHeader?.() ? DC_VERSION : undefined;
}

function selection(given: GivenOptions): (name: string) => boolean {
  const pattern = Pattern.parse(given.get('pattern') ?? '');
  return (name) => !(pattern instanceof Pattern) || pattern.test(name);
}
