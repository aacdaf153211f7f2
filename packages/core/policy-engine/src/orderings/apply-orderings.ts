import { currentRoleOf } from '../assign/instance-placement.ts';
import type { Dependencies } from '../obstacles/dependencies.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag, type Ordering } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { createAction, operationKey } from '../steps/create-action.ts';
import { blockDependents } from './block-dependents.ts';
import { blockHeldStarts } from './block-held-starts.ts';
import { blockUnsafeStarts } from './block-unsafe-starts.ts';
import { effectiveFlags } from './effective-flags.ts';
import { orderProbes, orderRequiredStops } from './order-probes.ts';
import { OrderingResolver } from './ordering-resolver.ts';

/**
 * Turns orderings into relations between actions and resolves what they imply.
 * @param dependencies given if the input has obstacles
 */
export function applyOrderings(state: ClusterState, dependencies?: Dependencies): void {
  for (const order of state.orderings) connect(state, order);
  const resolver = new OrderingResolver(state);
  for (let i = state.actions.length - 1; i >= 0; i--)
    blockDependents(resolver, state.actions[i] as Action, true);
  const optionalStops = orderProbes(state);
  // Free the orderings, which have become relations. In a large cluster they take a tenth of the memory.
  state.orderings.length = 0;
  for (let i = state.actions.length - 1; i >= 0; i--) resolver.update(state.actions[i] as Action);
  if (!state.pacemakerCompatible) propagateLostRoles(state, resolver);
  if (dependencies) blockHeldStarts(state, resolver, dependencies);
  // Pacemaker treats a failed, unmanaged resource as active and starts its dependents; Holdfast blocks them (S7).
  if (!state.pacemakerCompatible) blockUnsafeStarts(state, resolver);
  updateClonePseudos(state);
  orderRequiredStops(optionalStops);
}

/**
 * Stops what is ordered after a promoted role that only another ordering ends. The completion of a promotion takes its
 * flags from the instances when it is read, so Pacemaker misses that change and leaves the dependents running.
 */
function propagateLostRoles(state: ClusterState, resolver: OrderingResolver): void {
  const waiting = new Set(
    state.resources.flatMap(({ isClone, promotable, actions }) =>
      isClone && promotable ? actions.filter(({ key }) => key.endsWith('_promoted_0')) : [],
    ),
  );
  for (let size = -1; size !== waiting.size;) {
    size = waiting.size;
    for (const action of waiting) {
      if ((effectiveFlags(action, undefined) & ActionFlag.runnable) !== 0) continue;
      waiting.delete(action);
      resolver.updateAfter(action);
    }
  }
}

/**
 * Updates the pseudo-actions of clones from their instances. Otherwise a pseudo-action is updated only if another
 * action waits for it. Bundles are skipped, so if only an ordering demotes an instance, the bundle's `demote`
 * pseudo-action is not in the graph.
 */
function updateClonePseudos(state: ClusterState): void {
  for (const resource of state.resources) {
    if (!resource.isClone) continue;
    for (let i = resource.actions.length - 1; i >= 0; i--)
      effectiveFlags(resource.actions[i] as Action, undefined);
  }
}

function connect(state: ClusterState, order: Ordering): void {
  if (order.firstResource !== undefined) {
    connectFirst(state, order, order.firstResource);
  } else if (order.thenResource !== undefined) {
    connectThen(order.firstAction, order.thenResource, order);
  } else if (order.firstAction !== undefined && order.thenAction !== undefined) {
    orderActions(order.firstAction, order.thenAction, order.flags);
  }
}

/** Returns a resource's actions for a key. A key of another instance is translated to this resource's id. */
function actionsFor(resource: ResourceInstance, key: string): readonly Action[] {
  const direct = resource.actionsByKey.get(key);
  if (direct !== undefined && direct.length > 0) return direct;
  // The key already names this resource, so translating it would find no action either.
  if (key.startsWith(resource.id) && isOperation(key, resource.id.length)) return [];
  const parts = /_([a-z-]+(?:_[a-z]+)*)_(\d+)$/.exec(key);
  if (parts === null) return [];
  const own = keySuffix(key, resource);
  return own === undefined ? [] : (resource.actionsByKey.get(own) ?? []);
}

