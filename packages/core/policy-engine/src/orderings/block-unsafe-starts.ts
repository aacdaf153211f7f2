import { type Action, ActionFlag, type Relation } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { clearBecause } from './action-reasons.ts';
import { blockDependents } from './block-dependents.ts';
import type { OrderingResolver } from './ordering-resolver.ts';

const { optional, runnable } = ActionFlag;
/** Flags of orderings that apply only under a condition. */
const CONDITIONAL =
  OrderFlag.minRunnable |
  OrderFlag.ifFirstUnmigratable |
  OrderFlag.ifOnSameNodeOrTarget |
  OrderFlag.ifRequiredOnSameNode |
  OrderFlag.ifThenExecuted;
/** Tasks through which a dependency on a start propagates, including pseudo-actions of groups and clones. */
const ACTIVATION_TASKS: ReadonlySet<string> = new Set(['start', 'running', 'promote', 'promoted']);

/**
 * Blocks starts that depend on a resource whose state is uncertain (S7). Pacemaker treats a failed resource as active,
 * even after a failed probe, and does not recover an unmanaged one (as in maintenance).
 * It would start the dependents although the resource may not be running. In Holdfast, healthy dependents keep running
 * and may move, while failed ones are only stopped. A start or restart that depends on a required but unrunnable action
 * is blocked too, so a group behaves like a single resource that cannot start.
 */
export function blockUnsafeStarts(state: ClusterState, resolver: OrderingResolver): void {
  for (const resource of state.allResources) {
    if (!resource.isPrimitive) continue;
    for (const action of startsAndPromotes(resource)) {
      if (!resource.managed && resource.failed)
        for (const then of dependentsOf(state, action)) blockAction(resolver, then, action);
      const unrunnable = unrunnablePrerequisite(action);
      if (unrunnable !== undefined) blockAction(resolver, action, unrunnable);
    }
  }
}

/** Makes a required action unrunnable, with all that needs it. Returns false if there was nothing to block. */
export function blockAction(resolver: OrderingResolver, then: Action, because: Action): boolean {
  if ((then.flags & runnable) === 0 || (then.flags & optional) !== 0) return false;
  clearBecause(then, runnable, because);
  blockDependents(resolver, then);
  resolver.update(then);
  resolver.updateAfter(then);
  return true;
}

/** Returns an unrunnable action that this one depends on, directly or through a parent's pseudo-action. */
function unrunnablePrerequisite({ before }: Action): Action | undefined {
  const direct = before.find(isUnrunnablePrerequisite);
  if (direct !== undefined) return direct.first;
  for (const { first, flags } of before) {
    if (first.resource?.isPrimitive !== false || !ACTIVATION_TASKS.has(first.task)) continue;
    if ((flags & OrderFlag.thenImpliesFirstGraphed) === 0) continue;
    const found = unrunnablePrerequisite(first);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns whether an input is required but unrunnable, such as the pseudo-action of a group with a blocked member.
 * Pacemaker silently omits such an input from the graph, so the start would not wait for it.
 */
function isUnrunnablePrerequisite({ first, flags }: Relation): boolean {
  if ((flags & OrderFlag.unrunnableFirstBlocks) === 0 || (flags & CONDITIONAL) !== 0) return false;
  return (first.flags & (runnable | optional)) === 0;
}

function startsAndPromotes({ actionsByTask }: ResourceInstance): readonly Action[] {
  return ['start', 'promote'].flatMap((task) => actionsByTask.get(task) ?? []);
}

/** Returns the required starts and promotions of inactive or failed resources that depend on an action. */
function dependentsOf(state: ClusterState, first: Action): Action[] {
  const walk = ++state.walk;
  const found: Action[] = [];
  const open = [first];
  first.lastWalk = walk;
  for (let action = open.pop(); action; action = open.pop()) {
    for (const then of action.after) {
      if (then.lastWalk === walk || !ACTIVATION_TASKS.has(then.task) || !needs(then, action)) continue;
      then.lastWalk = walk;
      const { resource } = then;
      if (!resource?.isPrimitive) open.push(then);
      else if ((then.flags & optional) === 0 && !isHealthy(resource)) found.push(then);
    }
  }
  return found;
}

/** Returns whether a resource is active and not failed. Recovering a failed one counts as a new start. */
function isHealthy({ runningOn, failed }: ResourceInstance): boolean {
  return runningOn.length > 0 && !failed;
}

function needs(then: Action, first: Action): boolean {
  return then.before.some(
    (each) => each.first === first && (each.flags & OrderFlag.unrunnableFirstBlocks) !== 0,
  );
}
