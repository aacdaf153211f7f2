import { compatibleInstance } from '../assign/compatible-instance.ts';
import { instancesOf } from '../assign/instance-placement.ts';
import { assignTo } from '../assign/node-assignment.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { findAction } from '../steps/create-action.ts';
import { childrenWithTask } from './children-with-task.ts';
import { effectiveFlags, taskOfInstance } from './effective-flags.ts';
import { Changed, mayHaveEffect, type Propagator, updateOrdered } from './update-ordered.ts';

export interface OrderedPair {
  readonly first: Action;
  readonly next: Action;
  readonly node: NodeInstance | undefined;
  readonly flags: number;
  readonly filter: number;
  readonly relation: number;
}

/**
 * Applies an ordering to a resource of any kind. For a primitive it affects the two actions. For a group or clone it
 * also affects the same action of each member or instance. Interleaved instances are paired by node.
 */
export function updateForResource(
  resolver: Propagator,
  resource: ResourceInstance,
  pair: OrderedPair,
): number {
  switch (resource.kind) {
    case 'primitive':
      return updatePair(resolver, pair);
    case 'group':
      return updateGroup(resolver, pair);
    case 'clone':
    case 'bundle':
      return updateCollective(resolver, pair);
  }
}

/**
 * Applies an ordering to the two actions themselves. A change to a child's action is propagated before the ordering
 * reaches the next member, so that the propagated change is recorded as that member's reason.
 */
function updatePair(resolver: Propagator, pair: OrderedPair): number {
  const { first, next: then } = pair;
  const changed = updateOrdered(first, then, pair.flags, pair.filter, pair.relation);
  if ((changed & Changed.then) !== 0 && then.resource?.parent !== undefined) resolver.update(then);
  return changed;
}

function updateGroup(resolver: Propagator, pair: OrderedPair): number {
  let changed = updatePair(resolver, pair);
  if (pair.next.resource === undefined || !mayHaveEffect(pair)) return changed;
  for (const member of childrenWithTask(pair.next.resource, pair.next.task)) {
    resolver.state.orderingSteps++;
    const own = findAction(member, { key: member.key(pair.next.task) }, pair.node);
    if (own !== undefined) changed |= updateForResource(resolver, member, { ...pair, next: own });
  }
  return changed;
}

function updateCollective(resolver: Propagator, pair: OrderedPair): number {
  const { first, next: then } = pair;
  if (then.resource === undefined) return 0;
  if (interleaves(first, then)) return updateInterleaved(resolver, pair);
  let changed = updatePair(resolver, pair);
  for (const instance of childrenWithTask(then.resource, then.task)) {
    resolver.state.orderingSteps++;
    changed |= updateInstance(resolver, instance, pair);
  }
  return changed;
}

/** Returns whether an ordering is interleaved. The `first` clone decides for a stop or demote, else `then`. */
function interleaves(first: Action, then: Action): boolean {
  const a = first.resource;
  const b = then.resource;
  if (a === undefined || b === undefined || a === b || !a.isCollective || !b.isCollective) return false;
  const isStopOrDemote = then.key.endsWith('_stop_0') || then.key.endsWith('_demote_0');
  const decisive = isStopOrDemote ? a : b;
  return decisive.interleave;
}

function updateInstance(resolver: Propagator, instance: ResourceInstance, pair: OrderedPair): number {
  const own = findAction(instance, { key: instance.key(pair.next.task) }, pair.node);
  if (own === undefined || (effectiveFlags(own, pair.node) & ActionFlag.runnable) === 0) return 0;
  const changed = updateForResource(resolver, instance, { ...pair, next: own });
  if ((changed & Changed.then) !== 0) resolver.updateAfter(own);
  return changed;
}

const ROLE_TASKS = new Set(['promote', 'promoted', 'demote', 'demoted']);

/**
 * Returns the bundled resource for a container, else the instance itself. An ordering's `first` refers to the bundled
 * resource unless it is a stop. Its `then` refers to the container unless it is a role change.
 */
function bundledResourceOf(instance: ResourceInstance): ResourceInstance {
  const { replica } = instance;
  return replica?.container === instance ? (replica.child ?? instance) : instance;
}

function instanceAction(
  instance: ResourceInstance,
  task: string,
  node: NodeInstance | undefined,
): Action | undefined {
  const inside = instance.replica?.child === instance;
  const where = instance.isPrimitive && !inside ? node : undefined;
  return findAction(instance, { key: instance.key(task) }, where);
}

function updateInterleaved(resolver: Propagator, pair: OrderedPair): number {
  const { first, next: then, node, relation } = pair;
  const firstCollective = first.resource as ResourceInstance;
  const thenCollective = then.resource as ResourceInstance;
  // Instances stop and demote on their current nodes, not on their assigned ones.
  const current = first.key.endsWith('_stopped_0') || first.key.endsWith('_demoted_0');
  let changed = 0;
  for (const instance of instancesOf(thenCollective)) {
    const partner = compatibleInstance(resolver.state, instance, firstCollective, Role.unknown, current);
    if (partner === undefined) {
      const mandatory = OrderFlag.unrunnableFirstBlocks | OrderFlag.firstImpliesThen;
      if (!current && (relation & mandatory) !== 0) {
        if (assignTo(instance, undefined, { force: true, stopIfFail: true })) {
          resolver.recordUnassignment();
          changed |= Changed.then;
        }
      }
      continue;
    }
    const acting = taskOfInstance(first, partner).startsWith('stop') ? partner : bundledResourceOf(partner);
    const firstAction = instanceAction(acting, taskOfInstance(first, acting), node);
    const roleChange = ROLE_TASKS.has(then.task);
    const thenAction = instanceAction(roleChange ? bundledResourceOf(instance) : instance, then.task, node);
    if (firstAction === undefined || thenAction === undefined) continue;
    if (orderActions(firstAction, thenAction, relation)) changed |= Changed.first | Changed.then;
    changed |= updateForResource(resolver, instance, {
      ...pair,
      first: firstAction,
      next: thenAction,
      flags: effectiveFlags(firstAction, node),
    });
  }
  return changed;
}
