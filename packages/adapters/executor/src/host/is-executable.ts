import { accessSync, constants, statSync } from 'node:fs';

/** Returns true for a regular file that this process may execute. */
export function isExecutable(path: string): boolean {
  try {
    // Every operation looks in a directory that lacks its agent, which must not cost an exception.
    if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return false;
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
