import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';
import { monitorQuery, queryDatabase } from './server-status.ts';

/** More names than this would make neither a report nor a refusal more useful. */
const MAX_NAMED = 5;
const QUERY_MS = 3000;
/** A directory may change again within the resolution of its modification time. */
const SETTLED_MS = 1000;
/**
 * A sequence that has been used counts as a table with rows. So does a locked table, because that cannot be ruled out.
 */
const TABLES_WITH_ROWS = `select format('%I.%I', nspname, relname) from pg_class c join pg_namespace n on n.oid = relnamespace
  where relpersistence = 'u' and relkind in ('r', 'S') and case
    when c.oid in (select relation from pg_locks where mode = 'AccessExclusiveLock'
      and database = (select oid from pg_database where datname = current_database())) then true
    when relkind = 'S' then pg_sequence_last_value(c.oid) is not null
    else query_to_xml(format('select 1 as one from only %I.%I limit 1', nspname, relname), false, true, '')::text <> '' end
  limit ${MAX_NAMED + 1}`;

/** A cache: a database may have many thousands of files, and few monitors find a new one. */
const listings = new Map<string, { readonly changedMs: number; readonly forks: readonly string[] }>();

/**
 * Returns the files of the unlogged relations that have pages, in all databases and without a query. Only an unlogged
 * relation has an initialization fork (manual, "The Initialization Fork").
 */
export function unloggedFiles(pgdata: string): string[] {
  const tablespaces = entriesOf(join(pgdata, 'pg_tblspc')).flatMap(entriesOf);
  const sizeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.size;
  return [join(pgdata, 'base'), ...tablespaces]
    .flatMap(entriesOf)
    .filter((directory) => /^\d+$/.test(basename(directory)))
    .flatMap(initializationForks)
    .map((fork) => fork.replace(/_init$/, ''))
    .filter(sizeOf);
}

/** Names the unlogged tables with rows, in the databases to which the files belong. @throws AgentError */
export async function unloggedTables(context: Context, files: readonly string[]): Promise<string[]> {
  if (files.length === 0) return [];
  const ids = new Set(files.map((file) => basename(dirname(file))));
  const databases = await monitorQuery(
    context,
    `select json_agg(datname order by datname) from pg_database where oid in (${[...ids].join()})`,
  );
  const names: string[] = [];
  for (const database of JSON.parse(databases || '[]') as string[]) {
    const tables = await queryDatabase(context, database, TABLES_WITH_ROWS, QUERY_MS).then(
      (rows) => rows.split('\n').flatMap((table) => (table === '' ? [] : `${database}.${table}`)),
      () => [`those in ${database}, which could not be read`],
    );
    names.push(...tables);
    if (names.length > MAX_NAMED) return [...names.slice(0, MAX_NAMED), 'and others'];
  }
  return names;
}

function initializationForks(directory: string): readonly string[] {
  const changedMs = statSync(directory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const known = listings.get(directory);
  if (known?.changedMs === changedMs) return known.forks;
  const isSettled = Date.now() - changedMs > SETTLED_MS;
  const names = unlessAbsent(() => readdirSync(directory)) ?? [];
  const forks = names.filter((name) => name.endsWith('_init')).map((name) => join(directory, name));
  if (isSettled) listings.set(directory, { changedMs, forks });
  return forks;
}

/** Lists the subdirectories of a directory, and its links, which lead to tablespaces. */
function entriesOf(directory: string): string[] {
  const entries = unlessAbsent(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  // A tablespace may share its location with other things, such as lost+found.
  const own = entries.filter((each) => !each.isFile() && /^(\d+|PG_\d+_\d+)$/.test(each.name));
  return own.map(({ name }) => join(directory, name));
}
