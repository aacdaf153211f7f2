import type { ControlClient } from '@holdfast/client';
import type { DisplayReader } from '../reading/display-reader.ts';
import { type DatabaseView, readDatabases, withForecast } from './read-databases.ts';
import { constraintExpiries } from './temporary-constraints.ts';

/**
 * Reads the databases as `db status` and the dashboard show them. Returns undefined if the cluster does not give out
 * its state, as to a user who may not see previews. @throws HoldfastError
 */
export async function displayedDatabases(
  client: Pick<ControlClient, 'status'>,
  reader: Pick<DisplayReader, 'state' | 'staleness'>,
  nowMs: number,
): Promise<DatabaseView[] | undefined> {
  const [state, status] = await Promise.all([reader.state(), client.status()]);
  if (!state) return undefined;
  return readDatabases(state, nowMs, status).map((each) => {
    const heldUntil = (status.resources.find(({ id }) => id === each.id)?.parents ?? [])
      .flatMap((clone) => constraintExpiries(state.configuration, clone))
      .find((end) => Date.parse(end) > nowMs);
    // Old reports prove nothing about the replicas, and without a leader none of them would be promoted.
    const view = reader.staleness ? { ...each, safeToLose: [] } : withForecast(each, status);
    return { ...view, ...(heldUntil && { heldUntil }) };
  });
}
