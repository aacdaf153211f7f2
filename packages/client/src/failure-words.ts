import { foundCodeText, INFINITY_SCORE, OCF } from '@holdfast/model';
import type { FailureReport } from '@holdfast/protocol';

/** A failure in words: what was asked, what came back, what the agent said, and how often. */
export function describeFailed(failure: FailureReport): string {
  const { node, operation, rcCode, exitReason, failCount, retryInMs } = failure;
  // A service that runs fails a check only where it is to be promoted.
  const found = foundCodeText(rcCode, OCF.promoted) ?? `exit code ${rcCode}`;
  const code = rcCode === OCF.unknown ? undefined : found;
  const what = operation === 'monitor' ? 'check' : operation;
  const words = [code, exitReason ?? undefined].filter((each) => each !== undefined && each !== '');
  const times =
    retryInMs !== undefined
      ? `, tried again there in ${Math.ceil(retryInMs / 1000)} s`
      : failCount >= INFINITY_SCORE
        ? ', not tried again there'
        : failCount > 1
          ? `, ${failCount} times`
          : '';
  return `${what} on ${node}: ${words.length > 0 ? words.join(', ') : 'failed'}${times}`;
}
