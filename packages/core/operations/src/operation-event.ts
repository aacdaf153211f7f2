import { hasFailed, OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import type { EventFields } from '@holdfast/protocol';
import { isProbe } from './job-result.ts';
import type { Job } from './resource-slot.ts';
import type { AgentOutbox } from './runner.ts';

/** Maximum length of the agent output that is kept, for failed and for successful operations. */
const MAX_CHARS = { failed: 2000, done: 500 } as const;

/** A finished operation, with everything needed to log it. */
export interface FinishedOperation {
  readonly resource: string;
  readonly node: string;
  readonly job: Job;
  readonly result: AgentResult;
}

/** Logs a finished operation for the cluster's history. */
export function logOperation(outbox: AgentOutbox, finished: FinishedOperation): void {
  const event = operationEvent(finished);
  // A probe is not logged as `operation-failed`, so one that could not determine the state is a warning here.
  const level = isProbe(finished.job) && finished.result.rcCode === OCF.error ? 'warn' : 'debug';
  if (event) outbox.log(level, 'operation-ended', operationEventMessage(event), event);
}

export function logNotification(outbox: AgentOutbox, resource: string, result: AgentResult): void {
  const { rcCode, opStatus, exitReason = null } = result;
  if (!hasFailed(opStatus, rcCode, OCF.ok) || rcCode === OCF.unimplemented) return;
  const fields = { resource, rcCode, opStatus, reason: exitReason };
  outbox.log('info', 'notification-failed', `notify of ${resource} failed`, fields);
}

/** Builds the cluster history event for an operation, or undefined for a monitor with the expected result. */
function operationEvent(finished: FinishedOperation): EventFields['operation-ended'] | undefined {
  const { resource, node, job, result } = finished;
  const { operation, intervalMs, targetRc, token } = job;
  const { rcCode, opStatus, exitReason, execTimeMs: tookMs, errorOutput } = result;
  const failed = hasFailed(opStatus, rcCode, targetRc);
  if (operation === 'monitor' && !failed) return undefined;
  return {
    resource,
    operation,
    node,
    transition: token && `${token.term}.${token.transition}`,
    intervalMs,
    rcCode,
    targetRc,
    opStatus,
    failed,
    tookMs,
    reason: exitReason ?? null,
    ...(errorOutput ? { output: errorOutput.slice(-MAX_CHARS[failed ? 'failed' : 'done']) } : {}),
  };
}

/** Returns the log message for a finished operation. */
function operationEventMessage({
  operation,
  resource,
  failed,
  opStatus,
  rcCode,
}: EventFields['operation-ended']): string {
  if (!failed) return `${operation} of ${resource} succeeded`;
  if (opStatus === OP_STATUS.timeout) return `${operation} of ${resource} timed out`;
  if (operation === 'monitor' && rcCode === OCF.notRunning) return `${resource} is not running`;
  return `${operation} of ${resource} failed`;
}
