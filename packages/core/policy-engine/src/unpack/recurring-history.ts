import { OCF, OP_STATUS, type OperationRecord } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createAction, operationKey } from '../steps/create-action.ts';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Creates optional actions for the recurring operations that a node's history shows as active, so that later stages can
 * see them. An operation is active if it was recorded after the last start and the last stop.
 */
export function unpackActiveRecurring(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  operations: readonly OperationRecord[],
): void {
  if (!node.online || !operations.some(({ intervalMs }) => intervalMs !== 0)) return;
  const { startIndex, stopIndex } = activeRange(operations);
  operations.forEach((record, position) => {
    // A stop ended the recurring operations recorded before it. Only later stopped-role monitors are active.
    if (startIndex < stopIndex && position <= stopIndex) return;
    if (position < startIndex || record.intervalMs === 0 || record.opStatus === OP_STATUS.pending) return;
    const key = operationKey(resource.id, record.operation, record.intervalMs);
    createAction(context.state, {
      resource,
      key,
      task: record.operation,
      node,
      optional: true,
      intervalMs: record.intervalMs,
    });
  });
}

/** Returns the positions of the last start, explicit or implied, and of the last stop, or -1 for none. */
export function activeRange(operations: readonly OperationRecord[]): {
  startIndex: number;
  stopIndex: number;
} {
  let startIndex = -1;
  let stopIndex = -1;
  let byMonitor = -1;
  let byRole = -1;
  operations.forEach((record, position) => {
    const { operation, rcCode } = record;
    if (operation === 'stop' && record.opStatus === OP_STATUS.done) stopIndex = position;
    else if (operation === 'start' || operation === 'migrate_from') startIndex = position;
    else if (operation === 'promote' || operation === 'demote') byRole = position;
    else if (
      operation === 'monitor' &&
      byMonitor <= stopIndex &&
      (rcCode === OCF.ok || rcCode === OCF.promoted)
    ) {
      byMonitor = position;
    }
  });
  // Without a start in the history, a role change or a successful monitor implies one.
  if (startIndex === -1) startIndex = byRole !== -1 ? byRole : byMonitor;
  return { startIndex, stopIndex };
}
