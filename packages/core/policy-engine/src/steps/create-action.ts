import { type Action, ActionFlag } from '../state/action.ts';
import type { NoQuorumPolicy } from '../state/cluster-options.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { isStartDelayed } from './delayed-start.ts';
import { canFence } from './fence-action.ts';
import { fenceNode } from './fence-node.ts';
import { type ActionSpec, newAction } from './new-action.ts';
import { isRefusedByPin } from './obstacles.ts';

/** Returns the key that identifies an operation: `RSC_TASK_INTERVALMS`. */
export function operationKey(id: string, task: string, intervalMs: number): string {
  return `${id}_${task}_${intervalMs}`;
}

/** Returns the key of a notification: `RSC_TYPE_notify_TASK_0`. */
export function notifyKey(id: string, type: string, task: string): string {
  return `${id}_${type}_notify_${task}_0`;
}

/**
 * Finds or creates the action with this key for a resource and node. `optional: false` makes an existing action
 * required, but `optional: true` never makes it optional again. Each call recomputes whether the action is runnable.
 */
export function createAction(
  state: ClusterState,
  init: ActionSpec & {
    /** Skips the lookup. The caller guarantees that no action with this key is on this node or without a node. */
    isNew?: boolean;
  },
): Action {
  const { resource, key, node, isNew } = init;
  const known = isNew ? undefined : findExisting(state, resource, key, node);
  const action = known ?? newAction(state, init);
  if (resource !== undefined) {
    // Non-recurring operations of unmanaged resources are always optional. Pseudo-actions are harmless and exempt.
    const isOnce = action.intervalMs === 0 && !action.is(ActionFlag.pseudo);
    if (
      (action.node !== undefined && !resource.managed && isOnce) ||
      (!init.optional && isRefusedByPin(action))
    ) {
      action.flags |= ActionFlag.optional;
    } else if (!init.optional) {
      action.flags &= ~ActionFlag.optional;
    }
    updateRunnable(state, action, resource);
  } else if (!init.optional) {
    action.flags &= ~ActionFlag.optional;
  }
  return action;
}

/** Finds or creates a pseudo-action of a resource or of the cluster. */
export function createPseudo(
  state: ClusterState,
  init: {
    resource?: ResourceInstance | undefined;
    key: string;
    task: string;
    optional: boolean;
    runnable: boolean;
  },
): Action {
  const action = createAction(state, init);
  action.flags |= ActionFlag.pseudo;
  if (init.runnable) action.flags |= ActionFlag.runnable;
  return action;
}

/** Finds or creates a cluster-wide pseudo-action by name (`all_stopped`, `load_stopped_n1`). */
export function clusterPseudo(state: ClusterState, name: string): Action {
  const existing = state.clusterActions.get(name)?.[0];
  if (existing) return existing;
  return createPseudo(state, { key: name, task: name, optional: true, runnable: true });
}

function findExisting(
  state: ClusterState,
  resource: ResourceInstance | undefined,
  key: string,
  node: NodeInstance | undefined,
): Action | undefined {
  const list = resource === undefined ? state.clusterActions.get(key) : resource.actionsByKey.get(key);
  if (list === undefined) return undefined;
  for (let i = list.length - 1; i >= 0; i--) {
    const action = list[i] as Action;
    if (node === undefined || action.node === node) return action;
    if (action.node === undefined) {
      action.node = node;
      return action;
    }
  }
  return undefined;
}

/** Sets or clears `runnable` according to the node's state and quorum. */
function updateRunnable(state: ClusterState, action: Action, resource: ResourceInstance): void {
  if (action.flags & ActionFlag.pseudo) return;
  const { node } = action;
  if (node === undefined) {
    action.flags &= ~ActionFlag.runnable;
    return;
  }
  const byLeader = (action.flags & ActionFlag.onLeader) !== 0;
  // A resource running on an unattended node must satisfy its dependents, so its actions stay runnable. They still
  // never enter the graph, because the node is offline.
  const keepsRunning = node.unattended && resource.runningOn.includes(node);
  if (!byLeader && !node.online && !keepsRunning && (!node.isGuest || node.remoteRequiresReset)) {
    action.flags &= ~ActionFlag.runnable;
    // An unattended node left cleanly and is not fenced. A stop there waits for its daemon to return.
    if (resource.managed && action.task === 'stop' && !node.unclean && !node.unattended) {
      fenceNode({ state }, node, 'resource actions are unrunnable', false);
    }
    return;
  }
  if (!byLeader && node.pending) {
    action.flags &= ~ActionFlag.runnable;
    return;
  }
  if (action.task === 'start' && isStartDelayed(resource, node)) {
    action.flags &= ~ActionFlag.runnable;
    action.reason = 'repeated failures';
    return;
  }
  if (action.needs === 'nothing') {
    // Even an action without prerequisites is unrunnable on a guest node whose host cannot be fenced.
    if (node.isGuest && !canFence(state, node)) action.flags &= ~ActionFlag.runnable;
    else {
      // The action is runnable, so any reason recorded earlier is stale.
      action.flags |= ActionFlag.runnable;
      action.reason = undefined;
    }
    return;
  }
  applyQuorumPolicy(state, action, resource);
}

