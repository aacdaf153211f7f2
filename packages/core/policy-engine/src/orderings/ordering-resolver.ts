import { homeOf } from '../assign/instance-placement.ts';
import { type Action, ActionFlag, type Relation } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { blockDependents } from './block-dependents.ts';
import { changedAt, orderingFlags } from './effective-flags.ts';
import { Changed, type Propagator } from './update-ordered.ts';
import { updateForResource } from './update-resource.ts';

/*
 * Recursion limit of the fixpoint computation that derives each action's flags from its inputs. When an action or an
 * input changes, its successors are updated. Changes propagate depth first, because the first recorded reason wins.
 * Beyond this depth, which no real configuration reaches, updates are deferred to a worklist.
 */
const MAX_DEPTH = 400;
/** Tasks that amount to a restart when an ordering requires them of a resource that should keep running. */
const RESTARTING: ReadonlySet<string> = new Set(['start', 'stop', 'stopped']);

export class OrderingResolver implements Propagator {
  readonly state: ClusterState;
  #depth = 0;
  readonly #pending: Action[] = [];
  /** Time of the last unassignment on the change clock. It matters because relations read a group's start node. */
  #unassignedAt = -1;

  constructor(state: ClusterState) {
    this.state = state;
  }

  update(then: Action): void {
    if (this.#depth >= MAX_DEPTH) {
      this.#pending.push(then);
      return;
    }
    this.#depth++;
    this.#updateOne(then);
    this.#depth--;
    if (this.#depth > 0) return;
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) this.update(next);
  }

  updateAfter(action: Action): void {
    const { after } = action;
    for (let i = after.length - 1; i >= 0; i--) this.update(after[i] as Action);
  }

  recordUnassignment(): void {
    this.#unassignedAt = this.state.changes.now;
  }

  #updateOne(then: Action): void {
    let changed = 0;
    const flagsBefore = then.flags;
    if ((then.flags & ActionFlag.minRunnable) !== 0) {
      then.runnableBefore = 0;
      if (then.requiredRunnableBefore === 0) then.requiredRunnableBefore = 1;
      then.flags &= ~ActionFlag.runnable;
    }
    let readAt = -1;
    let thenAt = 0;
    for (let i = then.before.length - 1; i >= 0; i--) {
      const relation = then.before[i] as Relation;
      const { now } = this.state.changes;
      if (now !== readAt) {
        readAt = now;
        thenAt = Math.max(changedAt(then, true), this.#unassignedAt + 1);
      }
      changed &= ~Changed.first;
      if ((relation.flags & ~SEQUENCE) === 0 && isBetweenSimpleActions(then, relation.first)) continue;
      if (thenAt <= relation.appliedAt && isUpToDate(then, relation)) continue;
      this.state.orderingSteps++;
      changed |= this.#applyRelation(then, relation, changed);
      relation.appliedAt = now;
    }
    if ((then.flags & ActionFlag.minRunnable) !== 0) {
      if (flagsBefore === then.flags) changed &= ~Changed.then;
      else changed |= Changed.then;
    }
    if ((changed & Changed.then) === 0) return;
    if ((flagsBefore & ActionFlag.runnable) !== 0 && (then.flags & ActionFlag.runnable) === 0) {
      blockDependents(this, then);
    }
    this.update(then);
    this.updateAfter(then);
  }

