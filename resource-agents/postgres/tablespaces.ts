import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setAside } from '../database/set-aside.ts';
import type { Context } from './parameters.ts';

/* Tablespaces lie outside the data directory, and a new replica needs their folders empty. */

/** In the data directory while a replica is created: the tablespace folders that were empty when that began. */
const CLAIMED = 'holdfast-tablespaces';

/** Moves the tablespaces of a data directory that was set aside, and points its links to their new places. */
export function setTablespacesAside(context: Context, aside: string): void {
  const links = join(aside, 'pg_tblspc');
  for (const link of namesIn(links).map((name) => join(links, name))) {
    if (!lstatSync(link).isSymbolicLink()) continue;
    const location = readlinkSync(link);
    // With a second version folder, it also belongs to another database.
    if (versionFolders(location, aside).length !== 1 || namesIn(location).length !== 1) continue;
    try {
      const place = setAside(location);
      rmSync(link);
      symlinkSync(place, link);
    } catch (error) {
      context.log('warn', `the tablespace in ${location} stays in place: ${(error as Error).message}`);
    }
  }
}

/** Notes which of these folders are empty, so that whatever is in them later is known to be part of this attempt. */
export function claimTablespaces({ parameters }: Context, locations: readonly string[]): void {
  const empty = locations.filter((location) => namesIn(location).length === 0);
  writeFileSync(join(parameters.pgdata, CLAIMED), JSON.stringify(empty), { flag: 'wx', flush: true });
}

/** The replica is complete, so its tablespaces must never be cleared. */
export function keepTablespaces({ parameters }: Context): void {
  rmSync(join(parameters.pgdata, CLAIMED), { force: true });
}

/** Deletes what an unfinished attempt to create a replica has left in tablespaces. */
export function clearClaimedTablespaces({ parameters: { pgdata } }: Context): void {
  const file = join(pgdata, CLAIMED);
  // Only a list that this agent wrote counts: the folder is the server's, and this process is root.
  if (!existsSync(file) || lstatSync(file).uid !== process.getuid?.()) return;
  for (const location of JSON.parse(readFileSync(file, 'utf8') || '[]') as string[])
    for (const folder of versionFolders(location, pgdata)) rmSync(folder, { recursive: true });
}

/** The folders such as `PG_15_202209061` in a tablespace that have the owner of a data directory. */
function versionFolders(location: string, pgdata: string): string[] {
  const folders = namesIn(location).filter((name) => /^PG_\d+_\d+$/.test(name));
  return folders
    .map((name) => join(location, name))
    .filter((path) => lstatSync(path).uid === statSync(pgdata).uid);
}

function namesIn(folder: string): string[] {
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder) : [];
}
