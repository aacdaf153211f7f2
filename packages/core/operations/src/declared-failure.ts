import { OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { localJob } from './command-job.ts';
import type { ExecutedOperation } from './operation-history.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';

/** The operation and reason that Pacemaker records (`fail_lrm_resource`), which monitoring scripts look for. */
const OPERATION = 'asyncmon';
const REASON = 'Simulated failure';
/** In place of who has declared a failure: the instance has stopped for a restart in place, and did not start again. */
export const INTERRUPTED = 'a restart without quorum has left it stopped';

/**
 * Builds the record of a manually declared failure, as if an unscheduled monitor had returned an error.
 * @param by who declared it, as returned by `declarer`
 */
export function declaredFailure(
  slot: ResourceSlot,
  node: string,
  callId: number,
  beganAt: number,
  by: string,
): { readonly job: Job; readonly executed: ExecutedOperation; readonly result: AgentResult } {
  const operationKey = `${slot.id}_${OPERATION}_0`;
  const job = localJob({ ...slot.lastAction, id: 0, operation: OPERATION, operationKey }, 0, OCF.ok);
  const { action, operation, intervalMs, targetRc, transitionKey } = job;
  const executed = { action, operation, intervalMs, targetRc, transitionKey, callId, node, beganAt };
  const result: AgentResult = {
    runId: 0,
    rcCode: OCF.error,
    opStatus: OP_STATUS.done,
    execTimeMs: 0,
    queueTimeMs: 0,
    exitReason: by === INTERRUPTED ? by : `${REASON}${by && `, declared by ${by}`}`,
  };
  return { job, executed, result };
}

/** Returns who declared an instance failed. Empty for a command on its own host, usually run by the agent. */
export function declarer({ origin }: { readonly origin: string }): string {
  return origin === 'agent' ? '' : origin;
}

/** Returns a sentence that describes the newest record of a history, if that is a declared failure. */
export function declaredFailureIn({ id, operations }: ResourceHistory, node: string): string | undefined {
  const last = operations.at(-1);
  if (last?.operation !== OPERATION) return undefined;
  if (last.exitReason === INTERRUPTED) return `${id} on ${node} has failed: ${INTERRUPTED}`;
  const by = last.exitReason?.slice(REASON.length).replace(/^, declared/, '') || ' by crm_resource --fail';
  return `${id} on ${node} was declared failed${by}`;
}
