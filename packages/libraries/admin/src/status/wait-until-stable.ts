import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { isUnheard } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { previewChange } from '../configuration/change-preview.ts';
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

const POLL_MS = 250;

/**
 * Waits until a leader reports a state that satisfies the condition, and the policy engine has no further action for
 * the resource. For a user who may not see transitions, the condition alone decides.
 * @throws HoldfastError WAIT_FAILED, or TIMEOUT with the unmet condition
 */
export async function waitUntilStable(client: ControlClient, wait: StableWait): Promise<StatusReport> {
  const { resource, operation, timeoutMs, condition } = wait;
  const deadlineMs = performance.now() + timeoutMs;
  const isMet = (status: StatusReport) => status.quorate && !isUnheard(status) && condition(status);
  const timeout = (problem: unknown) =>
    new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: String(problem) });
  const obstacle = (status: StatusReport) => {
    const reports = reportsOf(status, resource);
    return (
      obstacleTo(status, reports, wait.target ? [wait.target] : []) ??
      failureOnTarget(status, reports, wait.target)
    );
  };
  for (;;) {
    const leftMs = Math.max(POLL_MS, Math.ceil(deadlineMs - performance.now()));
    const problem = (status: StatusReport | undefined) => explainState(status, resource);
    await waitForStatus(client, isMet, { timeoutMs: leftMs, operation, problem, obstacle }).catch(
      (error: unknown) => {
        throw error instanceof HoldfastError && error.code === 'TIMEOUT'
          ? timeout(error.details.problem)
          : error;
      },
    );
    const missing = await describePendingAction(client, resource);
    // Check the condition again, because the policy engine may have seen a later state than the wait did.
    const status = await client.status();
    const isReached = isMet(status);
    if (isReached && (missing === undefined || wait.isAbandoned?.(status))) return status;
    if (performance.now() >= deadlineMs) throw timeout(missing ?? problem(status));
    await sleep(POLL_MS);
  }
}

async function describePendingAction(client: ControlClient, resource: string): Promise<string | undefined> {
  try {
    const preview = await previewChange(client);
    if (preview === undefined) return undefined;
    const { pendingAction } = await import('@holdfast/what-if');
    const action = pendingAction(preview.now, resource);
    return action && `the cluster has yet to ${action}`;
  } catch (error) {
    if (error instanceof HoldfastError && error.code === 'NO_LEADER') return 'there is no leader';
    // A request times out when the leader changes. The wait has a timeout of its own.
    if (error instanceof HoldfastError && error.code === 'TIMEOUT') return 'the leader has not responded';
    throw error;
  }
}
