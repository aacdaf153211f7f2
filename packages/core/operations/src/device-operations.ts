import { OCF, OP_STATUS, parseDurationMs } from '@holdfast/model';
import type { AgentResult, FenceResult } from '@holdfast/ports';
import type { Job, ResourceSlot } from './resource-slot.ts';
import type { AgentOutbox } from './runner.ts';

/** Default total number of attempts of a failing device monitor (`pcmk_monitor_retries`). */
const MONITOR_ATTEMPTS = 2;

/**
 * Runs an operation of a fence device, which has no process. A start or recurring monitor checks that the agent
 * responds; a stop or probe only touches memory. Returns the result if it is known immediately.
 */
export function runDevice(
  slot: ResourceSlot,
  job: Job,
  runId: number,
  outbox: AgentOutbox,
): AgentResult | undefined {
  const { operation, intervalMs, timeoutMs, action } = job;
  if (operation === 'start' || (operation === 'monitor' && intervalMs > 0)) {
    const { attributes } = action;
    const parameters = Object.entries(attributes).filter(([name]) => !/^(CRM_meta_|pcmk_|crm_)/.test(name));
    const run = {
      runId,
      agent: slot.history.resource.type,
      device: slot.id,
      action: attributes.pcmk_monitor_action ?? 'monitor',
      parameters: Object.fromEntries(parameters),
      // `pcmk_monitor_timeout` limits one run of the agent, while the operation's timeout covers all attempts.
      timeoutMs: parseDurationMs(attributes.pcmk_monitor_timeout ?? '') || timeoutMs,
      attempts: Math.max(1, Number(attributes.pcmk_monitor_retries) || MONITOR_ATTEMPTS),
    };
    outbox.emit({ kind: 'runFence', run });
    return undefined;
  }
  const probed = slot.deviceRegistered ? OCF.ok : OCF.notRunning;
  const rcCode = operation === 'monitor' ? probed : OCF.ok;
  if (operation === 'stop') slot.deviceRegistered = false;
  return { runId, rcCode, opStatus: OP_STATUS.done, execTimeMs: 0, queueTimeMs: 0 };
}

/** Converts a fence agent's result into an operation result of the device resource. */
export function agentResultOf(slot: ResourceSlot, result: FenceResult): AgentResult {
  const ok = result.rcCode === 0;
  if (ok) slot.deviceRegistered = true;
  const opStatus = ok ? OP_STATUS.done : result.timedOut ? OP_STATUS.timeout : OP_STATUS.error;
  const { runId, execTimeMs, reason } = result;
  const rcCode = ok ? OCF.ok : OCF.error;
  const agent = { runId, rcCode, opStatus, execTimeMs, queueTimeMs: 0 };
  return reason === undefined ? agent : { ...agent, exitReason: reason };
}
