import type { ControlClient, StatusReport } from '@holdfast/client';
import { isSettled, isUnheard, whyUnsettled } from '@holdfast/health';
import { retryUntil } from '../configuration/timed-edit.ts';
import { explainState, reportsOf } from './resource-state.ts';
import { waitForStatus } from './wait-for-status.ts';
import { failureOnTarget, obstacleTo } from './wait-obstacle.ts';

/** The state that a command waits for. */
export interface StableWait {
  readonly resource: string;
  /** Name of the wait, for the error. */
  readonly operation: string;
  readonly timeoutMs: number;
  readonly condition: (status: StatusReport) => boolean;
  /** The node that has to take the resource. */
  readonly target?: string | undefined;
  /** Returns true if the cluster has given up, so that actions which remain are not waited for. @default never */
  readonly isAbandoned?: (status: StatusReport) => boolean;
}

/**
 * Waits until a leader reports a state that satisfies the condition, and has no further action for the resource.
 * @throws HoldfastError WAIT_FAILED, or TIMEOUT with the unmet condition
 */
export async function waitUntilStable(client: ControlClient, wait: StableWait): Promise<StatusReport> {
  const { resource, operation, timeoutMs, condition, target } = wait;
  const scope = { resource, index: await leaderIndex(client, timeoutMs) };
  const isReached = (status: StatusReport) => status.quorate && !isUnheard(status) && condition(status);
  return waitForStatus(
    client,
    (status) => isReached(status) && (isSettled(status, scope) || wait.isAbandoned?.(status) === true),
    {
      timeoutMs,
      operation,
      isConfirmed: true,
      problem: (status) =>
        (status && isReached(status) ? whyUnsettled(status, scope) : undefined) ??
        explainState(status, resource),
      obstacle: (status) => {
        // The wait for the last actions cannot fail for want of the state that has been reached.
        if (isReached(status)) return undefined;
        const reports = reportsOf(status, resource);
        return (
          obstacleTo(status, reports, target ? [target] : []) ?? failureOnTarget(status, reports, target)
        );
      },
    },
  );
}

/** Returns a log index that includes every change which has been acknowledged so far. */
async function leaderIndex(client: ControlClient, timeoutMs: number): Promise<number> {
  return (await retryUntil(Date.now() + timeoutMs, () => client.status({ leader: true }))).appliedIndex;
}
