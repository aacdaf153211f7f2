import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { addOrdering, orderActions } from '../steps/add-ordering.ts';
import { createAction, findAction } from '../steps/create-action.ts';
import { canFence, createFencing } from '../steps/fence-action.ts';
import { notifyAfterFencing } from './notifications.ts';

/**
 * Schedules fencing of unclean nodes and shutdown of nodes that requested it. The leader goes last, to avoid a leader
 * change during the transition. Without `concurrent-fencing`, nodes are fenced one at a time.
 */
export function scheduleFencingAndShutdowns(state: ClusterState): void {
  const haveManaged = state.resources.some(isManagedSomewhere);
  const fencings: Action[] = [];
  const shutdowns: Action[] = [];
  let leaderDown: Action | undefined;
  for (const node of state.nodes) {
    if (node.isGuest) {
      if (node.remoteRequiresReset && haveManaged && canFence(state, node)) fenceGuest(state, node);
      continue;
    }
    if (haveManaged && node.unclean && canFence(state, node)) {
      const fencing = createFencing(state, node, {
        optional: false,
        reason: 'node is unclean',
        priorityDelay: false,
      });
      // What a lost node owns is known, and stays there. No other resource needs to wait.
      if (!node.lost) orderAroundFencing(state, fencing);
      if (node.status?.absence?.cause === 'fenced') {
        fencing.flags |= ActionFlag.pseudo;
        state.quietFencing.add(fencing);
      } else if (node.isDc) leaderDown = fencing;
      else {
        const last = fencings.at(-1);
        if (!state.options.concurrentFencing && last) orderActions(last, fencing, OrderFlag.ordered);
        fencings.push(fencing);
      }
    } else if (node.shutdown && node.online && node.kind === 'cluster') {
      const down = createShutdown(state, node);
      if (node.isDc) leaderDown = down;
      else shutdowns.push(down);
    }
  }
  if (leaderDown === undefined) return;
  if (leaderDown.task === 'do_shutdown') {
    for (const down of shutdowns) orderActions(down, leaderDown, OrderFlag.ordered);
  }
  const before = state.options.concurrentFencing ? fencings : fencings.slice(-1);
  for (const fencing of before) orderActions(fencing, leaderDown, OrderFlag.ordered);
}

function isManagedSomewhere({ managed, obstacle, children }: ResourceInstance): boolean {
  return managed || obstacle !== undefined || children.some(isManagedSomewhere);
}

function createShutdown(state: ClusterState, node: NodeInstance): Action {
  const down = createAction(state, {
    key: `do_shutdown-${node.name}`,
    task: 'do_shutdown',
    node,
    optional: false,
  });
  for (const action of state.actions) {
    const { resource } = action;
    if (action.task !== 'stop' || action.node !== node || resource === undefined) continue;
    if (resource.maintenance || node.maintenance) continue;
    // Unmanaged resources do not delay the shutdown, unless they are blocked.
    if (!resource.managed && !resource.blocked && !resource.hasBrokenAgent) continue;
    if (resource.pin !== undefined) continue;
    action.flags &= ~ActionFlag.optional;
    addOrdering(state, { action }, { action: down }, OrderFlag.ordered | OrderFlag.unrunnableFirstBlocks);
  }
  down.meta.set('op_no_wait', 'true');
  return down;
}

/** Makes stops on a fenced node implied by the fencing, and orders starts elsewhere after it. */
function orderAroundFencing(state: ClusterState, fencing: Action): void {
  for (const resource of state.resources) orderResource(state, resource, fencing);
}

function orderResource(state: ClusterState, resource: ResourceInstance, fencing: Action): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) orderResource(state, child, fencing);
    return;
  }
  if (!resource.managed) return;
  orderStarts(resource, fencing);
  orderStops(state, resource, fencing);
}

/**
 * Returns whether a resource's state on a node is known. For an anonymous clone of a primitive the history of any
 * instance suffices; for members of a cloned group it does not.
 */
function isKnown(resource: ResourceInstance, node: NodeInstance): boolean {
  if (resource.knownOn.has(node.index)) return true;
  const clone = resource.unique ? undefined : resource.parent;
  return clone?.isClone === true && clone.knownOn.has(node.index);
}

function orderStarts(resource: ResourceInstance, fencing: Action): void {
  const target = fencing.node as NodeInstance;
  for (const action of resource.actions) {
    if (action.needs === 'fencing') orderActions(fencing, action, OrderFlag.ordered);
    else if (
      action.needs === 'quorum' &&
      action.task === 'start' &&
      resource.allowed.has(target.index) &&
      !isKnown(resource, target)
    ) {
      // The resource was never probed on the fencing target, so it may be active there.
      orderActions(fencing, action, OrderFlag.ordered | OrderFlag.unrunnableFirstBlocks);
    }
  }
}

function orderStops(state: ClusterState, resource: ResourceInstance, fencing: Action): void {
  const target = fencing.node as NodeInstance;
  // The parts of a bundle stop with their container, whose first stop already waits for the fencing.
  const bundled = resource.top().parent?.isBundle === true;
  const afterFencing = resource.needs === 'fencing' || resource.needs === 'unfencing' || target.isGuest;
  const top = resource.top();
  for (const action of [...(resource.actionsByTask.get('stop') ?? [])]) {
    if (action.node !== target) continue;
    action.flags |= ActionFlag.pseudo | ActionFlag.runnable;
    if (afterFencing) {
      if (!bundled) orderActions(fencing, action, OrderFlag.guestAllowed);
      // A multiply active resource has several stops. One of them waits for the fencing of all nodes.
      const parentStop = findAction(top, { task: 'stop' });
      if (parentStop !== undefined) orderActions(fencing, parentStop, OrderFlag.guestAllowed);
    }
    if (resource.notify) notifyAfterFencing(state, resource, action, fencing);
  }
  for (const action of resource.actionsByTask.get('demote') ?? []) {
    if (action.node !== target) continue;
    if (target.online && !target.unclean && !resource.failed) continue;
    action.flags |= ActionFlag.pseudo | ActionFlag.runnable;
    if (!bundled && afterFencing) orderActions(fencing, action, OrderFlag.guestAllowed | OrderFlag.ordered);
  }
}

/** Creates the fencing pseudo-action of a guest node, which is fenced by stopping its container. */
function fenceGuest(state: ClusterState, node: NodeInstance): void {
  const container = node.connection?.launcher;
  const stop = container && findAction(container, { task: 'stop' });
  const restarts = container !== undefined && findAction(container, { task: 'start' }) !== undefined;
  const fencing = createFencing(state, node, {
    operation: restarts ? 'reboot' : 'off',
    optional: false,
    reason: 'guest is unclean',
    priorityDelay: false,
  });
  fencing.flags |= ActionFlag.pseudo | ActionFlag.runnable;
  const implied = OrderFlag.unrunnableFirstBlocks | OrderFlag.firstImpliesThen;
  if (stop !== undefined && (stop.flags & ActionFlag.pseudo) !== 0 && stop.node !== undefined) {
    const hostFencing = createFencing(state, stop.node, { optional: false, priorityDelay: false });
    orderActions(hostFencing, fencing, implied);
  } else if (stop !== undefined) {
    orderActions(stop, fencing, implied);
  } else {
    const disconnect = node.connection && findAction(node.connection, { task: 'stop' });
    if (disconnect !== undefined) orderActions(disconnect, fencing, OrderFlag.ordered);
  }
  orderAroundFencing(state, fencing);
}
