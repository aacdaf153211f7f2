import { ActionFlag } from '../state/action.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** Returns whether the plan requires an operation of an instance that cannot run. */
export function isBlockedFrom({ actionsByTask }: ResourceInstance, task: string): boolean {
  const { optional, runnable } = ActionFlag;
  return actionsByTask.get(task)?.some(({ flags }) => (flags & (optional | runnable)) === 0) === true;
}

/** Returns whether an instance will be active once the plan has been executed. */
export function willRun(instance: ResourceInstance): boolean {
  const { assignedTo, nextRole, managed } = instance;
  if (assignedTo === undefined || nextRole <= Role.stopped) return false;
  return !managed || !instance.actionsByTask.get('start')?.some((action) => !action.is(ActionFlag.runnable));
}

export function willBePromoted(instance: ResourceInstance): boolean {
  return instance.nextRole === Role.promoted && willRun(instance) && !isBlockedFrom(instance, 'promote');
}
