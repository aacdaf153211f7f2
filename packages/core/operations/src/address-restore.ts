import { isOwnAddressAgent, OCF, OP_STATUS, PARTLY_DELETED_EXIT_CODE } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { ResourceSlot } from './resource-slot.ts';
import { timeoutFor } from './started-instance.ts';

/*
 * A network manager deletes the addresses that it does not know whenever it configures an interface. Restarting the
 * group of a virtual IP for that would turn the host's routine into an outage. A recurring monitor that misses the
 * address therefore continues with a start of that address alone, whose result stands for the monitor's. The monitor
 * cannot add the address itself: its process may be abandoned, and could then do so after a stop.
 */

type Running = NonNullable<ResourceSlot['running']>;

/** An address that is deleted more often than this has failed: something on the host is fighting the cluster. */
const MAX_RESTORES = 5;
const WINDOW_MS = 10 * 60_000;

/** The meta attributes that describe the monitor, or that would let the start skip its conflict check or be hosted. */
const NOT_PASSED_ON = /^CRM_meta_(name|interval|guarantee|address_probed|previous_node)$/;

/** Returns true if the recurring monitor of a healthy virtual IP or set has just found an address deleted. */
export function isDeletedAddress(
  slot: ResourceSlot,
  { job, restores }: Running,
  result: AgentResult,
): boolean {
  if (!isOwnAddressAgent(slot.history.resource) || restores) return false;
  if (job.operation !== 'monitor' || job.intervalMs === 0 || job.targetRc !== OCF.ok) return false;
  const isMissing = result.rcCode === OCF.notRunning || result.rcCode === PARTLY_DELETED_EXIT_CODE;
  if (result.opStatus !== OP_STATUS.done || !isMissing) return false;
  // A stop removes the recurring operations as soon as it is admitted, and a reported failure is the leader's to handle.
  return slot.recurringOf(job) !== undefined && !slot.hasFailedMonitor;
}

/** Counts an attempt to restore the address. Returns false if there have been too many. */
export function countRestore(slot: ResourceSlot, nowMs: number): boolean {
  slot.restoredAtMs = slot.restoredAtMs.filter((atMs) => nowMs - atMs < WINDOW_MS);
  return slot.restoredAtMs.length < MAX_RESTORES && slot.restoredAtMs.push(nowMs) > 0;
}

/** Returns the monitor's result with the reason why the address is not restored again. */
export function deletedTooOften(result: AgentResult): AgentResult {
  const often = `more than ${MAX_RESTORES} times in ${WINDOW_MS / 60_000} minutes`;
  return { ...result, exitReason: `the address was deleted ${often}: find the program that removes it` };
}

/** Returns the start that restores the address. */
export function restoreRun(slot: ResourceSlot, { runId, job, attributes: ofMonitor }: Running): AgentRun {
  const timeoutMs = timeoutFor('start', job.timeoutMs, slot.instance);
  const attributes = {
    ...Object.fromEntries(Object.entries(ofMonitor).filter(([name]) => !NOT_PASSED_ON.test(name))),
    CRM_meta_timeout: String(timeoutMs),
    CRM_meta_restore: 'true',
  };
  const agent = { class: 'ocf', provider: 'holdfast', type: slot.history.resource.type };
  return { runId, ...agent, resource: slot.id, operation: 'start', intervalMs: 0, timeoutMs, attributes };
}

/** Returns the monitor's result, given that of the start. A failed start may have added the address: not "stopped". */
export function resultOfRestore(result: AgentResult): AgentResult {
  const { runId, opStatus, rcCode, execTimeMs, queueTimeMs, unknown, agentFault } = result;
  if (opStatus === OP_STATUS.cancelled || (opStatus === OP_STATUS.done && rcCode === OCF.ok)) return result;
  const exitReason = `the address was deleted, and not restored: ${result.exitReason ?? `exit code ${rcCode}`}`;
  const failure = { opStatus: OP_STATUS.done, rcCode: OCF.error, exitReason };
  return {
    runId,
    execTimeMs,
    queueTimeMs,
    ...failure,
    ...(unknown && { unknown }),
    ...(agentFault && { agentFault }),
  };
}
