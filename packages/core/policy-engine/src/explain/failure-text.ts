import { ocfCodeText } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

export const FAILURE_SOURCES: ReadonlySet<string> = new Set([
  'migration threshold',
  'hard-error',
  'fatal-error',
  'stop failed',
  'failed with on-fail=migrate',
]);

/** Describes a resource's last failure on a node, preferring the agent's exit reason. Undefined if there is none. */
export function describeFailure(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
): string | undefined {
  const own = state.failedOperations.filter((each) => each.node === node && each.resource.id === resource.id);
  const last = own.sort((a, b) => a.record.callId - b.record.callId).at(-1)?.record;
  if (last === undefined) return undefined;
  const reason = last.exitReason?.trim() || ocfCodeText(last.rcCode) || `exit code ${last.rcCode}`;
  return `${last.operation} operation failed: ${reason}`;
}
