import {
  type DatabaseView,
  DisplayReader,
  describeStaleness,
  displayedDatabases,
  formatDatabase,
  paint,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { escapeControlCharactersDeep } from '@holdfast/text';
import type { DatabaseDetails, DatabaseReading, Finding } from '../view/database-details.ts';

/** Stands in for the colour red. No report can contain it, because control characters are escaped first. */
const BAD_MARK = '\u0007';
const MARKING_PAINT = { ...paint(false), bad: (text: string) => `${BAD_MARK}${text}` };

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

/** Takes the text of `db status` apart, so that the panel can neither omit a finding nor word it differently. */
function viewDatabase(database: DatabaseView, nowMs: number): DatabaseDetails {
  const { id, copies, record } = database;
  const [heading = '', ...lines] = formatDatabase(
    escapeControlCharactersDeep(database),
    nowMs,
    MARKING_PAINT,
  );
  return {
    id,
    summary: findingOf(heading.slice(`${id}:`.length)),
    instances: copies.map((report, at) => {
      const [, role = report.role, position = '-', ...facts] = (lines[at] ?? '').trim().split(/ {2,}/);
      const isPrimary = report.role === 'primary';
      return { node: report.node, role, facts, isPrimary, ...(position === '-' ? {} : { position }) };
    }),
    findings: lines.slice(copies.length).map(findingOf),
    hasProcedures: record !== undefined,
  };
}

function findingOf(line: string): Finding {
  return { text: line.replaceAll(BAD_MARK, '').trim().replace(/^! /, ''), isBad: line.includes(BAD_MARK) };
}
