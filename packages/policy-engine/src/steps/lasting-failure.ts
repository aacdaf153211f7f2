import type { OperationRecord } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { expectedRc } from './expected-rc.ts';

/**
 * True if an operation with on-fail=block is recorded to have failed on a node: that stays until an operator clears it,
 * whatever the failure timeout.
 */
export function hasLastingFailure(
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
  // Pacemaker lets the failure expire for an instance of a unique clone, or after an earlier failure.
  if (state.pacemakerCompatible && historyId !== configured.id) return false;
  const failed =
    !state.pacemakerCompatible || record === undefined ? keptFailures(node, historyId) : keptOf([record]);
  return blocking.some(({ name, intervalMs }) => failed.has(`${name} ${intervalMs}`));
}

/** Asked for with every operation of a history, of which there may be very many. */
function keptFailures(node: NodeInstance, historyId: string): ReadonlySet<string> {
  let kept = node.keptFailures.get(historyId);
  if (kept === undefined) {
    kept = keptOf(node.status?.resources.findLast(({ id }) => id === historyId)?.operations ?? []);
    node.keptFailures.set(historyId, kept);
  }
  return kept;
}

function keptOf(records: readonly OperationRecord[]): ReadonlySet<string> {
  const kept = records.filter(isKeptFailure);
  return new Set(kept.map(({ operation, intervalMs }) => `${operation} ${intervalMs}`));
}

/** True for the record that is kept of a failure beside that of the last result; a recurring operation has one only. */
function isKeptFailure(record: OperationRecord): boolean {
  if (record.id.endsWith('_last_failure_0')) return true;
  return record.id === record.operationKey && record.rcCode !== expectedRc(record);
}