const TASKS_OF_TWO_WORDS: ReadonlySet<string> = new Set([
  'lrm_delete',
  'migrate_to',
  'migrate_from',
  'clear_failcount',
]);

/** Returns whether the rest of the key, starting at `from`, has the form `_TASK_INTERVAL`. */
function isOperation(key: string, from: number): boolean {
  const interval = key.lastIndexOf('_');
  if (key[from] !== '_' || interval <= from) return false;
  const task = key.slice(from + 1, interval);
  return !task.includes('_') || TASKS_OF_TWO_WORDS.has(task);
}

function keySuffix(key: string, resource: ResourceInstance): string | undefined {
  const match = /_((?:migrate_to|migrate_from|lrm_delete|clear_failcount|reload-agent|[a-z]+))_(\d+)$/.exec(
    key,
  );
  return match ? `${resource.id}_${match[1]}_${match[2]}` : undefined;
}

function taskOfKey(key: string): { task: string; intervalMs: number } | undefined {
  const match = /_((?:migrate_to|migrate_from|lrm_delete|clear_failcount|reload-agent|[a-z]+))_(\d+)$/.exec(
    key,
  );
  return match ? { task: match[1] as string, intervalMs: Number(match[2]) } : undefined;
}

function connectFirst(state: ClusterState, order: Ordering, resource: ResourceInstance): void {
  let firsts: readonly Action[];
  if (order.firstAction !== undefined) firsts = [order.firstAction];
  else firsts = actionsFor(resource, order.firstKey ?? '');
  if (firsts.length === 0) {
    if (resource === order.thenResource) return;
    const created = createMissingFirst(state, resource, order.firstKey ?? '');
    if (created === undefined) return;
    firsts = [created];
  }
  const thenResource = order.thenResource ?? order.thenAction?.resource;
  for (let i = firsts.length - 1; i >= 0; i--) {
    const first = firsts[i] as Action;
    if (thenResource === undefined) {
      if (order.thenAction !== undefined) orderActions(first, order.thenAction, order.flags);
    } else connectThen(first, thenResource, order);
  }
}

/** Creates the missing `first` action of an ordering. It is optional and, having no node, unrunnable. */
function createMissingFirst(
  state: ClusterState,
  resource: ResourceInstance,
  key: string,
): Action | undefined {
  const parsed = taskOfKey(key);
  if (parsed === undefined) return undefined;
  const { task, intervalMs } = parsed;
  const role = currentRoleOf(resource);
  // The resource is already stopped or demoted, so there is nothing to wait for.
  if (task === 'stop' && role === Role.stopped) return undefined;
  if (task === 'demote' && role === Role.unpromoted) return undefined;
  return createAction(state, {
    resource,
    key: operationKey(resource.id, task, intervalMs),
    task,
    optional: true,
    intervalMs,
  });
}

function connectThen(first: Action | undefined, resource: ResourceInstance, order: Ordering): void {
  let { flags } = order;
  const thens = order.thenAction ? [order.thenAction] : actionsFor(resource, order.thenKey ?? '');
  if (thens.length === 0) return;
  if (first?.resource === resource && first.is(ActionFlag.migrationAbort)) {
    // The stop that cleans up a dangling migration must not cause a restart.
    flags &= ~OrderFlag.firstImpliesThen;
  }
  if (first === undefined && (flags & OrderFlag.firstImpliesThen) === 0) return;
  for (let i = thens.length - 1; i >= 0; i--) {
    const then = thens[i] as Action;
    if (first !== undefined) orderActions(first, then, flags);
    else then.flags &= ~ActionFlag.runnable;
  }
}
