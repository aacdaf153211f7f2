import { INFINITY_SCORE } from '@holdfast/model';
import { ActionFlag, type OnFail } from '../state/action.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { demoteAction, stopAction } from '../steps/create-action.ts';
import { fenceNode } from '../steps/fence-node.ts';
import { adjustScore } from '../steps/locations.ts';
import { effectiveBaseScore } from '../steps/node-available.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import type { UnpackContext } from './unpack-context.ts';

/** Applies the outcome of a resource's history on a node: whether it is active there, and any recovery. */
export function applyHistoryState(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  requestedOnFail: OnFail,
): void {
  const knownActive = resource.role > Role.stopped;
  if (resource.role !== Role.unknown) {
    for (let r: ResourceInstance | undefined = resource; r !== undefined; r = r.parent) {
      r.knownOn.add(node.index);
      if (r.unique) break;
    }
  }
  if (knownActive && !node.online && !node.maintenance && !node.unattended && resource.managed) {
    fenceBecauseActive(context, resource, node);
  }
  // A node that will be fenced needs no other recovery.
  const onFail = node.unclean ? 'ignore' : requestedOnFail;
  applyOnFail(context, resource, node, onFail, knownActive);
  if (resource.failed && resource.isRemoteConnection) {
    const { nodesByName, options } = context.state;
    const remote = nodesByName.get(resource.id);
    // Treat an orphaned connection's node like an unclean one: it is not fenced, but its state is as uncertain.
    const isUncertain =
      remote?.unclean || (resource.removed && options.startupFencing && options.fencingEnabled);
    if (remote && isUncertain) remote.unseen = false;
  }
  if (resource.role > Role.stopped) {
    addRunning(context, resource, node, requestedOnFail !== 'ignore');
    if (onFail === 'demote' || onFail === 'block') resource.failed = true;
    else if (onFail !== 'ignore') {
      resource.failed = true;
      resource.stopByFailure = true;
    }
  } else {
    resetNumberedHistoryId(resource);
    // The resource ended up stopped here, so stops scheduled while unpacking its history become optional.
    const stops = resource.actions.length === 0 ? undefined : resource.actionsByTask.get('stop');
    for (const stop of stops ?? []) if (stop.node === node) stop.flags |= ActionFlag.optional;
  }
  if (
    resource.role === Role.stopped &&
    resource.partialMigrationSource === node &&
    resource.partialMigrationTarget !== undefined &&
    resource.runningOn.length > 0
  ) {
    // A resource that is stopped on the source of a partial migration is still active on the target.
    resource.role = Role.started;
  }
}

/** Drops a stopped instance's numbered history id, found only in old histories, so the next start ignores it. */
function resetNumberedHistoryId(resource: ResourceInstance): void {
  if (!resource.historyKnown || !resource.historyId.includes(':')) return;
  resource.historyKnown = false;
  resource.historyId = resource.unique ? resource.id : resource.configured.id;
}

function fenceBecauseActive(context: UnpackContext, resource: ResourceInstance, node: NodeInstance): void {
  let reason = `${resource.id} is thought to be active there`;
  if (node.isGuest) {
    resource.failed = true;
    resource.stopByFailure = true;
  } else if (!context.state.options.fencingEnabled) {
    return;
  } else if (node.isRemote && node.connection !== undefined && !node.connection.failed) {
    // The node is fenced only if the connection cannot be re-established from another node.
    node.unseen = true;
    reason =
      `${resource.id} is active there ` +
      '(fencing will be revoked if remote connection can be re-established elsewhere)';
  }
  fenceNode(context, node, reason, false);
}

function applyOnFail(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  onFail: OnFail,
  knownActive: boolean,
): void {
  const { state } = context;
  switch (onFail) {
    case 'ignore':
      return;
    case 'demote':
      resource.failed = true;
      demoteAction(state, resource, node, false);
      return;
    case 'fence':
      fenceNode(context, node, `${resource.id} failed there`, false, resource.id);
      if (node.status?.hasFailedFencing && !node.unclean)
        applyOnFail(context, resource, node, 'block', knownActive);
      return;
    case 'standby':
      node.standby = true;
      node.standbyOnFail = true;
      return;
    case 'block':
      resource.managed = false;
      resource.blocked = true;
      return;
    case 'ban':
      adjustScore(resource, node, -INFINITY_SCORE, 'failed with on-fail=migrate');
      return;
    case 'stop':
      setNextRole(resource, Role.stopped, 'on-fail=stop');
      return;
    case 'restart':
      if (knownActive) {
        resource.failed = true;
        resource.stopByFailure = true;
        stopAction(state, resource, node, false);
      }
      return;
    case 'restart-container':
      restartContainer(context, resource, node, knownActive);
      return;
    case 'reset-remote':
      resetRemote(context, resource, node);
  }
}

