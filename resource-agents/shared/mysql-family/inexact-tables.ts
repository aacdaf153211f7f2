import type { SqlClient } from './flavor.ts';

const MAX_NAMED = 3;

/**
 * Names the tables that a method of copying would get wrong, as in `app.stock (MyISAM) and 2 more`. Returns undefined
 * if there are none. @param condition on the columns of `information_schema.tables`
 */
export async function nameTables(sql: SqlClient, condition: string): Promise<string | undefined> {
  const { names = '' } = await sql.query(`
    select coalesce(group_concat(hex(concat(table_schema, '.', table_name, ' (', coalesce(engine, 'unreadable'),
      if(table_type = 'SYSTEM VERSIONED', ', system-versioned', ''), ')')) order by table_schema, table_name), '') as names
    from information_schema.tables
    where table_schema not in ('performance_schema', 'information_schema') and table_type <> 'VIEW' and (${condition})`);
  if (names === '') return undefined;
  const all = names.split(',').map((hex) => Buffer.from(hex, 'hex').toString());
  const more = all.length > MAX_NAMED ? ` and ${all.length - MAX_NAMED} more` : '';
  return `${all.slice(0, MAX_NAMED).join(', ')}${more}`;
}