  #applyRelation(then: Action, relation: Relation, before: number): number {
    let first = relation.first;
    const thenNode = groupStartNode(then) ?? then.node;
    const firstNode = groupStartNode(first) ?? first.node;
    let changed = before & ~Changed.first;
    if ((relation.flags & OrderFlag.ifThenExecuted) !== 0 && then.is(ActionFlag.pseudo)) return changed;
    if (
      (relation.flags & OrderFlag.ifOnSameNode) !== 0 &&
      firstNode !== undefined &&
      thenNode !== undefined &&
      firstNode !== thenNode
    ) {
      relation.flags = OrderFlag.none;
      return changed;
    }
    if ((relation.flags & OrderFlag.thenCancelsFirst) !== 0 && (then.flags & ActionFlag.optional) === 0) {
      // A required stop makes a reload pointless. Cancelling the reload needs no propagation.
      first.flags |= ActionFlag.optional;
      if (first.task === 'reload-agent' && first.resource !== undefined) first.resource.reload = false;
    }
    if (first.resource && then.resource && !isWithin(then.resource, first.resource))
      first = completionOf(first);
    if (first === relation.first) {
      if (relation.flags === OrderFlag.none) return changed;
      const firstFlags = orderingFlags(first, thenNode);
      const thenFlags = orderingFlags(then, firstNode);
      changed |= this.#applyFlags(first, then, firstFlags, thenFlags, relation);
    } else if (orderActions(first, then, relation.flags)) {
      changed |= Changed.then;
      relation.flags = OrderFlag.none;
    } else {
      relation.flags = OrderFlag.none;
    }
    if ((changed & Changed.first) !== 0) {
      this.updateAfter(relation.first);
      this.update(relation.first);
    }
    return changed;
  }

  #applyFlags(
    first: Action,
    then: Action,
    firstFlags: number,
    thenFlags: number,
    relation: Relation,
  ): number {
    if ((relation.flags & ~SEQUENCE) === 0 && !mayAffectChildren(first, then)) return 0;
    const { optional, runnable } = ActionFlag;
    let changed = 0;
    let node = then.node;
    if ((relation.flags & OrderFlag.firstImpliesSameNodeThen) !== 0) {
      relation.flags = (relation.flags & ~OrderFlag.firstImpliesSameNodeThen) | OrderFlag.firstImpliesThen;
      node = first.node;
    }
    const apply = (resource: ResourceInstance, flags: number, filter: number, kind: number): void => {
      changed |= updateForResource(this, resource, {
        first,
        next: then,
        node,
        flags,
        filter,
        relation: kind,
      });
    };
    const kind = relation.flags;
    if ((kind & OrderFlag.firstImpliesThen) !== 0 && !this.#isFutileRestart(first, firstFlags, then)) {
      if (then.resource) apply(then.resource, firstFlags & optional, optional, OrderFlag.firstImpliesThen);
      else if ((firstFlags & optional) === 0 && (then.flags & optional) !== 0) {
        then.flags &= ~optional;
        changed |= Changed.then;
      }
    }
    if ((kind & OrderFlag.intermediateStop) !== 0 && then.resource) {
      apply(then.resource, firstFlags, optional | runnable, OrderFlag.intermediateStop);
    }
    if ((kind & OrderFlag.thenImpliesFirst) !== 0) {
      if (first.resource) apply(first.resource, firstFlags, optional, OrderFlag.thenImpliesFirst);
    }
    if ((kind & OrderFlag.promotedThenImpliesFirst) !== 0 && then.resource) {
      apply(then.resource, firstFlags & optional, optional, OrderFlag.promotedThenImpliesFirst);
    }
    if ((kind & OrderFlag.minRunnable) !== 0) {
      if (then.resource) apply(then.resource, firstFlags, runnable, OrderFlag.minRunnable);
      else if ((firstFlags & runnable) !== 0) {
        then.runnableBefore++;
        if (then.runnableBefore >= then.requiredRunnableBefore && (then.flags & runnable) === 0) {
          then.flags |= runnable;
          changed |= Changed.then;
        }
      }
    }
    if ((kind & OrderFlag.nestedRemoteProbe) !== 0 && then.resource) {
      if ((firstFlags & runnable) === 0 && (first.resource?.runningOn.length ?? 0) > 0) {
        relation.flags = OrderFlag.ordered;
      } else apply(then.resource, firstFlags, runnable, OrderFlag.unrunnableFirstBlocks);
    }
    if ((kind & OrderFlag.unrunnableFirstBlocks) !== 0) {
      if (then.resource) apply(then.resource, firstFlags, runnable, OrderFlag.unrunnableFirstBlocks);
      else if ((firstFlags & runnable) === 0 && (then.flags & runnable) !== 0) {
        then.flags &= ~runnable;
        changed |= Changed.then;
      }
    }
    if ((kind & OrderFlag.unmigratableThenBlocks) !== 0 && then.resource) {
      apply(then.resource, firstFlags, optional, OrderFlag.unmigratableThenBlocks);
    }
    if ((kind & OrderFlag.firstElseThen) !== 0 && then.resource) {
      apply(then.resource, firstFlags, optional, OrderFlag.firstElseThen);
    }
    if ((kind & OrderFlag.ordered) !== 0 && then.resource) {
      apply(then.resource, firstFlags, runnable, OrderFlag.ordered);
    }
    if ((kind & OrderFlag.asymmetric) !== 0 && then.resource) {
      apply(then.resource, firstFlags, runnable, OrderFlag.asymmetric);
    }
    this.#keepPseudosInGraph(first, then, firstFlags, thenFlags, kind);
    return changed | this.#blockOnUnmanagedStop(first, then, kind);
  }

  /** Returns whether an unrunnable stop would force a restart, which would recur in every transition. */
  #isFutileRestart(first: Action, firstFlags: number, then: Action): boolean {
    // Pacemaker lets an unrunnable stop force a restart; Holdfast does not.
    if (this.state.pacemakerCompatible || (firstFlags & ActionFlag.runnable) !== 0) return false;
    return RESTARTING.has(then.task) && (first.task === 'stop' || first.task === 'stopped');
  }

  /** Keeps the pseudo-actions of a group, clone or bundle in the graph if an action they surround is required. */
  #keepPseudosInGraph(
    first: Action,
    then: Action,
    firstFlags: number,
    thenFlags: number,
    kind: number,
  ): void {
    const { optional, runnable, alwaysInGraph } = ActionFlag;
    if (
      (first.flags & runnable) !== 0 &&
      (kind & OrderFlag.firstImpliesThenGraphed) !== 0 &&
      (firstFlags & optional) === 0
    ) {
      then.flags |= alwaysInGraph;
    }
    if ((kind & OrderFlag.thenImpliesFirstGraphed) !== 0 && (thenFlags & optional) === 0) {
      first.flags |= alwaysInGraph;
    }
  }

  /** Makes `then` unrunnable if it depends on the stop of a blocked, unmanaged resource. */
  #blockOnUnmanagedStop(first: Action, then: Action, kind: number): number {
    const { resource } = first;
    const strong = OrderFlag.firstImpliesThen | OrderFlag.thenImpliesFirst | OrderFlag.intermediateStop;
    if ((kind & strong) === 0 || resource === undefined || resource.managed) return 0;
    if (!resource.blocked && !resource.hasBrokenAgent) return 0;
    if ((first.flags & ActionFlag.runnable) !== 0 || first.task !== 'stop') return 0;
    if ((then.flags & ActionFlag.runnable) === 0) return 0;
    then.flags &= ~ActionFlag.runnable;
    return Changed.then;
  }
}

