import {
  isBrokenAgentRecord,
  isNotInstalled,
  type ReplicatedState,
  type ReportedState,
} from '@holdfast/cluster-state';
import {
  OCF,
  OP_STATUS,
  type OperationRecord,
  ownershipSubject,
  promotedOwnership,
  type ResourceHistory,
} from '@holdfast/model';

const REASON = 'no longer installed, but the resource may still be running on this node';

/**
 * Turns "not installed" probe results into failures where the resource may still be running. An agent that is missing,
 * or lacks a dependency, cannot determine whether the service runs. If the resource was never granted to the node, or
 * the host has booted since, it is not running, and the policy engine rightly treats it as stopped. But if the log
 * shows a grant during this boot, the software may have been removed after the start. The probe then counts as failed,
 * so the resource is stopped on the node, or blocked if its agent cannot run.
 */
export function withAgentMissingFailures(
  histories: readonly ResourceHistory[],
  state: Pick<ReplicatedState, 'owners'>,
  node: string,
  { bootSince }: ReportedState,
): readonly ResourceHistory[] {
  if (!histories.some(isNotInstalled)) return histories;
  const held = new Set<string>();
  for (const [instance, owners] of state.owners)
    if (owners.some((each) => each.node === node && each.incarnation >= bootSince))
      held.add(ownershipSubject(instance).resource);
  return histories.map((history) => {
    const mayBeRunning = isNotInstalled(history) && held.has(ownershipSubject(history.id).resource);
    return mayBeRunning ? { ...history, operations: history.operations.map(failed) } : history;
  });
}

/** Lets an instance whose probe could not run keep the promoted role that the log has granted to its node. */
export function withGrantedRole(
  history: ResourceHistory,
  { owners }: Pick<ReplicatedState, 'owners'>,
  node: string,
): ResourceHistory {
  const isUnprobed = (record: OperationRecord) =>
    isBrokenAgentRecord(record) && record.operation === 'monitor' && record.rcCode === OCF.error;
  if (!history.operations.some(isUnprobed)) return history;
  const promoted = owners.get(promotedOwnership(ownershipSubject(history.id).resource)) ?? [];
  if (!promoted.some((each) => each.node === node)) return history;
  const operations = history.operations.map((each) =>
    isUnprobed(each) ? { ...each, rcCode: OCF.promoted } : each,
  );
  return { ...history, operations };
}

function failed(record: OperationRecord): OperationRecord {
  if (record.operation !== 'monitor' || record.rcCode !== OCF.notInstalled) return record;
  const rcCode = OCF.error;
  const isBroken = isBrokenAgentRecord(record);
  const opStatus = isBroken ? record.opStatus : OP_STATUS.error;
  const transitionMagic = `${opStatus}:${rcCode};${record.transitionKey}`;
  return { ...record, rcCode, opStatus, transitionMagic, ...(!isBroken && { exitReason: REASON }) };
}
