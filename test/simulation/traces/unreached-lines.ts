// Finds the changed lines about which equal traces say nothing.
import { stripTypeScriptTypes } from 'node:module';
import type { Reached } from './record.ts';

/** One of the two trees that are compared. */
export interface Side {
  readonly reached: Reached;
  read(path: string): string;
}

export interface UnreachedLine {
  readonly change: 'removed' | 'added';
  readonly path: string;
  readonly line: number;
  readonly text: string;
  /** The line of code before it. */
  readonly follows: string;
}

/**
 * Returns the changed lines with code that has not run. A removed line must have run in the old tree: otherwise the
 * removal of a branch would pass. A line that is removed and added after the same line has only moved.
 *
 * @param diff the output of `git diff --unified=0`
 */
export function unreachedLines(diff: string, before: Side, after: Side): UnreachedLine[] {
  const { removed, added } = changedLines(diff);
  const gone = [...removed].flatMap(([path, lines]) => unreachedOf('removed', before, path, lines));
  const come = [...added].flatMap(([path, lines]) => unreachedOf('added', after, path, lines));
  const fresh = come.filter(({ text, follows }) => {
    const origin = gone.findIndex((each) => each.text === text && each.follows === follows);
    if (origin >= 0) gone.splice(origin, 1);
    return origin < 0;
  });
  return [...gone, ...fresh];
}

function changedLines(diff: string): Record<UnreachedLine['change'], Map<string, number[]>> {
  const changed = { removed: new Map<string, number[]>(), added: new Map<string, number[]>() };
  for (const file of diff.split(/^diff --git /m)) {
    const [, oldPath = '', newPath = ''] = /^--- (?:a\/)?(.*)\n\+\+\+ (?:b\/)?(.*)$/m.exec(file) ?? [];
    const hunks = [...file.matchAll(/^@@ -(\S+) \+(\S+) @@/gm)];
    const linesOf = (group: number) =>
      hunks.flatMap((hunk) => {
        const [first = 0, count = 1] = (hunk[group] ?? '').split(',').map(Number);
        return Array.from({ length: count }, (_, at) => first + at);
      });
    if (oldPath.endsWith('.ts')) changed.removed.set(oldPath, linesOf(1));
    if (newPath.endsWith('.ts')) changed.added.set(newPath, linesOf(2));
  }
  return changed;
}

function unreachedOf(
  change: UnreachedLine['change'],
  side: Side,
  path: string,
  wanted: number[],
): UnreachedLine[] {
  const text = side.read(path);
  const rest = stripTypeScriptTypes(text).split('');
  for (const [start, end] of side.reached[path] ?? [])
    for (let at = start; at < end && at < rest.length; at++) if (rest[at] !== '\n') rest[at] = ' ';
  const [lines, unreached] = [text.split('\n'), rest.join('').split('\n')];
  return wanted
    .map((line) => ({
      change,
      path,
      line,
      text: lines[line - 1]?.trim() ?? '',
      follows:
        lines
          .slice(0, line - 1)
          .findLast(isCode)
          ?.trim() ?? '',
    }))
    .filter(({ line, text }) => /\w/.test(unreached[line - 1] ?? '') && isCode(text));
}

function isCode(line: string): boolean {
  return /^\s*[^\s/*]/.test(line);
}
