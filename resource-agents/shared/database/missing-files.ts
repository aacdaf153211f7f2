import { existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns which part of a PostgreSQL database is absent, as when a volume is not mounted. A server starts without its
 * tablespaces, and fails only when a table in one is read.
 */
export function missingFilesReason(pgdata: string): string | undefined {
  // A backup may come without WAL.
  const parts = ['global', 'base', ...(existsSync(join(pgdata, 'backup_label')) ? [] : ['pg_wal'])];
  const part = parts.map((name) => join(pgdata, name)).find((path) => readableNames(path).length === 0);
  if (part !== undefined) return `${part} is missing or empty: mount its volume`;
  const control = join(pgdata, 'global/pg_control');
  if (!existsSync(control))
    return `${control} is missing: restore it, or rebuild a replica with holdfast db reinit`;
  const links = readableNames(join(pgdata, 'pg_tblspc')).map((name) => join(pgdata, 'pg_tblspc', name));
  for (const link of links) {
    if (readableNames(link).some((name) => /^PG_[\d.]+_\d+$/.test(name))) continue;
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink())
      return `the tablespace in ${readlinkSync(link)} is missing: mount its volume`;
  }
  return undefined;
}

/** A directory that cannot be read is of no more use than one that is missing. */
function readableNames(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
