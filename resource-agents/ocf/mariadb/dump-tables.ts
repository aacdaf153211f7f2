import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { identifier } from '../../shared/mysql-family/sql.ts';
import { ROWLESS_ENGINES } from './copy-limits.ts';

/** A table whose rows a dump copies. */
export interface DumpedTable {
  /** Whether it is in the schema `mysql`, most of which no snapshot covers. */
  readonly isSystem: boolean;
  /**
   * What follows SELECT in the query for its rows. Each value follows a column that is 1 if it is NULL, because the
   * client prints NULL in hex like an empty string.
   */
  readonly selection: string;
  /** The statement that inserts them, up to the first row. */
  readonly insert: string;
}

/** These describe the server and not its data. Events are created by statements, which also schedule them. */
const LOCAL =
  '^(gtid_slave_pos.*|general_log|slow_log|innodb_(table|index)_stats|transaction_registry|event)$';
const TABLES = `
select hex(table_schema) as db, hex(table_name) as name, table_type as type from information_schema.tables
where table_schema not in ('information_schema', 'performance_schema', 'sys') and table_type <> 'VIEW'
  and engine not in ${ROWLESS_ENGINES} and not (table_schema = 'mysql' and table_name regexp '${LOCAL}')`;
const COLUMNS = `
select hex(table_schema) as db, hex(table_name) as name, hex(column_name) as col, data_type as type,
  coalesce(generation_expression = 'ROW START', 0) as is_start
from information_schema.columns
where table_schema not in ('information_schema', 'performance_schema', 'sys')
  and (is_generated = 'NEVER' or generation_expression in ('ROW START', 'ROW END'))`;
/** The types whose usual text is rounded or ambiguous. That of a FLOAT has only six digits. */
const CASTS: Readonly<Record<string, string>> = {
  float: 'double',
  double: 'double',
  enum: 'unsigned',
  set: 'unsigned',
  uuid: 'binary',
  inet4: 'binary',
  inet6: 'binary',
};

/** Lists the tables of a server, with statements that keep every value as it is stored. */
export async function listTables(source: SqlClient, timeoutMs: number): Promise<DumpedTable[]> {
  const columns = Map.groupBy(await source.rows(COLUMNS, timeoutMs), ({ db, name }) => `${db} ${name}`);
  return (await source.rows(TABLES, timeoutMs)).map(({ db, name, type }) => {
    const own = columns.get(`${db} ${name}`) ?? [];
    const isVersioned = type === 'SYSTEM VERSIONED';
    const implicit =
      isVersioned && !own.some((each) => each.is_start === '1') ? ['row_start', 'row_end'] : [];
    const names = own.map(({ col }) => decoded(col));
    const values = own.map(({ col, type = '' }) =>
      CASTS[type] ? `cast(${decoded(col)} as ${CASTS[type]})` : decoded(col),
    );
    // IS NULL would also be true for a zero date in a column that is NOT NULL.
    const fields = [...values, ...implicit].map((each) => `${each} <=> null, ${each}`);
    const table = `${decoded(db)}.${decoded(name)}`;
    return {
      isSystem: decoded(db) === '`mysql`',
      selection: `${fields.join()} from ${table}${isVersioned ? ' for system_time all' : ''}`,
      insert: `insert into ${table} (${[...names, ...implicit].join()}) values`,
    };
  });
}

function decoded(hex = ''): string {
  return identifier(Buffer.from(hex, 'hex').toString());
}
