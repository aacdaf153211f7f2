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
import { setAside, setAsideProblem } from '../../shared/database/set-aside.ts';
import { isMountPoint } from './data-files.ts';
import type { Context } from './parameters.ts';

/* Tablespaces are outside the data directory, and a new replica needs their directories to be empty. */

/** File that lists, while a replica is being created, the tablespace directories that were empty before. */
const CLAIMED = 'holdfast-tablespaces';

/** Lists the directories of the tablespaces outside a data directory. */
export function tablespaceLocations(pgdata: string): string[] {
  return linksOf(pgdata).map((link) => readlinkSync(link));
}

/** Returns why a tablespace's directory could not be emptied for a new replica. */
export function tablespaceProblem(location: string): string | undefined {
  const { length } = namesIn(location);
  if (length === 0) return undefined;
  return length > 1 || isMountPoint(location)
    ? `the tablespace directory ${location} is a mount point or has other files: give it a subdirectory of its own`
    : setAsideProblem(location);
}

function linksOf(pgdata: string): string[] {
  const links = join(pgdata, 'pg_tblspc');
  return namesIn(links)
    .map((name) => join(links, name))
    .filter((link) => lstatSync(link).isSymbolicLink());
}

/** Moves aside the tablespaces of a data directory that was moved aside, and updates its symlinks. */
export function setTablespacesAside(context: Context, aside: string): void {
  for (const link of linksOf(aside)) {
    const location = readlinkSync(link);
    // A location with a second version directory is shared with another database, so leave it.
    if (versionDirectories(location, aside).length !== 1 || namesIn(location).length !== 1) continue;
    try {
      const place = setAside(location);
      rmSync(link);
      symlinkSync(place, link);
    } catch (error) {
      context.log('warn', `the tablespace in ${location} was not moved aside: ${(error as Error).message}`);
    }
  }
}

/** Records which of these directories are empty, so that later contents are known to be from this attempt. */
export function claimTablespaces({ parameters }: Context, locations: readonly string[]): void {
  const empty = locations.filter((location) => namesIn(location).length === 0);
  writeFileSync(join(parameters.pgdata, CLAIMED), JSON.stringify(empty), { flag: 'wx', flush: true });
}

/** Removes the list of claimed tablespaces once the replica is complete, so that they are never cleared. */
export function keepTablespaces({ parameters }: Context): void {
  rmSync(join(parameters.pgdata, CLAIMED), { force: true });
}

/** Deletes what an unfinished attempt to create a replica has left in tablespaces. */
export function clearClaimedTablespaces({ parameters: { pgdata } }: Context): void {
  const file = join(pgdata, CLAIMED);
  // Trust only a list that the agent wrote, because root deletes these paths and the server owns the directory.
  if (!existsSync(file) || lstatSync(file).uid !== process.getuid?.()) return;
  for (const location of JSON.parse(readFileSync(file, 'utf8') || '[]') as string[])
    for (const directory of versionDirectories(location, pgdata)) rmSync(directory, { recursive: true });
}

/** Lists a tablespace's directories such as `PG_15_202209061` that have the data directory's owner. */
function versionDirectories(location: string, pgdata: string): string[] {
  const directories = namesIn(location).filter((name) => /^PG_\d+_\d+$/.test(name));
  return directories
    .map((name) => join(location, name))
    .filter((path) => lstatSync(path).uid === statSync(pgdata).uid);
}

function namesIn(directory: string): string[] {
  return statSync(directory, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(directory) : [];
}
