import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Returns whether a user other than root can change a file, a link to it, or a directory above either. */
export async function isReplaceable(path: string): Promise<boolean> {
  return !((await isProtected(path)) && (await isProtected(await realpath(path))));
}

async function isProtected(path: string): Promise<boolean> {
  const found = await stat(path);
  const isSticky = found.isDirectory() && (found.mode & 0o1000) !== 0;
  const isWritable = (found.mode & (found.gid === 0 ? 0o002 : 0o022)) !== 0;
  if (found.uid !== 0 || (isWritable && !isSticky)) return false;
  return dirname(path) === path || isProtected(dirname(path));
}
