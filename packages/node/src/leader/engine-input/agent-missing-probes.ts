import { holdingSubject, OCF, OP_STATUS, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import { newestRecord } from '../../member/operation-history.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { ReportedState } from '../members/report-registry.ts';

const REASON = 'no longer installed, but the resource may still be running on this node';

/**
 * Turns "not installed" probe results into failures where the resource may still be running. An agent that is missing,
 * or lacks a dependency, cannot determine whether the service runs. If the resource was never granted to the node, or
 * the host has booted since, it is not running, and the policy engine rightly treats it as stopped. But if the log
 * shows a grant during this boot, the software may have been removed after the start. The probe then counts as failed,
 * so the resource is stopped on the node, and the node is fenced if the stop fails too. "Invalid parameter" is
 * handled alike, because the policy engine reads it as stopped too.
 */
export function withAgentMissingFailures(
  state: Pick<ReplicatedState, 'holders'>,
  node: string,
  { histories: reported, bootSince }: ReportedState,
): readonly ResourceHistory[] {
  const histories = [...reported.values()];
  if (!histories.some(endsWithMaskedProbe)) return histories;
  const held = new Set<string>();
  for (const [instance, holders] of state.holders)
    if (holders.some((each) => each.node === node && each.incarnation >= bootSince))
      held.add(holdingSubject(instance).resource);
  return histories.map((history) => {
    const mayBeRunning = endsWithMaskedProbe(history) && held.has(holdingSubject(history.id).resource);
    return mayBeRunning ? { ...history, operations: history.operations.map(failed) } : history;
  });
}

function endsWithMaskedProbe(history: ResourceHistory): boolean {
  const newest = newestRecord(history);
  return newest?.intervalMs === 0 && isMasked(newest);
}

function isMasked({ operation, rcCode }: OperationRecord): boolean {
  return operation === 'monitor' && (rcCode === OCF.notInstalled || rcCode === OCF.invalidParameter);
}

function failed(record: OperationRecord): OperationRecord {
  if (!isMasked(record)) return record;
  const rcCode = OCF.error;
  const opStatus = OP_STATUS.error;
  const transitionMagic = `${opStatus}:${rcCode};${record.transitionKey}`;
  return {
    ...record,
    rcCode,
    opStatus,
    transitionMagic,
    ...(record.rcCode === OCF.notInstalled ? { exitReason: REASON } : {}),
  };
}