/** Returns a resource's `no-quorum-policy`. `demote` keeps promotable instances unpromoted and stops the rest. */
function effectivePolicy(state: ClusterState, resource: ResourceInstance): NoQuorumPolicy {
  if (state.quorate) return 'ignore';
  const policy = state.options.noQuorumPolicy;
  if (policy !== 'demote') return policy;
  if (resource.role !== Role.promoted && resource.role !== Role.unpromoted) return 'stop';
  if (resource.nextRole > Role.unpromoted) {
    resource.nextRole = Role.unpromoted;
    resource.nextRoleReason = 'no-quorum-policy=demote';
  }
  return 'ignore';
}

function applyQuorumPolicy(state: ClusterState, action: Action, resource: ResourceInstance): void {
  const policy = effectivePolicy(state, resource);
  if (policy === 'stop') {
    action.flags &= ~ActionFlag.runnable;
    action.reason = 'no quorum';
  } else if (policy !== 'freeze') {
    action.flags |= ActionFlag.runnable;
  } else if (!isActive(resource, true) || resource.nextRole > resource.role) {
    // `freeze` blocks new starts and promotions. Other actions of an active resource keep their current flag.
    action.flags &= ~ActionFlag.runnable;
    action.reason = 'quorum freeze';
  }
}

/** Returns whether a resource is active. With `all`, every child must be active; otherwise one suffices. */
function isActive(resource: ResourceInstance, all: boolean): boolean {
  if (resource.isPrimitive) {
    for (const node of resource.runningOn) {
      // A managed resource on an offline node counts as active only while that node is unclean.
      if (!node.online && resource.managed) {
        if (!node.unclean) continue;
        return true;
      }
      return true;
    }
    return false;
  }
  let any = false;
  let every = resource.children.length > 0;
  for (const child of resource.children) {
    if (isActive(child, all)) any = true;
    else every = false;
  }
  return all ? every : any;
}

/** Returns the newest action with a key or task on `node` (any if undefined), else one that has no node. */
export function findAction(
  resource: ResourceInstance,
  by: { key?: string; task?: string },
  node?: NodeInstance,
): Action | undefined {
  const list =
    by.key !== undefined ? resource.actionsByKey.get(by.key) : resource.actionsByTask.get(by.task ?? '');
  if (list === undefined) return undefined;
  let unplaced: Action | undefined;
  for (let i = list.length - 1; i >= 0; i--) {
    const action = list[i] as Action;
    if (node === undefined || action.node === node) return action;
    if (action.node === undefined) unplaced = action;
  }
  return unplaced;
}

/** Returns a resource's newest action with a key on exactly this node, ignoring actions without a node. */
export function findActionOn(
  resource: ResourceInstance,
  key: string,
  node: NodeInstance,
): Action | undefined {
  return resource.actionsByKey.get(key)?.findLast((action) => action.node === node);
}

export function stopAction(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): Action {
  return createAction(state, {
    resource,
    key: resource.key('stop'),
    task: 'stop',
    node,
    optional,
  });
}

export function startAction(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): Action {
  return createAction(state, {
    resource,
    key: resource.key('start'),
    task: 'start',
    node,
    optional,
  });
}

export function promoteAction(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): Action {
  return createAction(state, {
    resource,
    key: resource.key('promote'),
    task: 'promote',
    node,
    optional,
  });
}

export function demoteAction(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): Action {
  return createAction(state, {
    resource,
    key: resource.key('demote'),
    task: 'demote',
    node,
    optional,
  });
}
