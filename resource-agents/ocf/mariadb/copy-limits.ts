import { isInstalled } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { nameTables } from '../../shared/mysql-family/inexact-tables.ts';
import type { Context } from './parameters.ts';

/** The engines whose tables have no rows of their own, as an SQL list. */
export const ROWLESS_ENGINES = "('BLACKHOLE', 'FEDERATED', 'MRG_MyISAM', 'SPIDER', 'SPHINX')";

/** A snapshot covers only InnoDB. A sequence needs none, because the binary log has its absolute values. */
const OUTSIDE_SNAPSHOT = `table_schema not in ('mysql', 'sys') and table_type <> 'SEQUENCE'
  and (engine is null or engine <> 'InnoDB' and engine not in ${ROWLESS_ENGINES})`;
/** `mariadb-dump` leaves this schema out. */
const IN_SYS = "table_schema = 'sys' and table_name <> 'sys_config'";
const VERSIONED = "table_type = 'SYSTEM VERSIONED'";
/** A history by transaction ID cannot be inserted, nor can any history before MariaDB 10.11. */
const FIXED_HISTORY = `${VERSIONED} and (
  not exists (select 1 from information_schema.system_variables where variable_name = 'system_versioning_insert_history')
  or (table_schema, table_name) in (select table_schema, table_name from information_schema.columns
    where generation_expression = 'ROW START' and data_type = 'bigint'))`;
const SERIES = "select substring_index(@@version, '.', 2) as series";

/** Returns why none of the methods that this node has could copy a server's data exactly. */
export async function copyProblem(context: Context, source: SqlClient): Promise<string | undefined> {
  const { create_replica_command: command, backup_port: port } = context.parameters;
  const hasBackups = Boolean(command) || (port !== 0 && isInstalled(context, 'mariadb-backup'));
  return (await memoryProblem(source)) ?? (hasBackups ? undefined : dumpProblem(source));
}

/** No method copies the rows of a MEMORY table at a known position. */
export async function memoryProblem(source: SqlClient): Promise<string | undefined> {
  const tables = await nameTables(source, "engine = 'MEMORY'");
  return tables && `a new replica would lack the rows of ${tables}: convert to InnoDB`;
}

/** Returns why a dump of the source would not be exact. @param target the server that would load it */
export async function dumpProblem(source: SqlClient, target?: SqlClient): Promise<string | undefined> {
  const outside = await nameTables(source, OUTSIDE_SNAPSHOT);
  if (outside) return refusal(outside, ', or convert to InnoDB');
  // The timestamp that marks a row as current differs between release series.
  const isOtherSeries = target && (await target.query(SERIES)).series !== (await source.query(SERIES)).series;
  const others = await nameTables(source, `${IN_SYS} or ${isOtherSeries ? VERSIONED : FIXED_HISTORY}`);
  return others && refusal(others);
}

function refusal(tables: string, alternative = ''): string {
  return `a dump cannot copy ${tables} exactly: use mariadb-backup, which both nodes need${alternative}`;
}
