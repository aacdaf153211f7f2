import { currentNode } from '../assign/current-node.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { fenceNode } from '../steps/fence-node.ts';
import { isShutdownRequested } from '../steps/node-available.ts';

/*
 * Orders actions on remote and guest nodes relative to their connection: resources start after it and stop before it.
 * If the connection cannot be recovered, only fencing can stop the resources on that node.
 */
export function orderRemoteActions(state: ClusterState): void {
  if (!state.haveRemoteNodes) return;
  // Iterate over a copy, because the loop may add actions. The added actions are never on remote nodes.
  const actions = [...state.actions].reverse();
  for (const action of actions) {
    const { resource, node } = action;
    if (resource === undefined) continue;
    if (resource.isRemoteConnection && action.task === 'clear_failcount') {
      orderAround(state, { action }, { resource, task: 'start' }, OrderFlag.ordered);
      continue;
    }
    const connection = node?.kind === 'remote' ? node.connection : undefined;
    if (connection === undefined) continue;
    if (action.is(ActionFlag.pseudo)) {
      // If a live migration proves impossible, its pseudo start becomes a real start. Unlike Pacemaker, Holdfast makes
      // that start wait for the connection to the node.
      if (action.task === 'start' && !state.pacemakerCompatible)
        afterStart(state, connection, action, OrderFlag.ifThenExecuted);
      continue;
    }
    if (action.task === 'start') stopElsewhereAfterConnection(state, connection, action);
    if (connection.launcher !== undefined) orderInGuest(state, connection, connection.launcher, action);
    else orderOnRemote(state, connection, action);
  }
}

interface Operation {
  readonly resource: ResourceInstance;
  readonly task: string;
}

function orderAround(
  state: ClusterState,
  first: { action: Action } | Operation,
  second: { action: Action } | Operation,
  flags: number,
): void {
  addOrdering(state, side(first), side(second), flags);
}

function side(
  one: { action: Action } | Operation,
): { action: Action } | { resource: ResourceInstance; key: string } {
  if ('action' in one) return one;
  return { resource: one.resource, key: one.resource.key(one.task) };
}

function afterStart(state: ClusterState, resource: ResourceInstance, action: Action, extra: number): void {
  orderAround(state, { resource, task: 'start' }, { action }, OrderFlag.unrunnableFirstBlocks | extra);
}

function beforeStop(state: ClusterState, action: Action, resource: ResourceInstance, extra: number): void {
  orderAround(state, { action }, { resource, task: 'stop' }, OrderFlag.thenImpliesFirst | extra);
}

/** Keeps a resource that moves to a remote node running on its old node until the connection is up. */
function stopElsewhereAfterConnection(
  state: ClusterState,
  connection: ResourceInstance,
  start: Action,
): void {
  for (const stop of start.resource?.actionsByTask.get('stop') ?? []) {
    if (stop.node === start.node) continue;
    orderAround(state, { resource: connection, task: 'start' }, { action: stop }, OrderFlag.ordered);
  }
}

type ConnectionState = 'alive' | 'resting' | 'unknown' | 'stopped' | 'failed';

function connectionState(node: NodeInstance): ConnectionState {
  const connection = node.connection as ResourceInstance;
  const host = currentNode(connection);
  if (connection.nextRole === Role.stopped || connection.assignedTo === undefined) {
    if (host?.unclean) return 'failed';
    if (!connection.failed) return 'stopped';
    const waits = connection.remoteReconnectMs !== 0 && node.remoteWasFenced && !isShutdownRequested(node);
    return connection.nextRole === Role.stopped && waits ? 'unknown' : 'failed';
  }
  if (host === undefined) return 'unknown';
  if (host.unclean || !host.online) return 'resting';
  const migrating =
    connection.runningOn.length > 1 &&
    connection.partialMigrationSource !== undefined &&
    connection.partialMigrationTarget !== undefined;
  return migrating ? 'resting' : 'alive';
}

/** Returns whether a live migration step uses the existing connection, and so must finish before that stops. */
function usesExistingConnection({ pacemakerCompatible }: ClusterState, { task }: Action): boolean {
  // Pacemaker assumes that the target node is already connected; Holdfast waits for the connection.
  return task === 'migrate_to' || (task === 'migrate_from' && pacemakerCompatible);
}

function orderOnRemote(state: ClusterState, connection: ResourceInstance, action: Action): void {
  const node = action.node as NodeInstance;
  const connectionStatus = connectionState(node);
  if (usesExistingConnection(state, action)) {
    if (connectionStatus === 'alive' || connectionStatus === 'stopped')
      beforeStop(state, action, connection, 0);
    else afterStart(state, connection, action, 0);
    return;
  }
  switch (action.task) {
    case 'start':
    case 'promote':
      // A failed connection is recovered together with the resources that need it.
      afterStart(state, connection, action, connectionStatus === 'failed' ? OrderFlag.firstImpliesThen : 0);
      return;
    case 'stop':
      if (connectionStatus === 'alive') beforeStop(state, action, connection, 0);
      else if (connectionStatus === 'failed') {
        fenceNode({ state }, node, 'resources are active but connection is unrecoverable', false);
      } else if (connection.nextRole === Role.stopped) beforeStop(state, action, connection, 0);
      else afterStart(state, connection, action, 0);
      return;
    case 'demote':
      if (connectionStatus === 'resting' || connectionStatus === 'unknown')
        afterStart(state, connection, action, 0);
      return;
  }
  if (action.intervalMs > 0) {
    afterStart(state, connection, action, OrderFlag.firstImpliesThen);
    return;
  }
  if (action.task === 'monitor' && connectionStatus === 'failed') {
    fenceNode({ state }, node, 'resources are in unknown state and connection is unrecoverable', false);
  }
  if (currentNode(connection) !== undefined && connectionStatus === 'stopped') {
    beforeStop(state, action, connection, OrderFlag.unrunnableFirstBlocks);
  } else afterStart(state, connection, action, 0);
}

/**
 * Orders an action in a guest before the connection's stop. The ordering does not prevent a live migration out of the
 * guest, and also applies to the stop that completes such a migration.
 */
function beforeGuestDisconnect(state: ClusterState, action: Action, connection: ResourceInstance): void {
  const flags = OrderFlag.ordered | OrderFlag.guestAllowed;
  orderAround(state, { action }, { resource: connection, task: 'stop' }, flags);
}

function orderInGuest(
  state: ClusterState,
  connection: ResourceInstance,
  container: ResourceInstance,
  action: Action,
): void {
  if (container.failed) fenceNode({ state }, action.node as NodeInstance, 'container failed', false);
  // No ordering is needed if the container has failed, because recovering it stops everything inside.
  if (usesExistingConnection(state, action) || action.task === 'stop' || action.task === 'demote') {
    if (!container.failed) beforeGuestDisconnect(state, action, connection);
    return;
  }
  switch (action.task) {
    case 'start':
    case 'promote':
      afterStart(state, container, action, OrderFlag.firstImpliesThen);
      afterStart(state, connection, action, 0);
      return;
    case 'cancel':
      // Cancelling a monitor does not need the connection.
      return;
  }
  if (action.intervalMs === 0) afterStart(state, connection, action, 0);
  else if (TASKS_AFTER_CONNECTION.has(action.task))
    afterStart(state, connection, action, OrderFlag.firstImpliesThen);
}

/** Recurring operations in a guest that wait for the connection. Others wait for their resource's start. */
const TASKS_AFTER_CONNECTION: ReadonlySet<string> = new Set(['monitor', 'notify']);
