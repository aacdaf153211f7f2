import type { ResourceExplanation } from '../result.ts';

const FEW_COPIES = /^unrunnable clone-one-or-more:(\S+)$/;
const UNRUNNABLE = /^unrunnable (\S+) (\S+)$/;

/** Describes the missing dependency that blocks an assigned resource's start. Undefined for other causes. */
export function whyHeldBack(explanation: ResourceExplanation): string | undefined {
  const reason = reasonOfNoStart(explanation);
  const [, few] = FEW_COPIES.exec(reason) ?? [];
  if (few !== undefined) return `fewer copies run than it needs (clone-min, ${few})`;
  const [, needed, task = ''] = UNRUNNABLE.exec(reason) ?? [];
  if (needed === undefined) return undefined;
  return `it needs ${needed}, ${task.startsWith('promote') ? 'of which no copy is promoted' : 'which does not run'}`;
}

/** Returns the dependency that blocks an assigned resource's start. Undefined for other causes. */
export function heldBackBy(explanation: ResourceExplanation): string | undefined {
  return UNRUNNABLE.exec(reasonOfNoStart(explanation))?.[1];
}

function reasonOfNoStart({ actions }: ResourceExplanation): string {
  return actions.find(({ key, runnable }) => !runnable && key.endsWith('_start_0'))?.reason ?? '';
}
