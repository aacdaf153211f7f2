import { chownSync, existsSync, mkdirSync, readdirSync, realpathSync, renameSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';

/** Maximum number of old data directories kept. To keep more, the operator must move them elsewhere. */
const MAX_ASIDE = 3;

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

/** Renames a data directory, leaves an empty one in its place, and returns the new path. @throws AgentError */
export function setAside(directory: string): string {
  const destination = siblingPath(directory, `aside-${new Date().toISOString().replace(/[-:]|\..*/g, '')}`);
  const known = siblingNames(directory, 'aside-');
  if (known.length >= MAX_ASIDE)
    throw new AgentError(
      `${dirname(destination)} already contains ${known.length} old data directories (*.aside-*): ` +
        'inspect them, then remove them',
    );
  const path = realpathSync(directory);
  const { uid, gid, mode } = statSync(path);
  try {
    renameSync(path, destination);
  } catch (error) {
    const advice = 'empty it manually, or use a subdirectory of the mount point';
    throw new AgentError(`cannot move ${directory} aside (${(error as Error).message}): ${advice}`);
  }
  mkdirSync(path, { mode: mode & 0o777 });
  if (process.getuid?.() === 0) chownSync(path, uid, gid);
  return destination;
}
