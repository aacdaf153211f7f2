import type { ClusterInformation } from '@holdfast/model';
import { type PlannedCost, plannedCosts, reportedDatabases } from '@holdfast/replication';
import type { TransitionPreview } from '@holdfast/what-if';

/**
 * Returns what a drill would cost the databases.
 * @param killed the resources whose processes the drill kills. A primary loses its local data in a crash, even if it
 *   restarts on the same node.
 */
export function drillCosts(
  now: ClusterInformation,
  { steps }: TransitionPreview,
  killed: readonly string[],
): PlannedCost[] {
  return reportedDatabases(now).flatMap((database) => {
    const primary = database.reports.find(({ role }) => role === 'primary')?.node;
    const own = steps.filter(({ subject }) => subject === database.id);
    const absent = own.flatMap(({ kind, from }) => ((kind === 'stop' || kind === 'move') && from) || []);
    const demotes = killed.includes(database.id) || own.some(({ from }) => from === primary);
    return plannedCosts(database, { absent, demotes }, Date.now());
  });
}
