import { formatScore, instanceSuffixOf } from '@holdfast/model';
import { type Action, ActionFlag, type NodeInstance, type ResourceInstance } from '../state/index.ts';
import { EXTERNAL_ADDRESS } from '../steps/parameter-digest.ts';
import { ancestry } from './include-input.ts';

/** Returns the parameters of a resource as evaluated for a node. */
export type ParameterReader = (
  resource: ResourceInstance,
  node: NodeInstance | undefined,
) => ReadonlyMap<string, string>;

/** Returns the attributes passed to the agent for an action: the resource's parameters and `CRM_meta_*` values. */
export function actionAttributes(action: Action, parametersOf: ParameterReader): Record<string, string> {
  const { resource, node } = action;
  const shown = node !== undefined && showsNode(action) ? node : undefined;
  const result = { ...commonAttributes(action, parametersOf, shown !== undefined) };
  if (shown !== undefined) {
    result[ON_NODE] = shown.name;
    result[ON_NODE_UUID] = shown.id;
  }
  if (node?.isGuest && resource !== undefined)
    addHost(action, node, (name, value) => {
      result[metaName(name)] = value;
    });
  return result;
}

const ON_NODE = 'CRM_meta_on_node';
const ON_NODE_UUID = 'CRM_meta_on_node_uuid';

interface CachedAttributes {
  readonly hasNode: boolean;
  readonly parameters: ReadonlyMap<string, string>;
  readonly meta: ReadonlyMap<string, string>;
  readonly attributes: Readonly<Record<string, string>>;
}

const attributeCache = new WeakMap<ResourceInstance, CachedAttributes>();

/**
 * Returns the node-independent attributes of an action. The result is cached because all probes of a resource share it,
 * and probes dominate in a large cluster. It has placeholders for the node, because adding keys to a copy is much
 * slower than overwriting them.
 */
function commonAttributes(
  action: Action,
  parametersOf: ParameterReader,
  hasNode: boolean,
): Readonly<Record<string, string>> {
  const { resource, node, notification, readonlyMeta } = action;
  // Pseudo-actions of groups, clones and bundles run no agent, so they carry no parameters.
  const parameters = resource?.isPrimitive ? parametersOf(resource, node) : undefined;
  if (resource === undefined || parameters === undefined || action.hasExtra || notification !== undefined)
    return makeAttributes(action, parameters);
  const last = attributeCache.get(resource);
  if (last?.parameters === parameters && last.meta === readonlyMeta && last.hasNode === hasNode)
    return last.attributes;
  const attributes = makeAttributes(action, parameters);
  if (hasNode) {
    attributes[ON_NODE] = '';
    attributes[ON_NODE_UUID] = '';
  }
  attributeCache.set(resource, { hasNode, parameters, meta: readonlyMeta, attributes });
  return attributes;
}

function makeAttributes(
  action: Action,
  parameters: ReadonlyMap<string, string> | undefined,
): Record<string, string> {
  const { resource } = action;
  const result: Record<string, string> = {};
  for (const [name, value] of parameters ?? []) setOwn(result, name, value);
  const external = resource?.meta.get('external-ip');
  if (external !== undefined) result[EXTERNAL_ADDRESS] = external;
  // Skip `maintenance_nodes`, whose modes are stored in a separate element of the graph action.
  if (action.hasExtra && action.task !== 'maintenance_nodes')
    for (const [name, value] of action.extra) setOwn(result, name, value);
  const meta = (name: string, value: string): void => {
    result[metaName(name)] = value;
  };
  for (const [name, value] of action.readonlyMeta) meta(name, value);
  for (const [name, value] of action.notification ?? []) meta(name, value);
  for (const each of ancestry(resource)) addResourceMeta(each, action, meta);
  return result;
}

/** Sets an own property, even for a parameter named `__proto__`. */
function setOwn(record: Record<string, string>, name: string, value: string): void {
  if (name !== '__proto__') record[name] = value;
  else Object.defineProperty(record, name, { value, writable: true, enumerable: true, configurable: true });
}

const metaNames = new Map<string, string>();
const MAX_META_NAMES = 1000;

/** Converts `start-delay` to `CRM_meta_start_delay`. Names recur in every action, so they are cached. */
function metaName(name: string): string {
  const known = metaNames.get(name);
  if (known !== undefined) return known;
  const result = `CRM_meta_${name.replaceAll('-', '_')}`;
  if (metaNames.size < MAX_META_NAMES) metaNames.set(name, result);
  return result;
}

/** Returns whether the graph names an action's node. Pseudo-actions have none, except guest fencing. */
export function showsNode(action: Action): boolean {
  return (action.flags & ActionFlag.pseudo) === 0 || action.task === 'stonith';
}

type MetaSetter = (name: string, value: string) => void;

function addResourceMeta(resource: ResourceInstance, action: Action, meta: MetaSetter): void {
  if (resource.clone !== undefined) addCloneMeta(resource, meta);
  if (!resource.isPrimitive || resource !== action.resource) return;
  const instance = instanceSuffixOf(resource.id);
  if (instance !== undefined && isInstance(resource)) meta('clone', instance);
  const remote = resource.meta.get('remote-node');
  if (remote !== undefined) meta('remote_node', remote);
  const launcher = ancestry(resource).find((each) => each.launcher !== undefined)?.launcher;
  if (launcher !== undefined) meta('container', launcher.id);
}

function isInstance(resource: ResourceInstance): boolean {
  return ancestry(resource.parent).some((each) => each.isCollective);
}

function addCloneMeta(resource: ResourceInstance, meta: MetaSetter): void {
  const { clone } = resource;
  if (clone === undefined) return;
  meta('globally_unique', String(resource.unique));
  meta('notify', String(resource.notify));
  meta('clone_max', formatScore(clone.max));
  meta('clone_node_max', formatScore(clone.nodeMax));
  if (!resource.promotable) return;
  for (const prefix of ['promoted', 'master']) {
    meta(`${prefix}_max`, formatScore(clone.promotedMax));
    meta(`${prefix}_node_max`, formatScore(clone.promotedNodeMax));
  }
}

const DOWN_TASKS = new Set(['stop', 'stopped', 'demote', 'demoted']);
const UP_TASKS = new Set(['start', 'running', 'monitor', 'promote', 'promoted']);

/**
 * Adds the host to an action in a guest node: the container's current host for a stop or demote, and its assigned host
 * for a start, promote or monitor. Other actions, such as a cancel, get none.
 */
function addHost(action: Action, node: NodeInstance, meta: MetaSetter): void {
  const launcher = node.connection?.launcher;
  if (launcher === undefined) return;
  const task = action.task === 'notify' ? (action.readonlyMeta.get('notify_operation') ?? '') : action.task;
  let host: NodeInstance | undefined;
  if (DOWN_TASKS.has(task)) host = launcher.runningOn[0];
  else if (UP_TASKS.has(task)) host = launcher.assignedTo;
  if (host === undefined) return;
  const target = action.resource?.meta.get('container-attribute-target');
  if (target !== undefined) meta('container_attribute_target', target);
  meta('physical_host', host.name);
}
