import { OCF, OP_STATUS, stateOfExitCode } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { isOwnDatabaseAgent, PROMOTION_DEFERRED_EXIT_CODE } from '@holdfast/replication';
import { CHANGING, type Job, type Recurring, type ResourceSlot } from './resource-slot.ts';

/** The result that replaces "stopped" while a start that could not be killed may still take effect. */
const STUCK_START_RESULT = {
  opStatus: OP_STATUS.error,
  rcCode: OCF.error,
  exitReason: 'a start operation could not be killed and may still take effect',
};

/** Turns the result of a migration that was cancelled for the loss of its target into a failure. */
export function withTargetGone(result: AgentResult): AgentResult {
  if (result.opStatus !== OP_STATUS.cancelled) return result;
  const exitReason = 'the migration target is no longer available';
  return { ...result, opStatus: OP_STATUS.error, rcCode: OCF.unknown, exitReason };
}

/** Operations after which another node may be given the instance or its role. */
export const GIVING_UP: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);

/** Returns true for a requested action that leaves the role and the parameters as they are, and so has no record. */
export function isUnrecorded({ request, operation }: Job): boolean {
  return request !== undefined && !CHANGING.has(operation);
}

/** Returns true for a one-time monitor. */
export function isProbe({ operation, intervalMs }: Job): boolean {
  return operation === 'monitor' && intervalMs === 0;
}

/** Returns true if a database has deferred its promotion, and has withdrawn its promotion score. */
export function isDeferredPromotion(slot: ResourceSlot, { operation }: Job, result: AgentResult): boolean {
  const isDeclined = result.opStatus === OP_STATUS.done && result.rcCode === PROMOTION_DEFERRED_EXIT_CODE;
  return operation === 'promote' && isDeclined && isOwnDatabaseAgent(slot.history.resource);
}

export function reportsStopped({ operation }: Job, { opStatus, rcCode }: AgentResult): boolean {
  if (opStatus !== OP_STATUS.done) return false;
  return operation === 'stop' ? rcCode === OCF.ok : operation === 'monitor' && rcCode === OCF.notRunning;
}

/** Turns a "stopped" result into an error while a start is stuck in the kernel and may still take effect. */
export function failIfStartStuck(slot: ResourceSlot, job: Job, result: AgentResult): AgentResult {
  return slot.hasStuckStart && reportsStopped(job, result) ? { ...result, ...STUCK_START_RESULT } : result;
}

/** Converts the result of an agent that ran without its secret, on a node that has no instance to overlook. */
export function withoutInstance({ operation }: Job, result: AgentResult): AgentResult {
  if (result.opStatus !== OP_STATUS.noSecrets) return result;
  const foundNothing = result.rcCode === OCF.insufficientPrivileges;
  if (!foundNothing) return { ...result, opStatus: OP_STATUS.error };
  // "Not installed" also releases a grant from before the host's last boot.
  return { ...result, opStatus: OP_STATUS.done, rcCode: operation === 'monitor' ? OCF.notInstalled : OCF.ok };
}

/** Returns true if the leader is waiting for the first result of a recurring operation. */
export function awaitsFirstResult(job: Job, recurring: Recurring): boolean {
  return job.token !== null && recurring.reported === undefined;
}

/** Returns true if the result of a recurring operation differs from the last reported one. */
export function hasResultChanged({ reported }: Pick<Recurring, 'reported'>, result: AgentResult): boolean {
  const { rcCode, opStatus, exitReason } = result;
  if (reported?.rcCode !== rcCode || reported.opStatus !== opStatus) return true;
  // The status shows why an instance is degraded. A figure that drifts must not cause a report at every monitor.
  const wording = (reason?: string) => reason?.replace(/\d+/g, '') ?? '';
  return (
    stateOfExitCode(rcCode)?.condition === 'degraded' && wording(reported.exitReason) !== wording(exitReason)
  );
}

/** Turns a recurring monitor's "not running", which would release the instance, into a failure that needs a stop. */
export function withoutRelease(job: Job, result: AgentResult): AgentResult {
  if (job.intervalMs === 0 || job.targetRc !== OCF.ok || !reportsStopped(job, result)) return result;
  return { ...result, rcCode: OCF.error, exitReason: result.exitReason ?? 'it is not running' };
}
