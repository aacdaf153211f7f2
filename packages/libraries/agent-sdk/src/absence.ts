import { accessSync } from 'node:fs';
import { AgentError } from './exit-code.ts';

/** Errors that prove that there is no such file or process. */
const ABSENT = ['ENOENT', 'ENOTDIR', 'EISDIR', 'ELOOP', 'ENAMETOOLONG', 'ESRCH'];

/**
 * Returns the result of a synchronous read, or undefined if the file, directory or process does not exist.
 * @param ignored further error codes that give undefined
 * @throws AgentError for any other error, such as EIO or EMFILE, which says nothing about existence
 */
export function unlessAbsent<T>(read: () => T, ignored: readonly string[] = []): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (ABSENT.includes(code) || ignored.includes(code)) return undefined;
    throw new AgentError(message);
  }
}

/** Whether a path exists. @throws AgentError if that is unknown, where `existsSync` would return false */
export function pathExists(path: string): boolean {
  const access = () => {
    accessSync(path);
    return true;
  };
  return unlessAbsent(access) ?? false;
}
