import { newestRecord } from '@holdfast/cluster-state';
import { type InstanceRole, OCF, OP_STATUS } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { startDelayMs } from '@holdfast/transition';
import type { Job, Recurring, ResourceSlot } from './resource-slot.ts';

/** The exit code of a monitor that finds an instance in each role. */
const MONITOR_CODES: Readonly<Partial<Record<InstanceRole, number>>> = {
  stopped: OCF.notRunning,
  unpromoted: OCF.ok,
  promoted: OCF.promoted,
};

/**
 * Returns the result that stands in for the first run of a recurring operation with a delay, so that no transition
 * waits for it. It only repeats what the newest record shows, because ownership is released on such evidence. If that
 * record shows anything else, the operation must really run.
 */
export function standInResult(slot: ResourceSlot, job: Job, runId: number): AgentResult | undefined {
  const recurring = slot.recurringOf(job);
  if (!recurring || recurring.firstAtMs !== undefined || startDelayMs(job.action) === 0) return undefined;
  const newest = newestRecord(slot.history.toResourceHistory());
  if (newest?.opStatus !== OP_STATUS.done) return undefined;
  const { operation, rcCode } = newest;
  const shown = operation === 'monitor' ? rcCode : rcCode === OCF.ok && MONITOR_CODES[slot.history.role];
  if (shown !== job.targetRc) return undefined;
  return { runId, rcCode: shown, opStatus: OP_STATUS.done, execTimeMs: 0, queueTimeMs: 0 };
}

/** Schedules the run that follows a result. With `interval-origin`, the durations of the runs do not add up. */
export function scheduleNextRun(recurring: Recurring, nowMs: number): void {
  const { action, intervalMs } = recurring.job;
  recurring.firstAtMs ??= nowMs + startDelayMs(action);
  const sinceMs = nowMs - recurring.firstAtMs;
  const lateMs = action.attributes.CRM_meta_interval_origin === undefined ? 0 : sinceMs % intervalMs;
  recurring.nextAtMs = sinceMs < 0 ? recurring.firstAtMs : nowMs + intervalMs - lateMs;
}
