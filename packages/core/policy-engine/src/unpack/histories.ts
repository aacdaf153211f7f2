import { type NodeState, OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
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
import { findHistoryResource, linkOrphansToContainers } from './history-resource.ts';
import { readRemoteState } from './node-status.ts';
import { type FailureState, isBrokenAgent, unpackOperation } from './operation-result.ts';
import { unpackActiveRecurring } from './recurring-history.ts';
import { targetRole } from './resource-options.ts';
import { applyHistoryState } from './resource-state.ts';
import { unpackShutdownLock } from './shutdown-lock.ts';
import { sortOperations } from './sort-operations.ts';
import { limitStopFencing } from './stop-fencing.ts';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Unpacks all operation histories. A remote node's history counts only once its connection is known to be active, and a
 * guest's once its container is, so passes repeat until no further node becomes readable. If fencing is enabled, the
 * histories of the remaining offline nodes are then unpacked too.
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

/** Unpacks every node whose history is readable. Returns true if there was one, as more may then be readable. */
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
    if (status === node.status) node.historiesToCompare = compared;
    linkOrphansToContainers(context);
    read = true;
  }
  return read;
}

function isReadable(context: UnpackContext, node: NodeInstance, evenIfDown: boolean): boolean {
  const { options } = context.state;
  if (evenIfDown) return true;
  if (node.kind === 'remote') {
    // The history is stale unless the connection, and for a guest also the container, is active.
    const connection = node.connection;
    if (connection === undefined) return false;
    if (node.isGuest) return connection.role === Role.started && connection.launcher?.role === Role.started;
    // Shutdown locks must be read even if the remote node is unreachable.
    return connection.role === Role.started || options.shutdownLock;
  }
  // Offline nodes normally wait, so that active instances get the low numbers. With fencing or shutdown locks their
  // histories matter anyway, so all nodes are read in the given order.
  return node.online || node.unattended || options.fencingEnabled || options.shutdownLock;
}

/** Derives whether a remote or guest node is online from the state of its connection. */
function determineRemoteOnline(node: NodeInstance): void {
  const connection = node.connection;
  if (connection === undefined) {
    node.online = false;
    return;
  }
  const container = connection.launcher;
  // A migrating connection is down only briefly, so its node counts as online.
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
    // The cluster node that held the connection is lost, so the guest is lost too, wherever its container runs.
    node.online = false;
    node.remoteRequiresReset = true;
  }
}

/** Unpacks one resource history. Returns true if it need not be compared with the configuration. */
function unpackHistory(context: UnpackContext, node: NodeInstance, history: ResourceHistory): boolean {
  const { state } = context;
  if (history.operations.length === 0 && !state.options.shutdownLock) return true;
  const resource = findHistoryResource(context, node, history);
  if (resource === undefined) return false;
  if (isOutdated(context, resource, node, history)) {
    // Clear the outdated failures too, or they would prevent a start with the corrected parameters.
    if (failCount(state, resource, node, { effective: false }).count > 0)
      clearFailCount(state, resource, node, 'resource parameters have changed');
    return false;
  }
  if (hasFailedWithOtherAgent(context, resource, node, history))
    clearFailCount(state, resource, node, 'the agent has changed');
  if (state.options.shutdownLock) unpackShutdownLock(context, history, resource, node);
  const savedRole = resource.role;
  const isAbsent = isOnlyStoppedProbe(history) && resource.failureTimeoutMs === 0;
  if (isAbsent) {
    resource.degraded = false;
    resource.role = Role.stopped;
    setNextRole(resource, Role.unknown, 'not running');
    applyHistoryState(context, resource, node, 'ignore');
  } else {
    resource.role = Role.unknown;
    const operations = sortOperations(history.operations);
    const reading: FailureState = { lastFailure: undefined, onFail: 'ignore' };
    for (const record of operations) unpackOperation(context, resource, node, record, reading);
    unpackActiveRecurring(context, resource, node, operations);
    // A broken agent prevents any operation, but does not show that the service has failed.
    const isStuck = reading.onFail === 'block' && isBrokenAgent(state, reading.lastFailure);
    if (isStuck && node.online && !node.unclean) leaveAlone(resource);
    const onFail = isStuck ? 'ignore' : limitStopFencing(state, resource, node, reading.onFail);
    if (onFail === 'ignore' && isStray(state, resource, node)) setAsideStray(state, resource, node);
    applyHistoryState(context, resource, node, onFail);
  }
  const wanted = targetRole(resource);
  if (wanted !== undefined && (resource.nextRole === Role.unknown || wanted < resource.nextRole)) {
    setNextRole(resource, wanted, 'target-role');
  }
  if (savedRole > resource.role) resource.role = savedRole;
  // Returning true skips the check for changed parameters. Clone instances can swap histories, so they need it.
  return (
    isAbsent && !resource.removed && !resource.top(true).isCollective && !agentChanged(resource, history)
  );
}

/** Whether the instance whose history has just been read is to be stopped by itself, instead of by `multiple-active`. */
function isStray(state: ClusterState, resource: ResourceInstance, node: NodeInstance): boolean {
  if (resource.role <= Role.stopped || !resource.managed || node.maintenance) return false;
  if (resource.meta.has('multiple-active')) return false;
  return (node.status?.restrictions ?? []).some(
    (each) =>
      each.kind === 'stray' &&
      each.resource === resource.id &&
      !state.nodesByName.get(each.owner)?.maintenance,
  );
}

function setAsideStray(state: ClusterState, resource: ResourceInstance, node: NodeInstance): void {
  state.strays.push({ resource, node });
  resource.role = Role.stopped;
  resource.degraded = false;
  // Its stop is no step of the resource, and must not show as one.
  if (resource.pendingNode !== node) return;
  resource.pendingNode = undefined;
  resource.pendingTask = undefined;
}

function leaveAlone(resource: ResourceInstance): void {
  if (resource.managed) resource.obstacle = 'it cannot be moved until its agent is repaired';
  resource.managed = false;
  resource.hasBrokenAgent = true;
}

/**
 * Returns whether a history holds only a probe that found the resource stopped, as expected. In a large cluster nearly
 * all histories do, so they take a fast path, which is equivalent unless there is a `failure-timeout`.
 */
function isOnlyStoppedProbe({ operations }: ResourceHistory): boolean {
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

/** Returns whether a resource never ran on a node and only failed there with parameters that have since changed. */
function isOutdated(
  { state }: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  { neverRan, triedWith }: ResourceHistory,
): boolean {
  if (!neverRan || triedWith === undefined || resource.removed || needsHostAddress(resource)) return false;
  return parameterDigest(resourceParameters(state, resource, node)) !== triedWith;
}

/** Returns whether a node's failures belong to a previous agent. A failed stop still counts, as that service may run. */
function hasFailedWithOtherAgent(
  { state }: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  history: ResourceHistory,
): boolean {
  if (state.pacemakerCompatible || resource.removed || !agentChanged(resource, history)) return false;
  if (history.operations.some(({ operation, rcCode }) => operation === 'stop' && rcCode !== OCF.ok))
    return false;
  return failCount(state, resource, node, { effective: false }).count > 0;
}
