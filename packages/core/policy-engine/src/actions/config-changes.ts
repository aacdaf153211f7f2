import type { NodeState, OperationRecord, ResourceHistory } from '@holdfast/model';
import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { agentChanged } from '../steps/agent-changed.ts';
import { clearOutdatedFailCount } from '../steps/clear-fail-count.ts';
import { createAction, operationKey, stopAction } from '../steps/create-action.ts';
import { compareDigests, needsHostAddress } from '../steps/digests.ts';
import { failCount } from '../steps/fail-counts.ts';
import { canBeUnfenced, unfenceNode } from '../steps/fence-action.ts';
import { isAvailable } from '../steps/node-available.ts';
import { findOperation } from '../steps/operation-meta.ts';
import { activeRange } from '../unpack/recurring-history.ts';
import { sortOperations } from '../unpack/sort-operations.ts';
import { scheduleCleanup } from './cleanup.ts';
import { cancelAction } from './recurring.ts';
import { scheduleReload } from './reload.ts';

const COMPARED_TASKS = new Set(['monitor', 'start', 'promote', 'migrate_from']);

/**
 * Compares the operation histories with the current configuration. Changed parameters cause a restart or reload, a
 * changed agent causes a restart, orphaned recurring operations are cancelled, and the histories of orphaned resources
 * are deleted.
 */
export function handleConfigurationChanges(state: ClusterState): void {
  const byHistoryId = indexByHistoryId(state);
  for (const node of state.nodes) {
    const { status } = node;
    if (status === undefined) continue;
    // Unavailable nodes are skipped, except that monitors must still be cancelled on nodes in maintenance.
    if (!isAvailable(node) && !node.maintenance) continue;
    for (const history of historiesToCompare(node, status)) {
      if (history.operations.length === 0) continue;
      for (const resource of byHistoryId.get(history.id) ?? []) {
        handleHistory(state, resource, node, history);
      }
    }
  }
}

/**
 * Returns the histories on a node that may differ from the configuration. A resource that is active on the node is
 * always included, because it may have live-migrated there after a probe found it stopped.
 */
function historiesToCompare(node: NodeInstance, status: NodeState): readonly ResourceHistory[] {
  const { historiesToCompare: compared, running } = node;
  if (compared === undefined) return status.resources;
  const listed = new Set(compared.map(({ id }) => id));
  const isListed = (resource: ResourceInstance): boolean =>
    resource.top(true).isCollective || listed.has(resource.id);
  return running.every(isListed) ? compared : status.resources;
}

function indexByHistoryId(state: ClusterState): Map<string, ResourceInstance[]> {
  const index = new Map<string, ResourceInstance[]>();
  for (const resource of state.allResources) {
    if (!resource.isPrimitive) continue;
    // An anonymous instance that has no history must not be matched with the history of another instance.
    const names = new Set([resource.id, isNamedByHistory(resource) ? resource.historyId : resource.id]);
    for (const name of names) {
      const list = index.get(name);
      if (list === undefined) index.set(name, [resource]);
      else list.push(resource);
    }
  }
  return index;
}

function isNamedByHistory(resource: ResourceInstance): boolean {
  const top = resource.top();
  return resource.historyKnown || !top.isClone || top.unique;
}

function handleHistory(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  history: ResourceHistory,
): void {
  if (resource.removed) {
    // An orphaned instance of an anonymous clone shares its history with the other instances, so keep it.
    const top = resource.top();
    const anonymous = top.isClone && !top.unique;
    if (!anonymous && resource.managed) scheduleCleanup(state, resource, node, false);
    return;
  }
  const running = resource.runningOn.includes(node);
  const changed = agentChanged(resource, history);
  // Unfence even if the device was only probed here, because the node was unfenced with the old agent.
  if (changed) unfenceForDevice(state, resource, node, 'Device definition changed');
  if (!running) {
    if (changed) scheduleCleanup(state, resource, node, false);
    return;
  }
  if (changed) {
    stopAction(state, resource, node, false);
    scheduleCleanup(state, resource, node, false);
    resource.startPending = true;
  }
  const operations = sortOperations(history.operations);
  const { startIndex, stopIndex } = activeRange(operations);
  if (startIndex < stopIndex) return;
  const active = operations.slice(Math.max(0, startIndex));
  skipRunningRecurring(state, active);
  const privateCounts = history.copy?.privateCounts === true;
  for (const record of active) handleRecord(state, resource, node, record, privateCounts);
  if (history.copy && !privateCounts && active.some((each) => hasOldSecret(state, resource, node, each)))
    state.warnings.push(
      `${resource.id} on ${node.name} still uses the old value of a private parameter; ` +
        `to apply the new one, run: holdfast resource restart ${resource.configured.id}`,
    );
}

/** Returns whether an instance was started with parameters that differ from the current ones only in private ones. */
function hasOldSecret(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
): boolean {
  if (record.intervalMs > 0 || record.opSecureDigest === undefined) return false;
  const matches = (privateCounts: boolean) =>
    compareDigests(state, resource, node, record, { privateCounts }) === 'match';
  return matches(false) && !matches(true);
}

/**
 * Avoids rescheduling a recurring operation whose failure has expired, if the history also has an earlier result of it
 * since the start. That result shows that the operation is still running.
 */
