import { existsSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ArgumentError, type ReplicationBoard, type replication } from '@holdfast/agent-sdk';
import { diskFullReason } from '../database/disk-space.ts';
import { unitHazards } from '../database/enabled-units.ts';
import { obstaclesTo } from '../database/rehearsal.ts';
import { dataEntries } from '../database/set-aside.ts';
import { isEmpty } from './data-directory.ts';
import { configuredFilters } from './filters.ts';
import type { Context } from './flavor.ts';
import { missingFilesReason } from './missing-files.ts';
import { optionValue } from './pending-restart.ts';
import { hostFacts, serverFacts, serverNotes } from './rehearsal.ts';
import { readReplicationState } from './replication-state.ts';
import { readVerbatimOptions, serverOn } from './server.ts';
import { Sql } from './sql.ts';
import { rememberVolumes, volumesOf } from './volumes.ts';

type Report = Omit<replication.CopyReport, 'node'>;

/** Describes this node's data without changing it, and without the cluster's tools. */
export async function inspect(context: Context): Promise<Report> {
  const { datadir } = context.parameters;
  context.flavor.rejectForeignData(context);
  const options = await readVerbatimOptions(context);
  const notes = await serverNotes(context);
  const describe = async (data: Partial<Report>, filters: readonly string[] = []): Promise<Report> => {
    const hazards = await findHazards(context, options, filters);
    const facts = data.obstacles ? data : { ...(await hostFacts(context)), ...data };
    const full = obstaclesTo('promotion', diskFullReason(...volumesOf(context)));
    const obstacles = [...(facts.obstacles ?? []), ...full];
    return { role: 'replica', unit: 'transactions', atMs: Date.now(), ...facts, hazards, notes, obstacles };
  };
  if (dataEntries(datadir).length === 0 || isEmpty(context)) return describe({ role: 'empty' });
  if (!existsSync(join(datadir, 'mysql')))
    return describe({ trouble: `${datadir} is not empty but contains no database` });
  const missing = missingFilesReason(context, options);
  if (missing !== undefined) return describe({ trouble: missing });
  if (serverOn(datadir) === undefined) return describe(context.flavor.inspectStopped(context, options));
  const state = await readReplicationState(new Sql(context)).catch((error: Error) => error);
  if (state instanceof Error) return describe({ trouble: `its position is unknown: ${state.message}` });
  const role = state.isWritable ? 'primary' : 'replica';
  const original = state.isOriginal ? ({ verified: true } as const) : {};
  const facts = await serverFacts(context, new Sql(context), state.isWritable);
  return describe(
    { role, position: state.position, shown: state.gtid, ...facts, ...original },
    state.filters,
  );
}

/** Warns of hazards. @throws ArgumentError if a new resource would not use the server's configured data directory */
export async function checkBeforeStart(context: Context, board: ReplicationBoard): Promise<void> {
  const options = await readVerbatimOptions(context);
  rememberVolumes(context, (name) => optionValue(context, options, name));
  const conflict = context.environment.OCF_RESKEY_datadir ? undefined : datadirConflict(context, options);
  // With a record, the database is the one that has been running in the default directory.
  if (conflict && !(await board.readRecord()))
    throw new ArgumentError(`${conflict}: set the parameter datadir`);
  for (const each of await findHazards(context, options)) context.log('warn', each);
}

async function findHazards(
  context: Context,
  options: string,
  active: readonly string[] = [],
): Promise<string[]> {
  const filters = new Set([...configuredFilters(context, options), ...active]);
  const units = await unitHazards(context, ['mariadb*', 'mysql*']);
  return [
    ...[...filters].map((name) => `${name} is set, so replicas can lack commits`),
    datadirConflict(context, options) ?? [],
    ...units,
  ].flat();
}

function datadirConflict(context: Context, options: string): string | undefined {
  const { datadir } = context.parameters;
  const configured = optionValue(context, options, 'datadir');
  const real = (path: string) => (existsSync(path) ? realpathSync(path) : resolve(path));
  if (!configured || real(configured) === real(datadir)) return undefined;
  return `the server's configuration has datadir=${configured}, but the resource uses ${datadir}`;
}
