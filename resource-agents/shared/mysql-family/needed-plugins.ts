import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Lack } from '../database/lacks.ts';
import type { SqlClient } from './flavor.ts';

const ACTIVE = `select lower(convert(plugin_name using ascii)) from information_schema.plugins where plugin_status = 'ACTIVE'`;
/** INSTALL PLUGIN is not replicated, and a copy of the data has the plugins and functions without their libraries. */
const NEEDS = `select @@global.plugin_dir as directory;
  select distinct plugin from mysql.user where plugin <> '' and lower(convert(plugin using ascii)) not in (${ACTIVE});
  select name as plugin from mysql.plugin where lower(convert(name using ascii)) not in (${ACTIVE});
  select distinct dl as library from mysql.func`;

/** Finds the plugins and libraries that accounts or the catalog name, and the server lacks. @throws AgentError */
export async function lackingPlugins(sql: SqlClient): Promise<Lack[]> {
  const [{ directory = '' } = {}, ...rows] = await sql.rows(NEEDS);
  const plugins = new Set(rows.flatMap(({ plugin }) => plugin?.toLowerCase() ?? []));
  const libraries = rows
    .flatMap(({ library }) => library ?? [])
    .filter((each) => !existsSync(join(directory, each)));
  return [
    ...[...plugins].map((name) => ({
      key: `plugin ${name}`,
      reason: `the plugin ${name} is not active: install and load it on all nodes`,
    })),
    ...libraries.map((name) => ({
      key: `library ${name}`,
      reason: `a function needs ${join(directory, name)}: install the same packages on all nodes`,
    })),
  ];
}