function skipRunningRecurring({ expiredRecurring }: ClusterState, active: readonly OperationRecord[]): void {
  if (expiredRecurring.size === 0) return;
  const seen = new Set<string>();
  for (const record of active) {
    if (seen.has(record.operationKey)) expiredRecurring.delete(record);
    seen.add(record.operationKey);
  }
}

/** Returns whether a demote's digest is compared. Nodes before version 0.4 do not record one. */
function isComparedDemotion({ pacemakerCompatible }: ClusterState, record: OperationRecord): boolean {
  // Pacemaker ignores a parameter change after a demotion; Holdfast restarts the instance.
  return !pacemakerCompatible && record.operation === 'demote' && record.opDigest !== undefined;
}

function handleRecord(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
  privateCounts: boolean,
): void {
  const { operation: task, intervalMs } = record;
  if (intervalMs > 0 && (resource.maintenance || node.maintenance)) {
    scheduleCancel(state, resource, node, record);
    return;
  }
  if (intervalMs === 0 && !COMPARED_TASKS.has(task) && !isComparedDemotion(state, record)) return;
  if (needsHostAddress(resource)) {
    state.deferredChecks.push({ resource, node, record });
    return;
  }
  checkDefinition(state, resource, node, record, privateCounts);
}

/** Runs the digest comparisons that were deferred until resources had been assigned to nodes. */
export function handleDeferredChanges(state: ClusterState): void {
  for (const { resource, node, record } of state.deferredChecks) {
    checkDefinition(state, resource, node, record);
  }
  for (const { resource, node, record } of state.deferredFailures) {
    const verdict = compareDigests(state, resource, node, record, { privateCounts: true });
    if (verdict === 'restart' || verdict === 'changed')
      clearOutdatedFailCount(state, resource, node, 'resource parameters have changed');
  }
}

function checkDefinition(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
  privateCounts = false,
): void {
  if (definitionChanged(state, resource, node, record, privateCounts)) {
    if (failCount(state, resource, node, { effective: true }).count !== 0) {
      clearOutdatedFailCount(state, resource, node, 'action definition changed');
    }
  }
}

function scheduleCancel(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
): void {
  const cancel = cancelAction(state, resource, {
    task: record.operation,
    intervalMs: record.intervalMs,
    node,
  });
  cancel.meta.set('call_id', String(record.callId));
  addOrdering(state, { resource, key: resource.key('stop') }, { action: cancel }, OrderFlag.ordered);
}

/** Returns whether an operation's definition has changed, and schedules the resulting actions. */
function definitionChanged(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
  privateCounts: boolean,
): boolean {
  const { operation: task, intervalMs } = record;
  if (intervalMs > 0 && findOperation(resource, task, intervalMs, false) === undefined) {
    if (state.options.cancelRemovedActions) scheduleCancel(state, resource, node, record);
    return true;
  }
  const hasExpiredFailure = state.expiredRecurring.has(record);
  const verdict = hasExpiredFailure
    ? 'changed'
    : compareDigests(state, resource, node, record, { privateCounts });
  switch (verdict) {
    case 'match':
      return false;
    case 'unknown':
    case 'restart':
      if (intervalMs > 0) reschedule(state, resource, node, record);
      else forceRestart(state, resource, record);
      if (intervalMs === 0) unfenceForDevice(state, resource, node, 'Device parameters changed');
      return true;
    case 'changed':
      if (intervalMs > 0) reschedule(state, resource, node, record);
      else {
        unfenceForDevice(state, resource, node, 'Device parameters changed (reload)');
        resource.appliedDigest = record.opDigest;
        scheduleReload(state, resource, node);
      }
      return true;
  }
}

/** Unfences a node again after the definition of a fence device has changed. */
function unfenceForDevice(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  reason: string,
): void {
  if (!resource.fenceDevice) return;
  // If the device's node cannot be unfenced, Pacemaker unfences all other nodes in every transition.
  const nodes = canBeUnfenced(node) || !state.pacemakerCompatible ? [node] : state.nodes;
  for (const each of nodes) unfenceNode(state, each, reason);
}

/** Schedules a recurring operation to run again if the resource stays on the node. */
function reschedule(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
): void {
  const { operation: task, intervalMs } = record;
  unfenceForDevice(state, resource, node, 'Device parameters changed (reschedule)');
  const key = operationKey(resource.id, task, intervalMs);
  // Pacemaker reruns a monitor whose failure has expired even on a node where the resource is stopping.
  if (state.expiredRecurring.has(record) && state.pacemakerCompatible) {
    const [known] = resource.actionsByKey.get(key) ?? [];
    createAction(state, { resource, key, task, node: known?.node ?? node, optional: false, intervalMs });
    return;
  }
  const action = createAction(state, { resource, key, task, node, optional: true, intervalMs });
  action.flags |= ActionFlag.reschedule;
}

function forceRestart(state: ClusterState, resource: ResourceInstance, record: OperationRecord): void {
  // Monitors, promotions and migrations use the parameters of the start, so the start must be repeated.
  const task = record.operation === 'start' ? record.operation : 'start';
  const key = resource.key(task);
  const action = createAction(state, { resource, key, task, optional: false });
  action.reason = 'resource definition change';
  resource.needsRestart = true;
}
