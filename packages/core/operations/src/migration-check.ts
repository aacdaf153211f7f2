import { transitionKey } from '@holdfast/cluster-state';
import { type GraphAction, hasFailed, OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { Job, ResourceSlot } from './resource-slot.ts';

/*
 * A failed step of a live migration does not show where the instance is: the hypervisor may have refused it, or may
 * have completed it before the agent gave up. The node therefore probes the instance, and reports both results at once.
 */

type Running = NonNullable<ResourceSlot['running']>;

/** Timeout of a probe that the node runs on its own initiative, in milliseconds. */
export const PROBE_TIMEOUT_MS = 20_000;

/** Returns true for a failed migration step. A cancelled step is followed by a stop; an unkillable one may continue. */
export function needsCheck({ job, failure }: Running, { opStatus, rcCode, unknown }: AgentResult): boolean {
  if (failure || unknown || opStatus === OP_STATUS.cancelled) return false;
  return job.operation.startsWith('migrate_') && hasFailed(opStatus, rcCode, OCF.ok);
}

/** Returns the probe that follows a migration step or an action by hand, attributed to the same transition. */
export function checkJob({ job, attributes }: Running): Job {
  const targetRc = OCF.notRunning;
  const own = Object.entries(attributes).filter(([name]) => !/^CRM_meta_(migrate_|name$)/.test(name));
  const action: GraphAction = {
    ...job.action,
    id: 0,
    operation: 'monitor',
    operationKey: `${job.action.resource?.id}_monitor_0`,
    attributes: { ...Object.fromEntries(own), CRM_meta_timeout: String(PROBE_TIMEOUT_MS) },
  };
  const { term = 0, transition = 0 } = job.token ?? {};
  return {
    action,
    operation: 'monitor',
    intervalMs: 0,
    timeoutMs: PROBE_TIMEOUT_MS,
    targetRc,
    token: null,
    transitionKey: transitionKey({ action: 0, transition, targetRc, term }),
  };
}

/** Returns the agent run of that probe. */
export function checkRun(slot: ResourceSlot, running: Running): AgentRun {
  const { id: resource, class: standard, provider, type } = slot.history.resource;
  const { operation, intervalMs, action } = checkJob(running);
  // The guest is restarted if this probe times out, so it gets at least the time that its monitor has.
  const timeoutMs = Math.max(PROBE_TIMEOUT_MS, slot.monitorTimeoutMs);
  const agent = { class: standard, ...(provider ? { provider } : {}), type };
  const attributes = { ...action.attributes, CRM_meta_timeout: String(timeoutMs) };
  return { runId: running.runId, ...agent, resource, operation, intervalMs, timeoutMs, attributes };
}

/** Returns the result of a step, given the last result of its run. `migrate_from` succeeds if the instance is there. */
export function resultOfStep({ job, failure }: Running, last: AgentResult): AgentResult {
  if (!failure) return last;
  const isRunning = last.opStatus === OP_STATUS.done && last.rcCode === OCF.ok;
  return job.operation === 'migrate_from' && isRunning ? last : failure;
}

/** Returns true if the result is that of a probe after `migrate_to`, and shows whether the instance is still here. */
export function isConclusiveCheck({ job, failure }: Running, { opStatus, rcCode }: AgentResult): boolean {
  if (!failure || job.operation !== 'migrate_to' || opStatus !== OP_STATUS.done) return false;
  return rcCode === OCF.ok || rcCode === OCF.notRunning;
}
