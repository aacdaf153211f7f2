import type { ClusterInformation } from '@holdfast/model';
import { type PlannedChange, reportedDatabases } from '@holdfast/replication';
import { executionDate } from '../effective-time.ts';
import { settle, withoutExited } from './settle.ts';

/** Returns what the transitions from one state to another do to each database that loses an instance or its primary. */
export function databaseChanges(
  now: ClusterInformation,
  after: ClusterInformation,
): Map<string, PlannedChange> {
  const changes = new Map<string, PlannedChange>();
  // A node that leaves has no report afterwards.
  const databases = reportedDatabases(now).filter(({ reports }) => reports.length > 0);
  if (databases.length === 0) return changes;
  const nowSeconds = executionDate(now) ?? 0;
  const [baseline, changed] = [now, after].map((each) => settle(each, nowSeconds).active);
  for (const { id, reports } of databases) {
    const [before, then] = [baseline?.get(id), changed?.get(id)].map((each) => each && withoutExited(each));
    if (!before || !then) continue;
    // An instance that is already stopping still has a report, and must not count as one that remains.
    const absent = reports.map(({ node }) => node).filter((node) => !then.nodes.includes(node));
    const demotes = before.promoted.some((node) => !then.promoted.includes(node));
    // The agents may change their scores before the promotion, so the successor is not certain.
    const likelySuccessor = demotes ? then.promoted[0] : undefined;
    if (demotes || absent.some((node) => before.nodes.includes(node)))
      changes.set(id, { absent, demotes, likelySuccessor });
  }
  return changes;
}
