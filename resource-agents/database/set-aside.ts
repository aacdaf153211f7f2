import { chownSync, existsSync, mkdirSync, readdirSync, realpathSync, renameSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';

/** Maximum number of old data directories kept. To keep more, the operator must move them elsewhere. */
const MOST_ASIDE = 3;

/**
 * Returns a sibling path of a data directory. Symlinks are resolved, so that it is on the same disk and data moved
 * there needs no extra space.
 */
export function beside(folder: string, ending: string): string {
  const path = folder.replace(/(?<=.)\/+$/, '');
  return `${existsSync(path) ? realpathSync(path) : path}.${ending}`;
}

/** Lists the siblings of a data directory whose suffix starts with the given string. */
export function namesBeside(folder: string, ending: string): string[] {
  const beginning = beside(folder, ending);
  return readdirSync(dirname(beginning)).filter((name) => name.startsWith(basename(beginning)));
}

/**
 * Renames a data directory, leaves an empty one in its place, and returns the new path. The old data is kept until an
 * operator removes it.
 * @throws AgentError
 */
export function setAside(folder: string): string {
  const place = beside(folder, `aside-${new Date().toISOString().replace(/[-:]|\..*/g, '')}`);
  const known = namesBeside(folder, 'aside-');
  if (known.length >= MOST_ASIDE)
    throw new AgentError(
      `${dirname(place)} has ${known.length} copies that were set aside: look at them, then remove them`,
    );
  const path = realpathSync(folder);
  const { uid, gid, mode } = statSync(path);
  try {
    renameSync(path, place);
  } catch (error) {
    const advice = 'empty it by hand, or take a folder inside of a mount';
    throw new AgentError(`${folder} cannot be set aside (${(error as Error).message}): ${advice}`);
  }
  mkdirSync(path, { mode: mode & 0o777 });
  if (process.getuid?.() === 0) chownSync(path, uid, gid);
  return place;
}
