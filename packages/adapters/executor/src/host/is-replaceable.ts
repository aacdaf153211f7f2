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

/** A simple command of the shell: what stands between its operators, with any quotes. */
const SIMPLE_COMMAND = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^;&|\n])+/gs;
/** Commands that only look at the programs that they are given, provided that they have no substitution. */
const ONLY_LOOKS =
  /^\s*(?:(?:if|then|!)\s+)*(?:\S*\/)?(?:\[|test|pgrep|pidof|pkill|killall|fuser|lsof|e?grep|ls|stat|cat|echo)\s[^`(]*$/s;
const INTERPRETER = /^(?:.*\/)?(?:\.|source|(?:ba|da)?sh|perl|python[\d.]*|php|ruby|node)$/;

/**
 * Returns why root must not run a shell command: it names by its absolute path a program, or the script of an
 * interpreter, that another user can replace. Any word may be run, as after `flock` or `sh -c`. A missing program is
 * left to the shell to report.
 */
export async function unsafeForRoot(command: string): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  for (const simple of command.match(SIMPLE_COMMAND) ?? []) {
    const words = simple.match(/[^\s"'`()]+/g)?.filter((word) => !word.startsWith('-')) ?? [];
    for (const [at, path] of words.slice(0, ONLY_LOOKS.test(simple) ? 1 : undefined).entries()) {
      const found = path.startsWith('/') ? await stat(path).catch(() => undefined) : undefined;
      const isRun = found?.isFile() && ((found.mode & 0o111) !== 0 || INTERPRETER.test(words[at - 1] ?? ''));
      if (isRun && (await isReplaceable(path)))
        return `${path} would run as root, but another user can replace it`;
    }
  }
  return undefined;
}
