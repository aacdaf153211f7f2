import { instancesOf } from '../assign/instance-placement.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import { MemberTally } from '../state/member-tally.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { findAction, findActionOn } from '../steps/create-action.ts';
import { childCacheOf, childrenWithTask } from './children-with-task.ts';

/** Maps each completion pseudo-action of a group, clone or bundle to the operation that it completes. */
const BASE_TASK: Readonly<Record<string, string>> = {
  running: 'start',
  started: 'start',
  stopped: 'stop',
  promoted: 'promote',
  demoted: 'demote',
  notified: 'notify',
};

function baseTask(task: string): string {
  return BASE_TASK[task] ?? task;
}

/**
 * Returns an action's effective flags for orderings. A group's action is required if any member's action is. A group's
 * start or promote is runnable only if it is runnable for all members. A clone's action is required or runnable if any
 * instance's action is. With `node`, only actions on that node count.
 */
export function effectiveFlags(action: Action, node: NodeInstance | undefined): number {
  const { resource } = action;
  if (resource === undefined || resource.isPrimitive) return action.flags;
  if (resource.isGroup && node === undefined) return groupFlags(resource, action, node);
  const { flagsByAction } = childCacheOf(resource);
  const known = flagsByAction.get(action);
  if (known?.at === resource.changedAt && known.node === node) return known.flags;
  const at = resource.changedAt;
  const flags = resource.isGroup
    ? groupFlags(resource, action, node)
    : collectiveFlags(resource, action, node);
  flagsByAction.set(action, { node, flags, at });
  return flags;
}

/**
 * Returns an action's flags for an ordering with an action on `node`. The node matters only for a clone, and even then
 * the action counts as runnable if it is runnable on any node.
 */
export function orderingFlags(action: Action, node: NodeInstance | undefined): number {
  const anywhere = effectiveFlags(action, undefined);
  if (node === undefined || !action.resource?.isClone) return anywhere;
  return effectiveFlags(action, node) | (anywhere & ActionFlag.runnable);
}

function isNotification(action: Action): boolean {
  return action.key.includes('_notify_');
}

function groupFlags(group: ResourceInstance, action: Action, node: NodeInstance | undefined): number {
  const task = baseTask(action.task);
  const isStopOrDemote = task === 'stop' || task === 'demote';
  const members = node === undefined ? memberTally(group, task) : membersOn(group, task, node);
  let flags = ActionFlag.optional | ActionFlag.runnable | ActionFlag.pseudo;
  if (members.anyNeeded) {
    flags &= ~ActionFlag.optional;
    action.flags &= ~ActionFlag.optional;
  }
  if (members.anyImpossible && task !== action.task) {
    flags &= ~ActionFlag.runnable;
    action.flags &= ~ActionFlag.runnable;
  }
  if (members.missing > 0 && !isStopOrDemote) flags &= ~ActionFlag.runnable;
  return flags;
}

function memberTally(group: ResourceInstance, task: string): MemberTally {
  const { tallies } = childCacheOf(group);
  let tally = tallies.get(task);
  if (tally === undefined) {
    tally = new MemberTally(group, task);
    tallies.set(task, tally);
  }
  return tally;
}

function membersOn(
  group: ResourceInstance,
  task: string,
  node: NodeInstance,
): { anyNeeded: boolean; anyImpossible: boolean; missing: number } {
  const found = { anyNeeded: false, anyImpossible: false, missing: 0 };
  for (const member of group.children) {
    const own = findActionOn(member, member.key(task), node);
    if (own === undefined) found.missing++;
    else {
      if ((own.flags & ActionFlag.optional) === 0) found.anyNeeded = true;
      if ((own.flags & ActionFlag.runnable) === 0) found.anyImpossible = true;
    }
  }
  return found;
}

/** Returns when, on the change clock, the state that orderings read from this action last changed. */
export function changedAt(action: Action, asThen: boolean): number {
  const { collection } = action;
  if (collection === undefined) return action.changedAt;
  if (!collection.isGroup || (asThen && childrenWithTask(collection, action.task).length > 0)) {
    return collection.changedAt;
  }
  return Math.max(action.changedAt, memberTally(collection, baseTask(action.task)).changedAt);
}

function collectiveFlags(
  collective: ResourceInstance,
  action: Action,
  node: NodeInstance | undefined,
): number {
  let flags = ActionFlag.optional | ActionFlag.runnable | ActionFlag.pseudo;
  let anyRunnable = false;
  const task = subjectTask(action);
  for (const newest of newestOfInstances(collective, task)) {
    const isPrimitive = newest.collection === undefined;
    // Once the result is required and runnable, primitives cannot change it. Groups still need their flags updated.
    if (isPrimitive && anyRunnable && (flags & ActionFlag.optional) === 0) continue;
    const own =
      isPrimitive && node !== undefined
        ? findActionOn(newest.resource as ResourceInstance, newest.key, node)
        : newest;
    if (own === undefined) continue;
    const instanceFlags = effectiveFlags(own, node);
    if ((flags & ActionFlag.optional) !== 0 && (instanceFlags & ActionFlag.optional) === 0) {
      flags &= ~ActionFlag.optional;
      action.flags &= ~ActionFlag.optional;
    }
    if ((instanceFlags & ActionFlag.runnable) !== 0) anyRunnable = true;
  }
  if (!anyRunnable) {
    flags &= ~ActionFlag.runnable;
    if (node === undefined) action.flags &= ~ActionFlag.runnable;
  }
  return flags;
}

function newestOfInstances(collective: ResourceInstance, task: string): readonly Action[] {
  const { newestByTask } = childCacheOf(collective);
  let found = newestByTask.get(task);
  if (found === undefined) {
    const base = baseTask(task);
    const actions: Action[] = [];
    for (const instance of actingInstances(collective, base)) {
      const own = findAction(instance, { key: instance.key(instance.isPrimitive ? base : task) });
      if (own !== undefined) actions.push(own);
    }
    found = actions;
    newestByTask.set(task, found);
  }
  return found;
}

/**
 * Returns the instance task that corresponds to an action of its clone or bundle. A group instance has its own
 * completion pseudo-action, whereas a primitive has only the operation itself.
 */
export function taskOfInstance(action: Action, instance: ResourceInstance): string {
  const task = subjectTask(action);
  return instance.isPrimitive ? baseTask(task) : task;
}

/** Returns an action's task, or for a notification the task that it announces. */
function subjectTask(action: Action): string {
  if (!isNotification(action)) return action.task;
  return /_notify_([a-z_]+)_0$/.exec(action.key)?.[1] ?? action.task;
}

const BUNDLED_RESOURCE_TASKS = new Set(['notify', 'promote', 'demote']);

/** Returns the instances that perform a task. A bundle's containers start and stop; their contents do the rest. */
function actingInstances(collective: ResourceInstance, task: string): readonly ResourceInstance[] {
  const child = collective.bundle?.child;
  return child !== undefined && BUNDLED_RESOURCE_TASKS.has(task) ? child.children : instancesOf(collective);
}
