import { OCF, OP_STATUS, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addRunning } from './resource-state.ts';
import { compareOperations, sameExecutor } from './sort-operations.ts';
import type { OperationHistory, UnpackContext } from './unpack-context.ts';

/*
 * A complete live migration consists of `migrate_to` on the source, `migrate_from` on the target and a stop on the
 * source. It is "partial" without `migrate_from`, and "dangling" without the final stop. The histories of both nodes
 * are consulted, because the newer one decides.
 *
 * This function returns a node's history under the resource's own id. It finds none for an anonymous clone instance,
 * whose records on another node cannot be matched to it. Each node's history is then judged on its own.
 */

function historyOn(
  context: UnpackContext,
  nodeName: string,
  resource: ResourceInstance,
): ResourceHistory | undefined {
  return context.histories.get(nodeName)?.get(resource.id);
}

/** Returns a node's record of an operation with a given peer. As in Pacemaker, several matches count as none. */
function findRecord(
  context: UnpackContext,
  resource: ResourceInstance,
  query: { operation: string; node: string; partner?: string; rc?: number },
): OperationRecord | undefined {
  const { operation, node, partner, rc } = query;
  const found = historyOn(context, node, resource)?.operations.filter((record) => {
    if (record.operation !== operation) return false;
    if (partner === undefined) return true;
    return partner === (operation === 'migrate_to' ? record.migrateTarget : record.migrateSource);
  });
  const [record] = found ?? [];
  if (record === undefined || found?.length !== 1) return undefined;
  return rc === undefined || (record.rcCode === rc && record.opStatus === OP_STATUS.done)
    ? record
    : undefined;
}

function isNewer(a: OperationRecord, b: OperationRecord, sameNode: boolean): boolean {
  if (a === b) return false;
  if (sameNode) {
    // Record ids repeat across nodes, so only the executing node distinguishes two records with the same id.
    return (a.id !== b.id || !sameExecutor(a, b)) && compareOperations(a, b) > 0;
  }
  // A pending operation has no completion time yet, so it counts as the newer one, as within one history.
  if (a.callId < 0 || b.callId < 0) return compareOperations(a, b) > 0;
  const aTime = a.lastRcChange ?? -1;
  const bTime = b.lastRcChange ?? -1;
  // Records from different nodes are comparable only if both have a timestamp.
  return aTime >= 0 && bTime >= 0 && aTime > bTime;
}

const STATE_TASKS = new Set(['start', 'stop', 'migrate_to', 'migrate_from']);

/** Returns whether a start, stop or migration ran on the node after the given operation. */
function stateChangedAfter(
  context: UnpackContext,
  resource: ResourceInstance,
  nodeName: string,
  record: OperationRecord,
  sameNode: boolean,
): boolean {
  const operations = historyOn(context, nodeName, resource)?.operations ?? [];
  return operations.some(
    (other) => other !== record && STATE_TASKS.has(other.operation) && isNewer(other, record, sameNode),
  );
}

/** Returns whether a node has newer state than the migration: a state change, or a monitor that found it stopped. */
function isOutdated(
  context: UnpackContext,
  resource: ResourceInstance,
  nodeName: string,
  reference: { record: OperationRecord; sameNode: boolean },
): boolean {
  const { record, sameNode } = reference;
  if (stateChangedAfter(context, resource, nodeName, record, sameNode)) return true;
  // The monitor and the migration are compared like records of one history, wherever each was executed.
  const monitor = findRecord(context, resource, { operation: 'monitor', node: nodeName, rc: 7 });
  return monitor !== undefined && isNewer(monitor, record, true);
}

/** Returns whether a node has no result for the resource, so that the resource will be probed there. */
function isUnknownOn(context: UnpackContext, resource: ResourceInstance, nodeName: string): boolean {
  const operations = historyOn(context, nodeName, resource)?.operations ?? [];
  return !operations.some((record) => record.rcCode !== OCF.unknown);
}

