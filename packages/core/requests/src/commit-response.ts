import { refusal } from '@holdfast/cluster-state';
import type { ApiResponse } from '@holdfast/protocol';
import type { CommandOutcome } from '@holdfast/protocol/log';

/**
 * Builds the response to a request from the outcomes of its log commands (null if they are unknown).
 * @param value produces the result on success; defaults to the result of the first command
 */
export function commitResponse(
  outcomes: readonly CommandOutcome[] | null,
  value?: () => unknown,
): ApiResponse {
  if (outcomes === null) {
    return refusal('TIMEOUT', {
      operation: 'the request',
      timeoutMs: 0,
      election: 'interrupted',
      problem:
        'the leader changed before the commit was confirmed; the change may or may not have been applied',
    });
  }
  const failed = outcomes.find((outcome) => !outcome.ok);
  if (failed) return failed as ApiResponse;
  const [first] = outcomes;
  return { ok: true, value: value ? value() : first?.ok ? first.value : null };
}
