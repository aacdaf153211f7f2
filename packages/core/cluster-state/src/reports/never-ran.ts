import {
  hasFailed,
  OCF,
  OP_STATUS,
  type OperationRecord,
  ownershipSubject,
  type ResourceHistory,
} from '@holdfast/model';
import type { NodeRecord } from '../replicated/node-record.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import { newestRecord } from './history-records.ts';
import type { ReportedState } from './report-registry.ts';

/** OCF codes of an unusable agent: bad arguments, unimplemented, no permission, not installed, not configured. */
const UNUSABLE: ReadonlySet<number> = new Set([2, 3, 4, 5, 6]);

/**
 * Returns true if a resource was neither started nor found on a node since its host last booted.
 *
 * A node is fenced only for a resource that may be running. A start counts as running once it is granted in the log,
 * which is before it is sent. An instance found by a probe is remembered by the node and reported with each history
 * until it is confirmed stopped. So if the log has no grant and the node knows of no instance, none exists, and a
 * failed stop indicates only a problem with the agent or its parameters.
 */
export function neverRan(
  { ownershipRecords }: Pick<ReplicatedState, 'ownershipRecords'>,
  { name }: Pick<NodeRecord, 'name'>,
  { bootSince }: Pick<ReportedState, 'bootSince'>,
  history: ResourceHistory,
): boolean {
  if (history.copy !== undefined) return false;
  return !ownershipRecords.wasGranted(ownershipSubject(history.id).resource, name, bootSince);
}

/** Returns the failed stop or probe which shows that the agent cannot manage the resource on this node, if any. */
export function unusableAgentFailure(history: ResourceHistory): OperationRecord | undefined {
  const newest = newestRecord(history);
  if (!newest || newest.opStatus === OP_STATUS.pending) return undefined;
  if (newest.operation === 'stop')
    return hasFailed(newest.opStatus, newest.rcCode, OCF.ok) ? newest : undefined;
  const isProbe = newest.operation === 'monitor' && newest.intervalMs === 0;
  return isProbe && UNUSABLE.has(newest.rcCode) ? newest : undefined;
}

/**
 * Returns the policy engine's history for a resource that never ran. If the agent is unusable, the resource appears
 * stopped and unable to start, as if the agent were not installed.
 */
export function asNeverRan(history: ResourceHistory): ResourceHistory {
  const failure = unusableAgentFailure(history);
  if (failure === undefined) return { ...history, neverRan: true };
  const [opStatus, rcCode] = [OP_STATUS.done, OCF.notInstalled];
  const probe: OperationRecord = {
    ...failure,
    id: `${history.id}_last_0`,
    operation: 'monitor',
    operationKey: `${history.id}_monitor_0`,
    rcCode,
    opStatus,
    transitionMagic: `${opStatus}:${rcCode};${failure.transitionKey}`,
  };
  return { ...history, operations: [probe], neverRan: true };
}

/** Returns why the agent cannot manage a resource on a node where it never ran, or undefined if it can. */
export function whyUnusable(
  state: Pick<ReplicatedState, 'ownershipRecords'>,
  member: Pick<NodeRecord, 'name'>,
  entry: Pick<ReportedState, 'bootSince'>,
  history: ResourceHistory,
): string | undefined {
  const failure = history.triedWith === undefined ? undefined : unusableAgentFailure(history);
  if (failure === undefined || !neverRan(state, member, entry, history)) return undefined;
  const { operation, rcCode, exitReason } = failure;
  return `${member.name}: ${exitReason ?? `${operation} failed with exit code ${rcCode}`}`;
}
