import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { writePrivateFile } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

const PREFIX = 'shadow.';

/** Returns the directory of the user's shadow CIBs: `CIB_shadow_dir` or `~/.cib`, as in Pacemaker. */
function directory(): string {
  return process.env.CIB_shadow_dir || join(userInfo().homedir, '.cib');
}

/** Returns the path of a shadow CIB, which need not exist. @throws HoldfastError USAGE */
export function shadowFile(name: string): string {
  if (!/^[\w][\w.-]*$/.test(name))
    throw new HoldfastError('USAGE', {
      problem: `invalid shadow CIB name "${name}": use letters, digits, dots and dashes`,
    });
  return join(directory(), PREFIX + name);
}

/** Returns the names of all shadow CIBs. */
export function shadowNames(): string[] {
  try {
    const files = readdirSync(directory()).filter((each) => each.startsWith(PREFIX));
    return files.map((each) => each.slice(PREFIX.length)).sort();
  } catch {
    return [];
  }
}

/**
 * Writes a shadow CIB.
 * @param isNew whether to fail if it exists
 * @throws HoldfastError CONFIG_EXISTS, FILE_UNWRITABLE
 */
export function writeShadow(name: string, text: string, { isNew }: { readonly isNew: boolean }): string {
  const path = shadowFile(name);
  try {
    mkdirSync(directory(), { recursive: true, mode: 0o700 });
  } catch (error) {
    throw new HoldfastError('FILE_UNWRITABLE', {
      path,
      problem: String((error as NodeJS.ErrnoException).code),
    });
  }
  if (isNew && existsSync(path)) throw new HoldfastError('CONFIG_EXISTS', { id: name });
  writePrivateFile(path, text, { isNew });
  return path;
}

/** Deletes a shadow CIB. @throws HoldfastError NO_SUCH_OBJECT */
export function deleteShadow(name: string): void {
  try {
    rmSync(shadowFile(name));
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'shadow CIB', id: name });
  }
}
