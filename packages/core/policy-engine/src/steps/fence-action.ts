import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { newAction } from './new-action.ts';
import { addUnfencingDigests } from './unfencing.ts';

/**
 * Returns whether the cluster can fence a node (any node if undefined). Fencing must be enabled, a device must exist,
 * and the partition must have quorum or contain the node. A guest node is instead fenced through its container's hosts.
 */
export function canFence(
  state: ClusterState,
  node: NodeInstance | undefined,
  guests: readonly NodeInstance[] = [],
): boolean {
  if (node?.isGuest) {
    // A history may claim that containers run inside each other. Such a cycle cannot be fenced.
    if (guests.includes(node)) return false;
    // A guest is fenced by stopping its container, so each of the container's hosts must be online or fenceable.
    for (const host of node.connection?.launcher?.runningOn ?? []) {
      if (!host.online && !canFence(state, host, [...guests, node])) return false;
    }
    return true;
  }
  const { options } = state;
  if (!options.fencingEnabled || !state.haveFenceDevice) return false;
  if (state.quorate || options.noQuorumPolicy === 'ignore') return true;
  if (node === undefined) return false;
  if (node.isRemote && options.fenceRemoteWithoutQuorum) return true;
  return node.online;
}

/** Finds or creates a node's fencing action. It becomes required if `optional` is false and fencing is possible. */
export function createFencing(
  state: ClusterState,
  node: NodeInstance,
  init: { operation?: string; optional: boolean; reason?: string | undefined; priorityDelay: boolean },
  failedResource?: string,
): Action {
  const operation = init.operation ?? state.options.fencingAction;
  const key = `stonith-${node.name}-${operation}`;
  let action = state.clusterActions.get(key)?.[0];
  if (action === undefined) {
    action = newAction(state, { key, task: 'stonith', node, optional: true });
    action.meta.set('on_node', node.name);
    action.meta.set('on_node_uuid', node.id);
    action.meta.set('stonith_action', operation);
    if (state.haveUnfencing)
      addUnfencingDigests(state, action, node, state.options.fencingEnabled && canFence(state, node));
  }
  if (
    state.options.priorityFencingDelayMs > 0 &&
    (init.priorityDelay || action.meta.has('priority-fencing-delay'))
  ) {
    action.meta.set('priority-fencing-delay', String(priorityDelaySeconds(state, node)));
  }
  if (!init.optional && canFence(state, node)) {
    action.flags &= ~ActionFlag.optional;
    state.quietFencing.delete(action);
  }
  if (action.reason === undefined) node.fenceCause ??= failedResource;
  action.reason ??= init.reason;
  return action;
}

/**
 * Returns the `priority-fencing-delay` for a target, in seconds. In an even split the side with the more important
 * resources should fence first, so fencing of the highest-priority nodes is delayed. There is no delay if a majority is
 * online or all nodes have the same priority.
 */
function priorityDelaySeconds(state: ClusterState, node: NodeInstance): number {
  const delay = Math.trunc(state.options.priorityFencingDelayMs / 1000);
  if (delay <= 0 || node.kind === 'remote') return 0;
  let members = 0;
  let online = 0;
  let top = Number.NEGATIVE_INFINITY;
  let lowest = Number.POSITIVE_INFINITY;
  for (const other of state.nodes) {
    if (other.kind === 'remote') continue;
    members++;
    if (other.online && !other.unclean) online++;
    top = Math.max(top, other.priority);
    lowest = Math.min(lowest, other.priority);
  }
  // A partition with a majority of the nodes needs no delay, whatever the other side's priority.
  if (online > members / 2) return 0;
  if (lowest === top) return 0;
  return node.priority < top ? 0 : delay;
}

/** Returns whether a node is online, clean and not shutting down, so that it can be unfenced. */
export function canBeUnfenced(node: NodeInstance): boolean {
  return node.online && !node.unclean && !node.shutdown;
}

/** Schedules the unfencing of a node, if the node is up. */
export function unfenceNode(state: ClusterState, node: NodeInstance, reason: string): void {
  if (!state.haveUnfencing || !canBeUnfenced(node)) return;
  // `canFence` is true for a guest even with fencing disabled, so keep the unfencing optional in that case.
  const optional = !state.options.fencingEnabled;
  createFencing(state, node, { operation: 'on', optional, reason, priorityDelay: false });
}