function restartContainer(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  knownActive: boolean,
): void {
  resource.failed = true;
  resource.stopByFailure = true;
  const container = resource.launcher;
  if (container !== undefined && resource.top(true).isBundle) {
    // The stop is deferred, because the container's node may not be known yet.
    context.stopNeeded.unshift(container);
  } else if (container !== undefined) {
    stopAction(context.state, container, node, false);
  } else if (knownActive) {
    stopAction(context.state, resource, node, false);
  }
}

function resetRemote(context: UnpackContext, resource: ResourceInstance, node: NodeInstance): void {
  const { state } = context;
  resource.failed = true;
  resource.stopByFailure = true;
  if (state.options.fencingEnabled && resource.isRemoteConnection) {
    const remote = state.nodesByName.get(resource.id);
    if (remote?.isRemote && !remote.remoteWasFenced) {
      fenceNode(context, remote, 'remote connection is unrecoverable', false);
    }
  }
  if (resource.role > Role.stopped) stopAction(state, resource, node, false);
  // The connection stays stopped until `reconnect_interval` clears the failure.
  if (resource.remoteReconnectMs !== 0) setNextRole(resource, Role.stopped, 'remote reset');
}

/** Records that a resource is active on a node, and updates the node and the resource's ancestors. */
export function addRunning(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  failed: boolean,
): void {
  if (resource.runningOn.includes(node)) return;
  resource.runningOn.push(node);
  if (resource.isPrimitive) {
    node.running.push(resource);
    addNodePriority(resource, node, failed);
    if (node.maintenance || node.unattended) {
      resource.managed = false;
      resource.maintenance = true;
    }
  }
  if (!resource.managed) {
    // An unmanaged resource is pinned to the node. Its ancestors are active there too, but are not pinned.
    const { allowed } = resource;
    // In an opt-in cluster this also allows the node, unless the node is down.
    if (!allowed.has(node.index)) allowed.set(node.index, effectiveBaseScore(node), 'node-score');
    adjustScore(resource, node, INFINITY_SCORE, 'not managed');
    // Ancestors list the node once per unmanaged member; the duplicates matter because instances with more entries are
    // assigned later. A member on an offline node does not make its ancestors active.
    if (!node.online && !node.unattended) return;
    for (let outer = resource.parent; outer !== undefined; outer = outer.parent) outer.runningOn.push(node);
    return;
  }
  if (resource.isPrimitive && isMultiplyActive(context, resource)) applyMultipleActive(resource);
  if (resource.parent !== undefined) addRunning(context, resource.parent, node, false);
}

function addNodePriority(resource: ResourceInstance, node: NodeInstance, failed: boolean): void {
  if (resource.priority === 0 || failed) return;
  const priority = resource.role === Role.promoted ? resource.priority + 1 : resource.priority;
  node.priority += priority;
  for (const host of node.connection?.launcher?.runningOn ?? []) host.priority += priority;
}

/** Returns whether a resource is active on several nodes. Lost nodes count only if it requires fencing. */
function isMultiplyActive({ state }: UnpackContext, resource: ResourceInstance): boolean {
  const { needs, runningOn } = resource;
  // Pacemaker applies `multiple-active` to a half-finished live migration; Holdfast completes the migration.
  if (runningOn.length < 2 || (!state.pacemakerCompatible && isMidMigration(resource))) return false;
  if (needs === 'fencing' || needs === 'unfencing') return true;
  return runningOn.filter(({ online, unclean }) => online && !unclean).length > 1;
}

function isMidMigration(resource: ResourceInstance): boolean {
  const { partialMigrationSource: source, partialMigrationTarget: target, runningOn } = resource;
  return (
    source !== undefined &&
    target !== undefined &&
    runningOn.length === 2 &&
    runningOn.includes(source) &&
    runningOn.includes(target)
  );
}

function applyMultipleActive(resource: ResourceInstance): void {
  switch (resource.multipleActive) {
    case 'stop_only':
      resource.allowed.banAll('multiple-active=stop_only');
      return;
    case 'block':
      resource.managed = false;
      resource.blocked = true;
      blockSiblings(resource);
      return;
    case 'stop_unexpected':
      resource.stopUnexpected = true;
  }
}

/** Blocks all children of a group or bundle that has `multiple-active=block`. */
function blockSiblings(resource: ResourceInstance): void {
  const parent = resource.parent;
  if (parent === undefined || parent.multipleActive !== 'block') return;
  if (!parent.isGroup && !parent.isBundle) return;
  for (const sibling of parent.children) {
    sibling.managed = false;
    sibling.blocked = true;
  }
}