/** Flags of orderings that only sequence two actions and never change their flags, like most probe orderings. */
const SEQUENCE =
  OrderFlag.ordered |
  OrderFlag.ifOnSameNodeOrTarget |
  OrderFlag.ifRequiredOnSameNode |
  OrderFlag.ifFirstUnmigratable;

function isBetweenSimpleActions(then: Action, first: Action): boolean {
  return then.collection === undefined && first.collection === undefined;
}

/**
 * Returns whether a sequence-only ordering can still affect the children of a clone or bundle, by ordering interleaved
 * instances pairwise or by updating the pseudo-actions of group instances.
 */
function mayAffectChildren(first: Action, { collection }: Action): boolean {
  if (collection === undefined || collection.isGroup) return false;
  return (
    collection.isBundle || first.collection !== undefined || collection.children[0]?.isPrimitive !== true
  );
}

/**
 * Returns whether applying a relation again would change nothing, given that `then` is unchanged. This never holds for
 * `minRunnable` inputs, which are recounted each time, or between clones, whose assignment may change.
 */
function isUpToDate(then: Action, { first, flags, appliedAt }: Relation): boolean {
  if (first.changedAt > appliedAt || (flags & OrderFlag.minRunnable) !== 0) return false;
  if (first.collection === undefined) return true;
  if (changedAt(first, false) > appliedAt) return false;
  return !(first.collection.isCollective && then.collection?.isCollective);
}

/** Returns whether `inner` is `outer` or its descendant, and so must not wait for `outer` to complete. */
function isWithin(inner: ResourceInstance, outer: ResourceInstance): boolean {
  for (let each: ResourceInstance | undefined = inner; each !== undefined; each = each.parent)
    if (each === outer) return true;
  return false;
}

function groupStartNode(action: Action): NodeInstance | undefined {
  const { resource } = action;
  return resource?.isGroup && action.task === 'start' ? homeOf(resource) : undefined;
}

const DONE: Readonly<Record<string, string>> = {
  start: 'running',
  stop: 'stopped',
  promote: 'promoted',
  demote: 'demoted',
  notify: 'notified',
};

/**
 * Returns the action that successors wait for. For a group, clone or bundle this is the completion pseudo-action, or
 * with `notify=true` the confirmation of the post-notification.
 */
function completionOf(action: Action): Action {
  const { resource } = action;
  if (resource === undefined || resource.isPrimitive) return action;
  if (action.intervalMs > 0 || action.key.includes('_notify_')) return action;
  const done = DONE[action.task] ?? action.task;
  if (!Object.values(DONE).includes(done)) return action;
  const notifies = resource.isCollective && resource.notify;
  const key = notifies ? `${resource.id}_confirmed-post_notify_${done}_0` : resource.key(done);
  return resource.actionsByKey.get(key)?.at(-1) ?? action;
}
