import { type NodeState, OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { agentChanged } from '../steps/agent-changed.ts';
import { clearFailCount } from '../steps/clear-fail-count.ts';
import { stopAction } from '../steps/create-action.ts';
import { needsHostAddress, resourceParameters } from '../steps/digests.ts';
import { expectedRc } from '../steps/expected-rc.ts';
import { failCount } from '../steps/fail-counts.ts';
import { parameterDigest } from '../steps/parameter-digest.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { findHistoryResource, tieRemovedToContainers } from './history-resource.ts';
import { readRemoteState } from './node-status.ts';
import { type Reading, unpackOperation } from './operation-result.ts';
import { rememberRecurring } from './recurring-history.ts';
import { targetRole } from './resource-options.ts';
import { applyHistoryState } from './resource-state.ts';
import { unpackShutdownLock } from './shutdown-lock.ts';
import { sortOperations } from './sort-operations.ts';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Reads all operation histories. A remote node's history counts only once its connection is known to be up,
 * and a guest's once its container is, so nodes are taken in rounds until nothing new becomes readable; then
 * nodes that are down are read too if fencing can deal with what is found there.
 */
export function unpackHistories(context: UnpackContext): void {
  const { state } = context;
  const statuses = state.input.status.nodes;
  const maxRounds = statuses.length + 1;
  for (let round = 0; round < maxRounds; round++) {
    if (!readRound(context, statuses, false)) break;
  }
  if (state.options.fencingEnabled) readRound(context, statuses, true);
  for (const container of context.stopNeeded) {
    for (const node of container.runningOn) {
      stopAction(state, container, node, false);
      break;
    }
  }
  for (const node of state.nodes) {
    if (node.kind !== 'remote') continue;
    if (node.shutdown && node.connection !== undefined) {
      setNextRole(node.connection, Role.stopped, 'remote shutdown');
    }
    if (!node.unpacked) determineRemoteOnline(node);
  }
}

/** Reads every node that can be read now; true if one was, so that others may have become readable. */
function readRound(context: UnpackContext, statuses: readonly NodeState[], evenIfDown: boolean): boolean {
  const { state } = context;
  let read = false;
  for (const status of statuses) {
    const node = state.nodesById.get(status.id) ?? state.nodesByName.get(status.name);
    if (node === undefined || node.unpacked) continue;
    if (!isReadable(context, node, evenIfDown)) continue;
    if (node.kind === 'remote') {
      determineRemoteOnline(node);
      readRemoteState(context, node, status);
    }
    node.unpacked = true;
    const compared = status.resources.filter((history) => !unpackHistory(context, node, history));
    if (status === node.status) node.compared = compared;
    tieRemovedToContainers(context);
    read = true;
  }
  return read;
}

function isReadable(context: UnpackContext, node: NodeInstance, evenIfDown: boolean): boolean {
  const { options } = context.state;
  if (evenIfDown) return true;
  if (node.kind === 'remote') {
    // Without a running connection, and for guests a running container, there is nothing true to read.
    const connection = node.connection;
    if (connection === undefined) return false;
    if (node.isGuest) return connection.role === Role.started && connection.launcher?.role === Role.started;
    // What was shut down stays locked to its node, whether that can be reached or not.
    return connection.role === Role.started || options.shutdownLock;
  }
  // Online nodes first, so that what is active gets the low instance numbers; where what was left on a lost node
  // matters anyway, in the order given.
  return node.online || node.unattended || options.fencingEnabled || options.shutdownLock;
}

/** Being online, for a remote or guest node, means that its connection is. */
function determineRemoteOnline(node: NodeInstance): void {
  const connection = node.connection;
  if (connection === undefined) {
    node.online = false;
    return;
  }
  const container = connection.launcher;
  // A connection that is about to move is down in between only for a moment.
  if (connection.partialMigrationTarget !== undefined && connection.partialMigrationSource !== undefined) {
    node.online = true;
  }
  if (connection.role === Role.started && connection.nextRole === Role.stopped) node.shutdown = true;
  node.online = connection.role === Role.started;
  if (connection.role === Role.started && connection.nextRole === Role.stopped) node.shutdown = true;
  if (container?.failed) {
    node.online = false;
    node.remoteRequiresReset = true;
  } else if (connection.failed) {
    node.online = false;
  } else if (
    connection.role === Role.stopped ||
    (container !== undefined && container.role === Role.stopped)
  ) {
    node.online = false;
    node.remoteRequiresReset = false;
  } else if (
    container !== undefined &&
    container.role >= Role.started &&
    connection.runningOn.length === 1 &&
    connection.runningOn[0]?.unclean &&
    !connection.runningOn[0]?.online
  ) {
    // The member that the connection was on is lost, and the guest with it, wherever its container may be.
    node.online = false;
    node.remoteRequiresReset = true;
  }
}

/** Reads one history; true if there is nothing in it that could differ from what is configured. */
function unpackHistory(context: UnpackContext, node: NodeInstance, history: ResourceHistory): boolean {
  const { state } = context;
  if (history.operations.length === 0 && !state.options.shutdownLock) return true;
  const resource = findHistoryResource(context, node, history);
  if (resource === undefined) return false;
  if (isOutdated(context, resource, node, history)) {
    // Nor do its failures: they would keep it from being started with what has been put right.
    if (failCount(state, resource, node, { effective: false }).count > 0)
      clearFailCount(state, resource, node, 'resource parameters have changed');
    return false;
  }
  if (state.options.shutdownLock) unpackShutdownLock(context, history, resource, node);
  const savedRole = resource.role;
  const isAbsent = isAbsence(history) && resource.failureTimeoutMs === 0;
  if (isAbsent) {
    resource.degraded = false;
    resource.role = Role.stopped;
    setNextRole(resource, Role.unknown, 'not running');
    applyHistoryState(context, resource, node, 'ignore');
  } else {
    resource.role = Role.unknown;
    const operations = sortOperations(history.operations);
    const reading: Reading = { lastFailure: undefined, onFail: 'ignore' };
    for (const record of operations) unpackOperation(context, resource, node, record, reading);
    rememberRecurring(context, resource, node, operations);
    applyHistoryState(context, resource, node, reading.onFail);
  }
  const wanted = targetRole(resource);
  if (wanted !== undefined && (resource.nextRole === Role.unknown || wanted < resource.nextRole)) {
    setNextRole(resource, wanted, 'target-role');
  }
  if (savedRole > resource.role) resource.role = savedRole;
  // Instances may share a history, or have another's.
  return (
    isAbsent && !resource.removed && !resource.top(true).isCollective && !agentChanged(resource, history)
  );
}

/**
 * True if all that is recorded is a probe that found the resource stopped, as expected. Of a large cluster nearly every
 * history says so, one for each resource on each node; reading it in full comes to the same, but for a failure timeout.
 */
function isAbsence({ operations }: ResourceHistory): boolean {
  const record = operations[0];
  return (
    operations.length === 1 &&
    record !== undefined &&
    record.rcCode === OCF.notRunning &&
    record.operation === 'monitor' &&
    record.intervalMs === 0 &&
    record.opStatus === OP_STATUS.done &&
    expectedRc(record) === OCF.notRunning &&
    !record.id.endsWith('_last_failure_0')
  );
}

/**
 * True if a resource failed with other parameters than those of now, and never ran there. That says nothing of what is
 * configured: it is probed as if nothing were known.
 */
function isOutdated(
  { state }: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  { neverRan, triedWith }: ResourceHistory,
): boolean {
  if (!neverRan || triedWith === undefined || resource.removed || needsHostAddress(resource)) return false;
  return parameterDigest(resourceParameters(state, resource, node)) !== triedWith;
}
