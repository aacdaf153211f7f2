import { isBrokenAgentRecord, isFailedMigration, type ReportedState } from '@holdfast/cluster-state';
import { OCF, type OperationRecord, type ResourceHistory, scoreOr } from '@holdfast/model';
import type { FailureReport } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';
import type { StatusView } from './status-view.ts';

/** Returns each node's failures with their fail counts, including counts that have outlived their record. */
export function failureReports({ replica }: StatusView, { reports, planner }: LeaderView): FailureReport[] {
  const failures: FailureReport[] = [];
  for (const { name, incarnation, status } of replica.state.members.values()) {
    // Skip a node that reported after it was declared lost, because no cleanup can reach it once it is off.
    const entry = status === 'admitted' ? reports.current(name, incarnation) : undefined;
    if (entry) failures.push(...recorded(name, entry), ...onlyCounted(name, entry));
  }
  return failures.map((failure) => {
    if (isAvoided(replica, planner, failure)) return { ...failure, isAvoided: true };
    const retry = planner.retries.next(failure.resource);
    const isRetried = retry?.obstacle === undefined && retry?.nodes.includes(failure.node);
    return retry && isRetried ? { ...failure, retryInMs: retry.inMs } : failure;
  });
}

/** Returns true if the resource has left the node after a crash loop, and another node runs it. */
function isAvoided(
  { state }: StatusView['replica'],
  { kept }: LeaderView['planner'],
  { resource, node }: FailureReport,
): boolean {
  if (!kept[0]?.answer.avoided?.some((each) => each.instance === resource && each.node === node))
    return false;
  const owners = state.owners.get(resource) ?? [];
  return owners.length > 0 && owners.every((each) => each.node !== node);
}

/** Returns the last failure. A failed migration step has its own record until the next start or stop. */
function lastFailure(history: ResourceHistory | undefined): OperationRecord | undefined {
  return history?.operations.findLast(
    (each) => each.id.endsWith('_last_failure_0') || isFailedMigration(each),
  );
}

function recorded(node: string, { histories, attributes }: ReportedState): FailureReport[] {
  const failures: FailureReport[] = [];
  for (const history of histories.values()) {
    const record = lastFailure(history);
    if (record) {
      failures.push({
        resource: history.id,
        node,
        operation: record.operation,
        rcCode: record.rcCode,
        exitReason: record.exitReason ?? null,
        failCount: countOf(attributes[`fail-count-${history.id}#${record.operation}_${record.intervalMs}`]),
        atMs: (record.lastRcChange ?? 0) * 1000,
        ...(isBrokenAgentRecord(record) && { isAgentBroken: true }),
      });
    }
  }
  return failures;
}

/** Returns the fail counts without a failure record, which a daemon restart or a later failure has removed. */
function onlyCounted(node: string, { histories, attributes }: ReportedState): FailureReport[] {
  const failures: FailureReport[] = [];
  for (const [name, value] of Object.entries(attributes)) {
    if (!name.startsWith('fail-count-')) continue;
    const found = /^fail-count-((.+)#(.+)_(\d+))$/.exec(name);
    const [, key = '', resource = '', operation = '', intervalMs] = found ?? [];
    if (!found) continue;
    const failure = lastFailure(histories.get(resource));
    if (failure?.operation === operation && failure.intervalMs === Number(intervalMs)) continue;
    failures.push({
      resource,
      node,
      operation,
      rcCode: OCF.unknown,
      exitReason: null,
      failCount: countOf(value),
      atMs: Number(/^\d{1,12}$/.exec(attributes[`last-failure-${key}`] ?? '')?.[0] ?? 0) * 1000,
    });
  }
  return failures;
}

/** Anyone can set the attribute, so it is read as the policy engine reads it. */
function countOf(value: string | undefined): number {
  return scoreOr(value, 0);
}
