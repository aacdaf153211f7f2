import type { OperationRecord } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { expectedRc } from './expected-rc.ts';

/** Returns whether an operation with `on-fail=block` has failed on a node. Such a failure never expires. */
export function hasBlockingFailure(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord | undefined,
): boolean {
  const blocking = resource.operations.filter(
    ({ definition }) => definition.attributes['on-fail'] === 'block',
  );
  if (blocking.length === 0) return false;
  const { historyId, configured } = resource;
  // Pacemaker lets a blocking failure expire for an instance of a unique clone, or after an earlier failure.
  if (state.pacemakerCompatible && historyId !== configured.id) return false;
  const failed =
    !state.pacemakerCompatible || record === undefined
      ? failedOperationsOn(node, historyId)
      : failedOperationsIn([record]);
  return blocking.some(({ name, intervalMs }) => failed.has(`${name} ${intervalMs}`));
}

/** Returns the failed operations in a history. The result is cached, because it is needed for every record. */
function failedOperationsOn(node: NodeInstance, historyId: string): ReadonlySet<string> {
  let failures = node.recordedFailures.get(historyId);
  if (failures === undefined) {
    failures = failedOperationsIn(
      node.status?.resources.findLast(({ id }) => id === historyId)?.operations ?? [],
    );
    node.recordedFailures.set(historyId, failures);
  }
  return failures;
}

function failedOperationsIn(records: readonly OperationRecord[]): ReadonlySet<string> {
  const failures = records.filter(isFailureRecord);
  return new Set(failures.map(({ operation, intervalMs }) => `${operation} ${intervalMs}`));
}

/** Returns whether a record is a failure: the `last_failure` entry, or a recurring operation's only entry. */
function isFailureRecord(record: OperationRecord): boolean {
  if (record.id.endsWith('_last_failure_0')) return true;
  return record.id === record.operationKey && record.rcCode !== expectedRc(record);
}
