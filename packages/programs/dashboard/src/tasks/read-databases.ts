import {
  type DatabaseLine,
  type DatabaseView,
  DisplayReader,
  describeDatabase,
  describeStaleness,
  displayedDatabases,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { escapeControlCharactersDeep } from '@holdfast/text';
import type { DatabaseDetails, DatabaseReading, Finding } from '../view/database-details.ts';

/** Reads the replicated databases as `holdfast db status` does. It also works without quorum. */
export async function databaseDetails(client: ControlClient, _input: undefined): Promise<DatabaseReading> {
  const nowMs = Date.now();
  const reader = new DisplayReader(client, { onStale: () => undefined });
  const databases = await displayedDatabases(client, reader, nowMs);
  return {
    databases: databases?.map((each) => viewDatabase(each, nowMs)) ?? null,
    ...(reader.staleness ? { staleness: describeStaleness(reader.staleness) } : {}),
  };
}

function viewDatabase(database: DatabaseView, nowMs: number): DatabaseDetails {
  const { summary, instances, lines } = describeDatabase(escapeControlCharactersDeep(database), nowMs);
  return {
    id: database.id,
    summary: findingOf(summary),
    instances: instances.map(({ position, behind, notes, ...instance }) => ({
      ...instance,
      facts: [behind, notes].filter((each) => each !== ''),
      ...(position !== undefined && { position }),
    })),
    findings: lines.map(findingOf),
    hasProcedures: database.record !== undefined,
    ...(database.heldUntil !== undefined && { isHeld: true }),
  };
}

function findingOf({ text, tone }: DatabaseLine): Finding {
  return { text, isBad: tone !== undefined };
}
