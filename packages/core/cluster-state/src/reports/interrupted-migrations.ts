import { OCF, OP_STATUS, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import type { Owner } from '@holdfast/protocol/log';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import { isNotInstalled, newestRecord, provesStopped } from './history-records.ts';
import { progressOf } from './migration-progress.ts';

type OwnedState = Pick<ReplicatedState, 'owners' | 'ownershipRecords' | 'members'>;

/** Returns true if the history on a migration target ends with a successful `migrate_from` or `start`. */
export function hasArrived({ operations }: ResourceHistory): boolean {
  const steps = operations.filter(({ operation }) =>
    /^(start|stop|migrate_to|migrate_from)$/.test(operation),
  );
  const last = steps.reduce<OperationRecord | undefined>(
    (newest, each) => (newest && newest.callId > each.callId ? newest : each),
    undefined,
  );
  return last !== undefined && /^(start|migrate_from)$/.test(last.operation) && hasSucceeded(last);
}

function hasSucceeded({ opStatus, rcCode }: OperationRecord): boolean {
  return opStatus === OP_STATUS.done && rcCode === OCF.ok;
}

/** Returns true if the newest record is a successful start or monitor. */
export function isFoundActive(history: ResourceHistory | undefined): boolean {
  const newest = history && newestRecord(history);
  return newest !== undefined && /^(monitor|start)$/.test(newest.operation) && hasSucceeded(newest);
}

/**
 * Returns true if the target of a live migration may have part of an instance that will never be completed. Only a stop
 * removes that part: a probe reports a paused, half-transferred guest as running, and a start then does nothing.
 *
 * @param atSource the instance's history as reported by the current incarnation of the source, if any
 */
export function isInterrupted(
  { owners, members }: OwnedState,
  { from, node: target }: Owner,
  history: ResourceHistory,
  atSource: ResourceHistory | undefined,
): boolean {
  if (from === undefined || hasArrived(history) || isNotInstalled(history)) return false;
  // The source has finished its part and has no instance, so a probe of the target decides.
  if (progressOf(atSource, target) === 'gone') return false;
  const source = members.get(from.node);
  const isPresent = source?.status === 'admitted';
  // A restarted source has no record of the migration, so a start on the target would merely wait for its probe.
  if (source?.incarnation !== from.incarnation && !isFoundActive(atSource)) return true;
  // The source still owns the instance, so the policy engine can decide from the histories of both nodes.
  if (isPresent && owners.get(history.id)?.some(({ node }) => node === from.node)) return false;
  return !isPresent || source.incarnation !== from.incarnation || !provesStopped(history);
}

/** Adds a failed `migrate_from` to the target's history, so that the policy engine stops the instance there. */
export function withFailedMigration(history: ResourceHistory, source: string): ResourceHistory {
  const newest = newestRecord(history);
  if (newest === undefined || newest.opStatus === OP_STATUS.pending) return history;
  // A failed stop already triggers its own recovery.
  if (newest.operation === 'stop' && !hasSucceeded(newest)) return history;
  const transitionKey = `0:0:${OCF.ok}:interrupted`;
  const id = `${history.id}_migrate_from_0`;
  const failure: OperationRecord = {
    id,
    operation: 'migrate_from',
    operationKey: id,
    intervalMs: 0,
    callId: newest.callId + 1,
    // Call ids order only the records of one node, so this record must name the same node as the newest one.
    ...(newest.onNode === undefined ? {} : { onNode: newest.onNode }),
    rcCode: OCF.error,
    opStatus: OP_STATUS.error,
    transitionKey,
    transitionMagic: `${OP_STATUS.error}:${OCF.error};${transitionKey}`,
    exitReason: `the live migration from ${source} was interrupted`,
  };
  return { ...history, operations: [...history.operations.filter((each) => each.id !== id), failure] };
}

/** Yields the instances whose live migration is not known to be complete, with the target's ownership record. */
export function* openMigrations({
  owners,
  ownershipRecords,
}: OwnedState): Generator<[string, Required<Pick<Owner, 'from'>> & Owner]> {
  for (const instance of ownershipRecords.arriving)
    for (const { from, ...owner } of owners.get(instance) ?? [])
      if (from) yield [instance, { ...owner, from }];
}

/** Returns the instances that a lost node may still be migrating. No stop on the target is final before fencing. */
export function sentByLostNodes(state: OwnedState): string[] {
  return [...openMigrations(state)]
    .filter(([, { from }]) => state.members.get(from.node)?.status === 'lost')
    .filter(([instance, { from }]) => state.owners.get(instance)?.some(({ node }) => node === from.node))
    .map(([instance]) => instance);
}
