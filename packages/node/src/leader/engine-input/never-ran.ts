import { hasFailed, OCF, OP_STATUS, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import { newestRecord } from '../../member/operation-history.ts';
import { holdingSubject } from '../../replicated/configuration-facts.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { BoardEntry } from '../members/member-board.ts';

/** Members from this level on say which copies they know of. */
const TELLS_COPIES = 2;

/** Exit codes by which an agent says that it cannot work: parameters, action, rights, programs, configuration. */
const UNUSABLE: ReadonlySet<number> = new Set([2, 3, 4, 5, 6]);

/**
 * True if nothing of a resource was ever brought to a member on the present boot of its machine, nor found there.
 *
 * Rule: only what may run can cost a machine. A start counts as running from the moment it is granted in the log, which
 * is before it is sent; what a probe finds the member remembers, and says so with each history, for as long as it is
 * not proven gone. So where the log has no grant and the member knows of no copy, there is none, and a stop that fails
 * says something about the agent and its parameters only.
 */
export function neverRan(
  { holdings }: Pick<ReplicatedState, 'holdings'>,
  { name, featureLevel }: Pick<MemberRecord, 'name' | 'featureLevel'>,
  { bootSince }: Pick<BoardEntry, 'bootSince'>,
  history: ResourceHistory,
): boolean {
  if (featureLevel < TELLS_COPIES || history.copy !== undefined) return false;
  return !holdings.wasGranted(holdingSubject(history.id).resource, name, bootSince);
}

/** The failure by which a member says that it cannot do anything with a resource; undefined when there is none. */
export function unusable(history: ResourceHistory): OperationRecord | undefined {
  const newest = newestRecord(history);
  if (!newest || newest.opStatus === OP_STATUS.pending) return undefined;
  if (newest.operation === 'stop')
    return hasFailed(newest.opStatus, newest.rcCode, OCF.ok) ? newest : undefined;
  const isProbe = newest.operation === 'monitor' && newest.intervalMs === 0;
  return isProbe && UNUSABLE.has(newest.rcCode) ? newest : undefined;
}

/**
 * The history of what never ran, for the policy engine: where the agent cannot do anything with it the resource is
 * stopped and cannot be started, as if the agent were not installed.
 */
export function asNeverRan(history: ResourceHistory): ResourceHistory {
  const failure = unusable(history);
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

/**
 * The agent's own reason why a resource that never ran on a member cannot be used there; undefined if there is none.
 */
export function whyUnusable(
  state: Pick<ReplicatedState, 'holdings'>,
  member: Pick<MemberRecord, 'name' | 'featureLevel'>,
  entry: Pick<BoardEntry, 'bootSince'>,
  history: ResourceHistory,
): string | undefined {
  const failure = history.triedWith === undefined ? undefined : unusable(history);
  if (failure === undefined || !neverRan(state, member, entry, history)) return undefined;
  const { operation, rcCode, exitReason } = failure;
  return `${member.name}: ${exitReason ?? `its agent ends ${operation} with exit code ${rcCode}`}`;
}
