import type { OperationRecord } from '@holdfast/model';
import { mergeSort } from '../steps/merge-sort.ts';

/**
 * Sorts operations in execution order: by call id, or by transition if pending (call id -1). Call ids are per executor,
 * so records from different executors, such as a guest and its host, are compared by time. Completed records without a
 * call id, such as notifications, can make the comparison intransitive. `mergeSort` then gives the same result as
 * Pacemaker.
 */
export function sortOperations(operations: readonly OperationRecord[]): readonly OperationRecord[] {
  return operations.length < 2 ? operations : mergeSort(operations.toReversed(), compareOperations);
}

/** Returns a negative number if `a` was executed before `b`. */
export function compareOperations(a: OperationRecord, b: OperationRecord): number {
  const aCall = a.callId;
  const bCall = b.callId;
  if (aCall === -1 && bCall === -1) return 0;
  if (aCall >= 0 && bCall >= 0) {
    if (aCall !== bCall && sameExecutor(a, b)) return aCall - bCall;
    const aTime = a.lastRcChange ?? -1;
    const bTime = b.lastRcChange ?? -1;
    if (aTime >= 0 && bTime >= 0) return aTime - bTime;
    return 0;
  }
  return comparePending(a, b);
}

/** Returns whether two records were executed by the same node, or neither names a node. */
export function sameExecutor({ onNode: a }: OperationRecord, { onNode: b }: OperationRecord): boolean {
  return a === b || a?.toLowerCase() === b?.toLowerCase();
}

function comparePending(a: OperationRecord, b: OperationRecord): number {
  const aKey = transitionOf(a);
  const bKey = transitionOf(b);
  if (aKey === undefined || bKey === undefined) return 0;
  if (aKey.uuid !== bKey.uuid || aKey.transition === bKey.transition) {
    // Pending operations do not survive a leader change, so the pending one is the newer.
    return b.callId === -1 ? -1 : 1;
  }
  if ((aKey.transition >= 0 && aKey.transition < bKey.transition) || bKey.transition === -1) return -1;
  return 1;
}

/** Parses a record's transition from its transition magic, else its key. Old histories may be malformed. */
function transitionOf(record: OperationRecord): { transition: number; uuid: string } | undefined {
  const { transitionMagic: magic, transitionKey } = record;
  const parts = (magic === undefined ? transitionKey : magic.split(';', 2)[1])?.split(':');
  if (parts === undefined || parts.length < 4) return undefined;
  return { transition: Number(parts[1]), uuid: parts.slice(3).join(':') };
}
