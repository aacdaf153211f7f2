import type { ControlClient } from '@holdfast/client';
import {
  type CopyReport,
  type CostKind,
  consentError,
  describeCost,
  HoldfastError,
  type PlannedChange,
  type PlannedCost,
  plannedCosts,
  type ReportedDatabase,
  reportedDatabases,
} from '@holdfast/model';
import type { Preview } from '../configuration/change-preview.ts';
import type { DatabaseState } from './database-state.ts';

/** A node that hangs must not hold up the command that moves the primary away from it. Milliseconds. */
const ANSWER_MS = 10_000;

/** Returns what a step of a `db` command would cost its database. */
export async function costsOfStep(
  client: ControlClient,
  { id, information }: DatabaseState,
  change: PlannedChange,
): Promise<PlannedCost[]> {
  const database = reportedDatabases(information).find((each) => each.id === id);
  return database ? costsOf(client, database, change) : [];
}

/** Returns what the transitions from one state of the cluster to another would cost its databases. */
export async function costsOfPreview(client: ControlClient, { now, after }: Preview): Promise<PlannedCost[]> {
  // A node that leaves has no report afterwards.
  const databases = reportedDatabases({ ...now, configuration: after.configuration }).filter(
    ({ reports }) => reports.length > 0,
  );
  if (databases.length === 0) return [];
  const { executionDate, settle } = await import('@holdfast/what-if');
  const nowSeconds = executionDate(now) ?? 0;
  const [baseline, changed] = [now, after].map((each) => settle(each, nowSeconds).active);
  const costs = databases.map((database) => {
    const [before, then] = [baseline?.get(database.id), changed?.get(database.id)];
    if (!before || !then) return [];
    // An instance that is already stopping still has a report, and must not count as one that remains.
    const absent = database.reports.map(({ node }) => node).filter((node) => !then.nodes.includes(node));
    const demotes = before.promoted.some((node) => !then.promoted.includes(node));
    if (!demotes && !absent.some((node) => before.nodes.includes(node))) return [];
    // The agents may change their scores before the promotion, so only a constraint fixes the successor.
    return costsOf(client, database, { absent, demotes });
  });
  return (await Promise.all(costs)).flat();
}

/** Returns a warning for each cost, provided that all are accepted. @throws HoldfastError CONSENT_REQUIRED */
export function requireConsent(costs: readonly PlannedCost[], accepted: readonly CostKind[]): string[] {
  const error = consentError(costs, accepted);
  if (error) throw error;
  return costs.map(describeCost);
}

async function costsOf(
  client: ControlClient,
  database: ReportedDatabase,
  change: PlannedChange,
): Promise<PlannedCost[]> {
  return plannedCosts(change.demotes ? await refreshed(client, database) : database, change, Date.now());
}

/**
 * Asks the servers for their local data, because a report lacks what an operator has done in the last seconds. The
 * report stands where there is no answer, as for a user who may not run the agent.
 */
async function refreshed(client: ControlClient, database: ReportedDatabase): Promise<ReportedDatabase> {
  // Of the agents, only that of PostgreSQL has this parameter, and local data.
  if (database.parameter('pgdata') === undefined) return database;
  const ask = async (report: CopyReport): Promise<CopyReport> => {
    const request = {
      node: report.node,
      engine: 'postgres',
      resource: database.id,
      step: 'local-data',
      parameters: {},
    };
    try {
      const { output } = await client.databaseSetup(request, { timeoutMs: ANSWER_MS });
      return output === undefined ? report : { ...report, localData: JSON.parse(output) };
    } catch (error) {
      if (error instanceof HoldfastError) return report;
      throw error;
    }
  };
  return { ...database, reports: await Promise.all(database.reports.map(ask)) };
}
