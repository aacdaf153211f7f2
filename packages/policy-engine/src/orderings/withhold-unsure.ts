import { type Action, ActionFlag, type Relation } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { blockDependents } from './block-dependents.ts';
import { clearBecause } from './reasons.ts';
import type { OrderingResolver } from './update-action.ts';

const { optional, runnable } = ActionFlag;
/** Flags of orderings that apply only under a condition. */
const CONDITIONAL =
  OrderFlag.minRunnable |
  OrderFlag.ifFirstUnmigratable |
  OrderFlag.ifOnSameNodeOrTarget |
  OrderFlag.ifRequiredOnSameNode |
  OrderFlag.ifThenExecuted;
/** Tasks through which a dependency on a start propagates, including pseudo-actions of groups and clones. */
const UPWARD: ReadonlySet<string> = new Set(['start', 'running', 'promote', 'promoted']);

/**
 * Blocks starts that depend on a resource whose state is uncertain (S7). Pacemaker treats a failed resource as active,
 * even after a failed probe, and does not recover an unmanaged one (in maintenance, or held by a lost node, rule 17).
 * Its dependents would start although it may not be running. Here, healthy dependents keep running and may move, while
 * failed ones are only stopped. A start or restart that depends on a required but unrunnable action is blocked too, so
 * a group behaves like a single resource that cannot start.
 */
export function withholdUnsure(state: ClusterState, resolver: OrderingResolver): void {
  for (const resource of state.allResources) {
    if (!resource.isPrimitive) continue;
    for (const action of wayUp(resource)) {
      if (!resource.managed && resource.failed)
        for (const then of dependentsOf(state, action)) withhold(resolver, then, action);
      const impossible = impossibleBefore(action);
      if (impossible !== undefined) withhold(resolver, action, impossible);
    }
  }
}

function withhold(resolver: OrderingResolver, then: Action, because: Action): void {
  if ((then.flags & runnable) === 0 || (then.flags & optional) !== 0) return;
  clearBecause(then, runnable, because);
  blockDependents(resolver, then);
  resolver.update(then);
  resolver.updateAfter(then);
}

/** Returns an unrunnable action that this one depends on, directly or through a parent's pseudo-action. */
function impossibleBefore({ before }: Action): Action | undefined {
  const direct = before.find(isImpossible);
  if (direct !== undefined) return direct.first;
  for (const { first, flags } of before) {
    if (first.resource?.isPrimitive !== false || !UPWARD.has(first.task)) continue;
    if ((flags & OrderFlag.thenImpliesFirstGraphed) === 0) continue;
    const found = impossibleBefore(first);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns whether an input is required but unrunnable, such as the pseudo-action of a group with a blocked member.
 * Pacemaker omits such an input from the graph without a reason, so the start would not wait for it.
 */
function isImpossible({ first, flags }: Relation): boolean {
  if ((flags & OrderFlag.unrunnableFirstBlocks) === 0 || (flags & CONDITIONAL) !== 0) return false;
  return (first.flags & (runnable | optional)) === 0;
}

function wayUp({ actionsByTask }: ResourceInstance): readonly Action[] {
  return ['start', 'promote'].flatMap((task) => actionsByTask.get(task) ?? []);
}

/**
 * Returns the required starts and promotions of inactive or failed resources that depend on an action, directly or
 * through pseudo-actions.
 */
function dependentsOf(state: ClusterState, first: Action): Action[] {
  const walk = ++state.walk;
  const found: Action[] = [];
  const open = [first];
  first.mark = walk;
  for (let action = open.pop(); action; action = open.pop()) {
    for (const then of action.after) {
      if (then.mark === walk || !UPWARD.has(then.task) || !needs(then, action)) continue;
      then.mark = walk;
      const { resource } = then;
      if (!resource?.isPrimitive) open.push(then);
      else if ((then.flags & optional) === 0 && !runsWell(resource)) found.push(then);
    }
  }
  return found;
}

/** Returns whether a resource is active and not failed. Recovering a failed one counts as a new start. */
function runsWell({ runningOn, failed }: ResourceInstance): boolean {
  return runningOn.length > 0 && !failed;
}

function needs(then: Action, first: Action): boolean {
  return then.before.some(
    (each) => each.first === first && (each.flags & OrderFlag.unrunnableFirstBlocks) !== 0,
  );
}
