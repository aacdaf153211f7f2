import { INFINITY_SCORE, isTrue, parseDurationMs, scoreOr } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { MultipleActive, ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role } from '../state/role.ts';
import { adjustScore } from '../steps/locations.ts';
import { readParameters } from '../steps/read-parameters.ts';
import { bundleNodeNames } from './nodes.ts';
import type { UnpackContext } from './unpack-context.ts';

/** Derives a resource's scheduling options from its meta attributes. */
export function readResourceOptions(context: UnpackContext, resource: ResourceInstance): void {
  const { state } = context;
  const meta = (name: string): string | undefined => resource.meta.get(name);
  resource.isRemoteConnection =
    resource.isPrimitive &&
    resource.standard === 'ocf' &&
    resource.provider === 'pacemaker' &&
    resource.agent === 'remote';
  // Remote connections live-migrate by default, but guest connections only with `remote-allow-migrate`.
  resource.allowMigrate = isTrue(
    meta('allow-migrate') ?? String(resource.isRemoteConnection && meta('container') === undefined),
  );
  // If `is-managed` is set to anything but a true value, the resource is unmanaged.
  const isManaged = meta('is-managed');
  if (isManaged !== undefined) resource.managed = isTrue(isManaged);
  if (isTrue(meta('maintenance')) || state.options.maintenanceMode) {
    resource.managed = false;
    resource.maintenance = true;
  }
  const top = resource.top();
  if (top.isClone) {
    resource.unique = top.unique;
    resource.promotable = top.promotable;
  } else if (!top.isBundle) {
    resource.unique = true;
  }
  resource.interleave = resource.isCollective && isTrue(meta('interleave'));
  resource.notify = isTrue(meta('notify'));
  resource.critical = isTrue(meta('critical') ?? 'true');
  resource.multipleActive = multipleActive(meta('multiple-active'));
  // Clone instances default to a stickiness of 1 to avoid needless shuffling. The clone itself does not.
  const isInstance = top.isClone && top !== resource;
  resource.stickiness = scoreOr(meta('resource-stickiness') ?? (isInstance ? '1' : undefined), 0);
  resource.migrationThreshold = migrationThreshold(meta('migration-threshold'));
  resource.priority = scoreOr(meta('priority'), 0);
  resource.failureTimeoutMs = parseDurationMs(meta('failure-timeout') ?? '0') ?? 0;
  resource.remoteReconnectMs = resource.isRemoteConnection ? reconnectMs(context, resource) : 0;
  // A connection's `reconnect_interval` also serves as its failure timeout.
  if (resource.remoteReconnectMs > 0) resource.failureTimeoutMs = resource.remoteReconnectMs;
  if (resource.standard === 'stonith') {
    state.haveFenceDevice = true;
    resource.fenceDevice = true;
  }
  resource.needs = readNeeds(context, resource, meta('requires'));
  readTargetRole(resource);
  // In an opt-in cluster a guest connection is allowed on all nodes, so that it can follow its container.
  if (!state.options.symmetric) {
    if (resource.isRemoteConnection && meta('container') !== undefined) allowAllNodes(context, resource);
    return;
  }
  // In an opt-out cluster all nodes known so far are allowed, except bundle replicas.
  for (const node of state.nodes) {
    if (node.late) continue;
    if (!node.bundleNode) adjustScore(resource, node, 0, 'symmetric default');
    else if (countsAsOrdinaryNode(context, resource, node)) {
      // Resources unpacked before a bundle are banned from its replicas, but the bundle's own parts are not.
      const banned = !isPartOf(context, resource.parent, node);
      resource.allowed.set(node.index, banned ? -INFINITY_SCORE : 0, 'inside of a bundle');
    }
  }
}

function allowAllNodes({ state }: UnpackContext, resource: ResourceInstance): void {
  for (const node of state.nodes) {
    const known = !node.bundleNode || node.replicaUnpacked || node.configured !== undefined;
    if (known) adjustScore(resource, node, 0, 'beside its container');
  }
}

/** Returns whether a replica still counts as an ordinary node: it is configured as a node and not yet unpacked. */
function countsAsOrdinaryNode(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
): boolean {
  if (node.configured === undefined || node.replicaUnpacked) return false;
  return !isPartOf(context, resource, node);
}

function isPartOf(context: UnpackContext, bundle: ResourceInstance | undefined, node: NodeInstance): boolean {
  const configured = bundle?.configured;
  return configured?.kind === 'bundle' && bundleNodeNames(context, configured).includes(node.name);
}

function reconnectMs({ state }: UnpackContext, resource: ResourceInstance): number {
  const interval = readParameters(state.context, resource, undefined).get('reconnect_interval');
  return parseDurationMs(interval ?? '0') ?? 0;
}

function multipleActive(text: string | undefined): MultipleActive {
  switch (text) {
    case 'stop_only':
    case 'block':
    case 'stop_unexpected':
      return text;
    default:
      return 'stop_start';
  }
}

function migrationThreshold(text: string | undefined): number {
  if (text === undefined) return INFINITY_SCORE;
  const value = scoreOr(text, INFINITY_SCORE);
  return value < 0 ? INFINITY_SCORE : value;
}

/** Returns the prerequisite for starting a resource: `requires`, or a default by kind and cluster options. */
function readNeeds(
  context: UnpackContext,
  resource: ResourceInstance,
  text: string | undefined,
): ResourceInstance['needs'] {
  const { options, haveUnfencing } = context.state;
  let value = text?.toLowerCase();
  if (value === 'unfencing' && resource.fenceDevice) value = 'quorum';
  // Pacemaker keeps `requires=fencing` when fencing is disabled; Holdfast reads it as `quorum`.
  const dependsOnFencing =
    value === 'unfencing' || (value === 'fencing' && !context.state.pacemakerCompatible);
  if (dependsOnFencing && !options.fencingEnabled) value = 'quorum';
  switch (value) {
    case 'nothing':
    case 'quorum':
    case 'fencing':
    case 'unfencing':
      return value;
  }
  if (resource.fenceDevice || resource.isRemoteConnection) return 'quorum';
  if (haveUnfencing && resource.isPrimitive) return options.fencingEnabled ? 'unfencing' : 'quorum';
  if (options.fencingEnabled) return 'fencing';
  return options.noQuorumPolicy === 'ignore' ? 'nothing' : 'quorum';
}

/** Returns a resource's `target-role`, or undefined if it imposes no restriction. */
export function targetRole(resource: ResourceInstance): Role | undefined {
  const text = resource.meta.get('target-role');
  if (text === undefined || text === 'Started' || text.toLowerCase() === 'default') return undefined;
  const role = parseRole(text);
  if (role === Role.unknown || role === Role.started) return undefined;
  if (role > Role.started) {
    if (resource.top().promotable || resource.promotable) {
      // `Promoted` is no restriction, because a promotable clone promotes instances by default.
      return role === Role.promoted ? undefined : role;
    }
    return undefined;
  }
  return role;
}

function readTargetRole(resource: ResourceInstance): void {
  const role = targetRole(resource);
  if (role !== undefined) {
    resource.nextRole = role;
    resource.nextRoleReason = 'target-role';
  }
}
