import { INFINITY_SCORE } from '@holdfast/model';
import { type Action, ActionFlag } from '../state/action.ts';
import type { Colocation } from '../state/constraints.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { setReason } from './action-reasons.ts';
import type { Propagator } from './update-ordered.ts';

interface Blocked {
  readonly action: Action;
  readonly dependents: Iterator<Action>;
}

/**
 * Propagates an unrunnable start or promote to the dependents of mandatory colocations, transitively. The depth-first
 * search uses an explicit stack, because a colocation chain could overflow the call stack. With `early` (before probes
 * are ordered), being blocked does not by itself update an action's successors, so that a probe in an unreachable guest
 * does not block instances elsewhere.
 */
export function blockDependents(resolver: Propagator, action: Action, early = false): void {
  if ((action.flags & ActionFlag.runnable) !== 0 || !isStartOrPromote(action)) return;
  const path: Blocked[] = [{ action, dependents: dependentActions(action) }];
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const next = top.dependents.next();
    if (next.done === true) {
      path.pop();
      if (path.length > 0) {
        resolver.update(top.action);
        // An unmanaged resource would not have started anyway, so its successors are unaffected.
        if (!early && top.action.resource?.managed !== false) resolver.updateAfter(top.action);
      }
      continue;
    }
    const dependent = next.value;
    dependent.flags &= ~ActionFlag.runnable;
    setReason(dependent, `colocation with ${top.action.resource?.id}`);
    path.push({ action: dependent, dependents: dependentActions(dependent) });
  }
}

function isStartOrPromote({ task }: Action): boolean {
  return task === 'start' || task === 'promote';
}

/** Lazily yields the runnable actions of mandatory colocation dependents that this action blocks. */
function* dependentActions({ task, resource }: Action): Generator<Action, undefined> {
  if (resource === undefined) return;
  const subject = resource.top(true);
  if (subject.children.some((part) => mayComplete(part, task))) return;
  for (const colocation of colocatedWith(subject)) {
    if (colocation.score < INFINITY_SCORE) continue;
    if (task === 'promote' && colocation.primaryRole !== Role.promoted) continue;
    yield* runnableActions(colocation.dependent, dependentTask(colocation));
  }
}

/** Returns the colocations in which a resource is the primary, including those of a group's members. */
function colocatedWith(subject: ResourceInstance): readonly Colocation[] {
  if (!subject.isGroup) return subject.colocatedWithThis;
  const withNodes = subject.children.flatMap(({ colocatedWithThis }) => colocatedWithThis);
  return [...subject.colocatedWithThis, ...withNodes.filter(({ internal }) => !internal)];
}

/** Returns whether a child can complete a task. A child with no action for it may already be in the target state. */
function mayComplete(part: ResourceInstance, task: string): boolean {
  const first = part.actionsByTask.get(task)?.[0];
  return first === undefined || (first.flags & ActionFlag.runnable) !== 0;
}

function dependentTask({ dependentRole }: Colocation): string {
  return dependentRole === Role.promoted ? 'promote' : 'start';
}

function* runnableActions(resource: ResourceInstance, task: string): Generator<Action, undefined> {
  for (const action of (resource.actionsByTask.get(task) ?? []).toReversed()) {
    if ((action.flags & ActionFlag.runnable) !== 0) yield action;
  }
  for (const child of resource.children) yield* runnableActions(child, task);
}
