import { OCF, type OperationRecord, ocfCodeText, operationStatusText } from '@holdfast/model';
import {
  type ClusterState,
  failCount,
  type NodeInstance,
  type ResourceInstance,
} from '@holdfast/policy-engine';

/** The history of one resource on one node. */
export interface ShownHistory {
  readonly resource: ResourceInstance;
  readonly failCount: number;
  readonly lastFailureSeconds: number;
  readonly operations: readonly OperationRecord[];
}

/** Indexes primitives by id and history id. If several share an id, the first one wins. */
function primitivesByHistory({ allResources }: ClusterState): Map<string, ResourceInstance> {
  const found = new Map<string, ResourceInstance>();
  for (const each of allResources)
    if (each.isPrimitive)
      for (const name of [each.id, each.historyId]) if (!found.has(name)) found.set(name, each);
  return found;
}

/**
 * Returns the resources that have failed on each online node, in the order of the status section. With
 * `withOperations`, returns the resources that have run an operation on any node instead.
 */
export function historiesByNode(
  state: ClusterState,
  withOperations: boolean,
): { readonly node: NodeInstance; readonly resources: readonly ShownHistory[] }[] {
  const known = primitivesByHistory(state);
  return state.input.status.nodes.flatMap((status) => {
    const node = state.nodesById.get(status.id) ?? state.nodesByName.get(status.name);
    if (node === undefined) return [];
    const resources = status.resources.flatMap((history): ShownHistory[] => {
      const resource = known.get(history.id);
      if (resource === undefined) return [];
      const { count, lastFailure } = failCount(state, resource, node, { effective: true, fillers: true });
      const failures =
        node.online && count > 0
          ? { failCount: count, lastFailureSeconds: lastFailure }
          : { failCount: 0, lastFailureSeconds: 0 };
      const operations = withOperations ? history.operations.filter(isListed) : [];
      if ((withOperations ? operations.length : failures.failCount) === 0) return [];
      return [{ resource, ...failures, operations: operations.sort((a, b) => a.callId - b.callId) }];
    });
    return resources.length === 0 ? [] : [{ node, resources }];
  });
}

/** Returns false for notifications, and for probes that found nothing. */
function isListed(record: OperationRecord): boolean {
  return record.operation !== 'notify' && !(taskName(record) === 'probe' && record.rcCode === OCF.notRunning);
}

/** Returns the name of an operation. A monitor without an interval is a probe. */
export function taskName({ operation, intervalMs }: OperationRecord): string {
  return operation === 'monitor' && intervalMs === 0 ? 'probe' : operation;
}

/** One failed operation as the status display shows it. */
export interface ShownFailure {
  readonly record: OperationRecord;
  readonly node: NodeInstance;
  readonly exitText: string;
  readonly statusText: string;
}

/** Returns the failed operations found in the histories. */
export function shownFailures(state: ClusterState): ShownFailure[] {
  return state.failedOperations.map(({ node, record }) => ({
    record,
    node,
    exitText: exitText(record.rcCode),
    statusText: operationStatusText(record.opStatus) ?? 'UNKNOWN!',
  }));
}

/** Returns Pacemaker's description of an exit code. For code 190, Pacemaker prints only the symbolic name. */
function exitText(rcCode: number): string {
  return rcCode === OCF.degraded ? 'OCF_DEGRADED' : (ocfCodeText(rcCode) ?? 'unknown');
}
