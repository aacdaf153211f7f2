import {
  type GraphAction,
  hasFailed,
  isSecretName,
  OCF,
  OP_STATUS,
  withoutSecretValues,
} from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import type { EventFields } from '@holdfast/protocol';
import type { Job } from './resource-slot.ts';

/** Maximum length of the agent output that is kept, for failed and for successful operations. */
const MAX_CHARS = { failed: 2000, done: 500 } as const;

/** A finished operation, with everything needed to log it. */
export interface FinishedOperation {
  readonly resource: string;
  readonly node: string;
  readonly job: Job;
  readonly result: AgentResult;
  /** Parameters and options that the agent was given. */
  readonly attributes: GraphAction['attributes'];
  /** Parameters that the agent's metadata marks as private. */
  readonly privateNames: readonly string[];
}

/** Builds the cluster history event for an operation, or undefined for a monitor with the expected result. */
export function operationEvent(finished: FinishedOperation): EventFields['operation-ended'] | undefined {
  const { resource, node, job, result, attributes, privateNames } = finished;
  const { operation, intervalMs, targetRc, token } = job;
  const { rcCode, opStatus, exitReason, execTimeMs: tookMs, errorOutput } = result;
  const failed = hasFailed(opStatus, rcCode, targetRc);
  if (operation === 'monitor' && !failed) return undefined;
  const clean = (text: string) => redactAgentOutput(text, attributes, privateNames);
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
    ...(errorOutput ? { output: clean(errorOutput).slice(-MAX_CHARS[failed ? 'failed' : 'done']) } : {}),
  };
}

/** Removes secret parameter values from agent output, because some agents echo a value that they reject. */
export function redactAgentOutput(
  text: string,
  attributes: GraphAction['attributes'],
  privateNames: readonly string[],
): string {
  return withoutSecretValues(text, attributes, (name) => privateNames.includes(name) || isSecretName(name));
}

/** Returns the log message for a finished operation. */
export function operationEventMessage({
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
