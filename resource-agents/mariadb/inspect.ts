import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import { ArgumentError, type ReplicationBoard, type replication } from '@holdfast/agent-sdk';
import { enabledUnits } from '../database/enabled-units.ts';
import { isEmpty, rejectMysqlData } from './data-directory.ts';
import { configuredFilters } from './filters.ts';
import { newestOf, positionOf, primaryIdsIn } from './gtid.ts';
import { isOriginal } from './lineage.ts';
import type { Context } from './parameters.ts';
import { readReplicationState } from './replication-state.ts';
import { readVerbatimOptions, serverOn } from './server.ts';
import { Sql } from './sql.ts';

type Report = Omit<replication.CopyReport, 'node'>;

/** Describes this node's data without changing it, and without the cluster's tools. */
export async function inspect(context: Context): Promise<Report> {
  const { datadir } = context.parameters;
  rejectMysqlData(context);
  const options = await readVerbatimOptions(context);
  const describe = async (data: Partial<Report>, filters: readonly string[] = []): Promise<Report> => {
    const hazards = await findHazards(context, options, filters);
    return { role: 'replica', unit: 'transactions', atMs: Date.now(), hazards, ...data };
  };
  if (!existsSync(datadir) || readdirSync(datadir).length === 0 || isEmpty(context))
    return describe({ role: 'empty' });
  if (!existsSync(join(datadir, 'mysql')))
    return describe({ trouble: `${datadir} is not empty but contains no database` });
  if (serverOn(datadir) === undefined) return describe(readStoppedPosition(context, options));
  const state = await readReplicationState(new Sql(context)).catch((error: Error) => error);
  if (state instanceof Error) return describe({ trouble: `its position is unknown: ${state.message}` });
  const role = state.isWritable ? 'primary' : 'replica';
  const original = isOriginal(state) ? ({ verified: true } as const) : {};
  return describe({ role, position: state.position, shown: state.gtid, ...original }, state.filters);
}

/** Warns of hazards. @throws ArgumentError if a new resource would not use the server's configured data directory */
export async function checkBeforeStart(context: Context, board: ReplicationBoard): Promise<void> {
  const options = await readVerbatimOptions(context);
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
  const units = await enabledUnits(context, ['mariadb*', 'mysql*']);
  return [
    ...[...filters].map((name) => `${name} is set, so replicas can lack commits`),
    datadirConflict(context, options) ?? [],
    ...units.map((unit) => `${unit} is enabled, and would start a server outside the cluster`),
  ].flat();
}

function datadirConflict(context: Context, options: string): string | undefined {
  const { datadir } = context.parameters;
  const configured = optionValue(context, options, 'datadir');
  const real = (path: string) => (existsSync(path) ? realpathSync(path) : resolve(path));
  if (!configured || real(configured) === real(datadir)) return undefined;
  return `the server's configuration has datadir=${configured}, but the resource uses ${datadir}`;
}

/** Reads the GTID state that a server saves beside its binary log at a clean shutdown, and deletes when it starts. */
function readStoppedPosition(context: Context, options: string): Partial<Report> {
  const { datadir } = context.parameters;
  const unknown = (why: string) => ({
    trouble: `its position is unknown until the server runs, because ${why}`,
  });
  const configured = optionValue(context, options, 'log[-_]bin') ?? 'binlog';
  const { dir, name } = parse(
    resolve(
      datadir,
      configured || (readdirSync(datadir).find((each) => each.endsWith('-bin.index')) ?? 'binlog'),
    ),
  );
  const path = join(dir, `${name}.state`);
  if (!existsSync(path) && existsSync(join(dir, `${name}.index`)))
    return unknown('it was not shut down cleanly');
  const state = existsSync(path) ? readFileSync(path, 'utf8').trim().replaceAll('\n', ',') : '';
  const shown = newestOf(state, '');
  const position = positionOf(state, shown, optionValue(context, options, 'gtid[-_]domain[-_]id'));
  const logsUpdates = /^(on|1|true)?$/i.test(
    optionValue(context, options, 'log[-_]slave[-_]updates') ?? 'off',
  );
  if (primaryIdsIn(position).length > 0) return { position, shown };
  if (!existsSync(join(datadir, 'master.info'))) return { position, shown, verified: true };
  return logsUpdates ? { position, shown } : unknown('it is a replica without log_slave_updates');
}

/** Returns the last value of an option, which is empty if the option has none. */
function optionValue({ parameters }: Context, options: string, pattern: string): string | undefined {
  const all = `${options}\n${parameters.options.replace(/\s+/g, '\n')}`;
  const last = [...all.matchAll(new RegExp(`^--(?:loose[-_])?${pattern}(?:=(.*))?$`, 'gm'))].at(-1);
  return last && (last[1] ?? '');
}
