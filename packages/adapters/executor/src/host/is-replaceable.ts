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

/** The words of a command that may stand before the path of what is run. */
const RUNNER =
  /^(?:\w+=.*|-.*|\d+\w?|!|(?:.*\/)?(?:exec|env|nice|timeout|(?:ba|da)?sh|perl|python[\d.]*|php|ruby|node))$/;

/**
 * Returns why root must not run a shell command: it names by its path a program, or the script of an interpreter, that
 * another user can replace. A missing program is left to the shell to report.
 */
export async function unsafeForRoot(command: string): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  for (const simple of command.split(/[;&|(`\n]/))
    for (const word of simple.match(/"[^"]*"|'[^']*'|[^\s)]+/g) ?? []) {
      const path = word.replace(/^["']|["']$/g, '');
      if (path.startsWith('/') && (await isReplaceable(path).catch(() => false)))
        return `${path} would run as root, but another user can replace it`;
      if (!RUNNER.test(path)) break;
    }
  return undefined;
}
