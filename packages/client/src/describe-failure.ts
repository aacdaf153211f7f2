import { INFINITY_SCORE, OCF, unexpectedCodeText } from '@holdfast/model';
import type { FailureReport } from '@holdfast/protocol';

/** Describes a failure: the operation, its result, the agent's exit reason, and the fail count. */
export function describeFailed(failure: FailureReport): string {
  const { node, operation, rcCode, exitReason, failCount, retryInMs } = failure;
  // Compare with `promoted`, because "running" counts as a failure only if a promoted instance was expected.
  const found = unexpectedCodeText(rcCode, OCF.promoted) ?? `exit code ${rcCode}`;
  const code = rcCode === OCF.unknown ? undefined : found;
  const words = [code, exitReason ?? undefined].filter((each) => each !== undefined && each !== '');
  const times =
    retryInMs !== undefined
      ? ` (next retry on ${node} in ${Math.ceil(retryInMs / 1000)} s)`
      : failCount >= INFINITY_SCORE
        ? ` (no retry on ${node})`
        : failCount > 1
          ? ` (fail count ${failCount})`
          : '';
  return `${operation} failed on ${node}${words.length > 0 ? `: ${words.join(', ')}` : ''}${times}`;
}
