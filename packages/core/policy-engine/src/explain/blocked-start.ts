import type { ResourceExplanation } from '../result.ts';

const CLONE_MIN_UNMET = /^unrunnable clone-one-or-more:(\S+)$/;
const UNRUNNABLE = /^unrunnable (\S+) (\S+)$/;

/** Describes the missing dependency that blocks an assigned resource's start. Undefined for other causes. */
export function describeBlockedStart(explanation: ResourceExplanation): string | undefined {
  const reason = blockedStartReason(explanation);
  if (reason === explanation.hold) return reason;
  const [, constraintId] = CLONE_MIN_UNMET.exec(reason) ?? [];
  if (constraintId !== undefined) return `too few clone instances are running (clone-min, ${constraintId})`;
  const [, needed, task = ''] = UNRUNNABLE.exec(reason) ?? [];
  if (needed === undefined) return undefined;
  if (/^(stop|demote)/.test(task))
    return `it must wait for ${needed}, which cannot ${task.startsWith('stop') ? 'stop' : 'be demoted'}`;
  return `it depends on ${needed}, which ${task.startsWith('promote') ? 'is not promoted' : 'is not running'}`;
}

/** Returns the dependency that blocks an assigned resource's start. Undefined for other causes. */
export function startBlockedBy(explanation: ResourceExplanation): string | undefined {
  return UNRUNNABLE.exec(blockedStartReason(explanation))?.[1];
}

function blockedStartReason({ actions }: ResourceExplanation): string {
  return actions.find(({ key, runnable }) => !runnable && key.endsWith('_start_0'))?.reason ?? '';
}
