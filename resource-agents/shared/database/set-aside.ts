import { execFileSync } from 'node:child_process';
import {
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { syncDirectorySync } from '@holdfast/store/files';

/** Maximum number of rebuilds in a day. More indicate a cause that no rebuild cures, and would fill the disk. */
const MAX_ASIDE = 3;
const DAY_MS = 24 * 3_600_000;
/** A mount point cannot be renamed, so it keeps its old contents in this subdirectory. */
const INSIDE = '.holdfast-aside';
/** The entries of a data directory that do not belong to its database. */
export const FOREIGN_ENTRIES: readonly string[] = [INSIDE, 'lost+found'];

/** Lists the entries of a data directory that belong to its database. A missing directory has none. */
export function dataEntries(directory: string): string[] {
  return existsSync(directory)
    ? readdirSync(directory).filter((name) => !FOREIGN_ENTRIES.includes(name))
    : [];
}

/** Returns a sibling path of a data directory. Symlinks are resolved, so that both are on the same disk. */
export function siblingPath(directory: string, suffix: string): string {
  const path = directory.replace(/(?<=.)\/+$/, '');
  return `${existsSync(path) ? realpathSync(path) : path}.${suffix}`;
}

/** Lists the siblings of a data directory whose suffix starts with the given string. */
export function siblingNames(directory: string, suffix: string): string[] {
  const prefix = siblingPath(directory, suffix);
  return readdirSync(dirname(prefix)).filter((name) => name.startsWith(basename(prefix)));
}

/** Returns why a data directory cannot be moved aside, or undefined if it can. */
export function setAsideProblem(directory: string): string | undefined {
  if (!existsSync(directory)) return undefined;
  const inside = join(directory, INSIDE);
  const [place, names] = existsSync(inside)
    ? [inside, readdirSync(inside)]
    : [dirname(realpathSync(directory)), siblingNames(directory, 'aside-')];
  const { length } = names.filter((name) => Date.now() - lstatSync(join(place, name)).ctimeMs < DAY_MS);
  return length < MAX_ASIDE
    ? undefined
    : `${place} already contains ${length} old data directories (*.aside-*) from the last 24 hours: inspect them, then remove them`;
}

/** Moves the data away within its file system, leaves no `dataEntries`, and returns the new path. @throws AgentError */
export function setAside(directory: string): string {
  const problem = setAsideProblem(directory);
  if (problem !== undefined) throw new AgentError(problem);
  const path = realpathSync(directory);
  const destination = `${path}.${asideSuffix()}`;
  try {
    renameDirectory(path, destination);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EBUSY') throw new AgentError(`cannot move ${directory} aside: ${message}`);
    for (const each of [join(path, INSIDE), unfinishedPath(path)]) makeLike(each, path);
    return moveContents(path);
  }
  makeLike(path, destination);
  return destination;
}

/** overlayfs cannot rename a directory of its image. `mv` deletes the original only after it has made a whole copy. */
function renameDirectory(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV' || statSync(from).dev !== statSync(dirname(to)).dev)
      throw error;
    execFileSync('mv', ['-T', from, to]);
  }
}

/** Completes an interrupted `setAside` of a mount point. A server must never start on half of its files. */
export function finishSetAside(directory: string): void {
  if (existsSync(unfinishedPath(directory))) moveContents(directory);
}

function moveContents(directory: string): string {
  const unfinished = unfinishedPath(directory);
  for (const name of dataEntries(directory)) renameSync(join(directory, name), join(unfinished, name));
  for (const each of [unfinished, directory]) syncDirectorySync(each);
  const destination = join(directory, INSIDE, `${basename(directory)}.${asideSuffix()}`);
  renameSync(unfinished, destination);
  syncDirectorySync(dirname(destination));
  return destination;
}

function unfinishedPath(directory: string): string {
  return join(directory, INSIDE, 'unfinished');
}

function asideSuffix(): string {
  return `aside-${new Date().toISOString().replace(/[-:]|\..*/g, '')}`;
}

/** Creates a directory with the owner and the mode of another. */
function makeLike(path: string, model: string): void {
  const { uid, gid, mode } = statSync(model);
  mkdirSync(path, { mode: mode & 0o777, recursive: true });
  if (process.getuid?.() === 0) chownSync(path, uid, gid);
  syncDirectorySync(dirname(path));
}
