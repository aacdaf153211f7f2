import type { ClusterInformation } from '@holdfast/model';
import { type PlannedChange, type PlannedCost, plannedCosts, reportedDatabases } from './planned-costs.ts';
import type { CopyReport } from './replica-report.ts';

/** Runs a step of a database's agent on a node, and returns its output if there is one. */
export type AskAgent = (request: {
  readonly node: string;
  readonly engine: 'postgres';
  readonly resource: string;
  readonly step: string;
  readonly parameters: Record<string, string>;
}) => Promise<string | undefined>;

/**
 * Returns what changes would cost their databases. The servers are asked for their local data, because a report lacks
 * what an operator has done in the last seconds. The report stands where there is no answer.
 * @param information the present status, with the configuration after the changes
 */
export async function currentCosts(
  information: ClusterInformation,
  changes: ReadonlyMap<string, PlannedChange>,
  ask: AskAgent,
  nowMs: number,
): Promise<PlannedCost[]> {
  const costs = reportedDatabases(information).map(async (database) => {
    const change = changes.get(database.id);
    if (!change) return [];
    const refreshed = async (report: CopyReport): Promise<CopyReport> => {
      const step = { engine: 'postgres', resource: database.id, step: 'local-data', parameters: {} } as const;
      const output = await ask({ ...step, node: report.node });
      return output === undefined ? report : { ...report, localData: JSON.parse(output) };
    };
    // Of the agents, only that of PostgreSQL has this parameter, and this step.
    const isAsked = change.demotes && database.parameter('pgdata') !== undefined;
    const reports = isAsked ? await Promise.all(database.reports.map(refreshed)) : database.reports;
    return plannedCosts({ ...database, reports }, change, nowMs);
  });
  return (await Promise.all(costs)).flat();
}
