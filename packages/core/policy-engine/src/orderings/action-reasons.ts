import { type Action, ActionFlag } from '../state/action.ts';
import { isRefusedByPin } from '../steps/obstacles.ts';

/** Clears a flag of `action` and records `because` as the reason, unless a reason is already recorded. */
export function clearBecause(action: Action, flag: number, because: Action): void {
  if ((action.flags & flag) === 0 || (flag === ActionFlag.optional && isRefusedByPin(action, because)))
    return;
  action.flags &= ~flag;
  // An action of the same resource is not recorded as the reason, so that the cause of the restart is shown.
  if (action.resource !== undefined && action.resource === because.resource) return;
  const change =
    flag === ActionFlag.optional ? 'required' : flag === ActionFlag.runnable ? 'unrunnable' : 'unmigrateable';
  const name = because.resource === undefined ? '' : ` ${because.resource.id}`;
  if (flag === ActionFlag.runnable && action.reason === undefined) action.blocker = because;
  setReason(action, `${change}${name} ${because.task}`);
}

/** Sets an action's reason, unless it already has one. */
export function setReason(action: Action, reason: string | undefined): void {
  action.reason ??= reason;
}
