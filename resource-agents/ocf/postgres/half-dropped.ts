import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './parameters.ts';
import { query } from './server-status.ts';

/*
 * DROP DATABASE marks the database as invalid and deletes its files before it commits. A recovery to a time stops only
 * at a commit, so it does both if nothing else was committed between its target and the statement.
 */

/** The value of `datconnlimit` that marks a database as invalid. */
const INVALID = -2;
const DATABASES = `select json_agg(json_build_object('name', datname, 'oid', oid, 'limit', datconnlimit,
  'dropper', (pg_snapshot_xmax(pg_current_snapshot())::text::bigint - age(xmax))::text)) from pg_database`;

interface Database {
  readonly name: string;
  readonly oid: string;
  readonly limit: number;
  readonly dropper: string;
}

/** Returns a database of the recovered server in whose `DROP DATABASE` the recovery has stopped. @throws AgentError */
export async function halfDroppedDatabase(present: Context, recovered: Context): Promise<string | undefined> {
  const databases: Database[] = JSON.parse(await query(recovered, DATABASES));
  for (const { name, oid, limit, dropper } of databases) {
    if (!existsSync(join(recovered.parameters.pgdata, 'base', oid))) return name;
    if (limit !== INVALID) continue;
    // A statement that was interrupted long ago leaves the same mark, and must not prevent every restore.
    const outcome = await query(present, `select pg_xact_status('${dropper}')`).catch(() => 'unknown');
    if (outcome === 'committed') return name;
  }
  return undefined;
}