/** Returns a migration's source and target. Undefined if the record lacks them or names another node. */
function migrationEndpoints(
  { node, record }: OperationHistory,
  own: 'source' | 'target',
): { source: string; target: string } | undefined {
  const { migrateSource: source, migrateTarget: target } = record;
  if (source === undefined || target === undefined) return undefined;
  const names = { source, target };
  return names[own].toLowerCase() === node.name.toLowerCase() ? names : undefined;
}

/** Marks the resource as failed, so that it is recovered by stop and start instead of another migration. */
function abortMigration(resource: ResourceInstance): void {
  resource.failed = true;
  resource.stopByFailure = true;
  resource.allowMigrate = false;
}

export function migrateToSucceeded(context: UnpackContext, history: OperationHistory): void {
  const { resource, node, record } = history;
  const names = migrationEndpoints(history, 'source');
  if (names === undefined) return;
  const { state } = context;
  const sourceNewer = stateChangedAfter(context, resource, names.source, record, true);
  const from = findRecord(context, resource, {
    operation: 'migrate_from',
    node: names.target,
    partner: names.source,
  });
  if (from !== undefined && sourceNewer) return;
  const targetNewer = isOutdated(
    context,
    resource,
    names.target,
    from === undefined ? { record, sameNode: false } : { record: from, sameNode: true },
  );
  if (sourceNewer && targetNewer) return;
  if (from !== undefined && from.rcCode === OCF.ok && from.opStatus === OP_STATUS.done) {
    resource.role = Role.stopped;
    resource.danglingMigrations.unshift(node);
    return;
  }
  resource.role = Role.started;
  const target = state.nodesByName.get(names.target);
  const activeOnTarget = !targetNewer && target?.online === true;
  if (from !== undefined && from.opStatus !== -1) {
    if (activeOnTarget) addRunning(context, resource, target, true);
    else abortMigration(resource);
    return;
  }
  if (target?.online && isUnknownOn(context, resource, names.target)) return;
  if (activeOnTarget) {
    addRunning(context, resource, target, false);
    const source = state.nodesByName.get(names.source);
    if (source?.online) {
      resource.partialMigrationTarget = target;
      resource.partialMigrationSource = source;
    }
  } else if (!sourceNewer) {
    abortMigration(resource);
  }
}

export function migrateToFailed(context: UnpackContext, history: OperationHistory): void {
  const { resource, node, record } = history;
  const names = migrationEndpoints(history, 'source');
  if (names === undefined) return;
  resource.role = Role.started;
  const from = findRecord(context, resource, {
    operation: 'migrate_from',
    node: names.target,
    partner: names.source,
    rc: 0,
  });
  const reference = from === undefined ? { record, sameNode: false } : { record: from, sameNode: true };
  if (
    !isUnknownOn(context, resource, names.target) &&
    !isOutdated(context, resource, names.target, reference)
  ) {
    const target = context.state.nodesByName.get(names.target);
    if (target?.online) addRunning(context, resource, target, false);
  } else if (!stateChangedAfter(context, resource, names.source, record, true)) {
    resource.danglingMigrations.unshift(node);
  }
}

export function migrateFromFailed(context: UnpackContext, history: OperationHistory): void {
  const { resource, record } = history;
  const names = migrationEndpoints(history, 'target');
  if (names === undefined) return;
  resource.role = Role.started;
  const to = findRecord(context, resource, {
    operation: 'migrate_to',
    node: names.source,
    partner: names.target,
    rc: 0,
  });
  const reference = to === undefined ? { record, sameNode: false } : { record: to, sameNode: true };
  if (
    !isUnknownOn(context, resource, names.source) &&
    !isOutdated(context, resource, names.source, reference)
  ) {
    const source = context.state.nodesByName.get(names.source);
    if (source?.online) addRunning(context, resource, source, true);
  }
}
