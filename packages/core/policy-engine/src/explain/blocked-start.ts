import type { ActionExplanation, ResourceExplanation } from '../result.ts';
import { CLONE_MIN_TASK } from '../state/action.ts';

/** Describes the missing dependency that blocks an assigned resource's start. Undefined for other causes. */
export function describeBlockedStart(explanation: ResourceExplanation): string | undefined {
  const { reason, blocker } = blockedStartOf(explanation) ?? {};
  if (reason === explanation.hold && reason !== undefined) return reason;
  const { resource: needed, task = '' } = blocker ?? {};
  if (task.startsWith(CLONE_MIN_TASK))
    return `too few clone instances are running (clone-min, ${task.slice(CLONE_MIN_TASK.length)})`;
  if (needed === undefined) return undefined;
  if (/^(stop|demote)/.test(task))
    return `it must wait for ${needed}, which cannot ${task.startsWith('stop') ? 'stop' : 'be demoted'}`;
  return `it depends on ${needed}, which ${task.startsWith('promote') ? 'is not promoted' : 'is not running'}`;
}

/** Returns the dependency that blocks an assigned resource's start. Undefined for other causes. */
export function startBlockedBy(explanation: ResourceExplanation): string | undefined {
  return blockedStartOf(explanation)?.blocker?.resource;
}

function blockedStartOf({ actions }: ResourceExplanation): ActionExplanation | undefined {
  return actions.find(({ key, runnable }) => !runnable && key.endsWith('_start_0'));
}
