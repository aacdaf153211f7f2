import { closeSync, fchownSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory, syncDirectorySync } from './sync-directory.ts';

interface ReplaceOptions {
  /** Permissions of the new file, before the umask is applied. @default 0o666 */
  readonly mode?: number;
  /** Owner of the new file. Ignored unless the process runs as root, because only root can give a file away. */
  readonly owner?: { readonly uid: number; readonly gid: number };
  /**
   * Path of the temporary file, on the same file system. Concurrent writers each need their own. The default is fixed,
   * so that crashes leave at most one behind. @default `PATH.new`
   */
  readonly temporary?: string;
  /**
   * What is synced to disk, and so what a power failure can leave. `all`: the new content. `content`: the old or the
   * new content. `none`: possibly an empty file. @default 'all'
   */
  readonly flush?: 'all' | 'content' | 'none';
}

/** Creates the file exclusively, so that root never follows a symlink in a directory that another user owns. */
const CREATE = 'wx';

/** Replaces or creates a file, so that a reader sees either the old or the new content in full. */
export async function replaceFile(
  path: string,
  data: string | Uint8Array,
  { mode, owner, temporary = `${path}.new`, flush = 'all' }: ReplaceOptions = {},
): Promise<void> {
  await rm(temporary, { force: true });
  const file = await open(temporary, CREATE, mode);
  try {
    try {
      await file.writeFile(data);
      if (owner && isRoot()) await file.chown(owner.uid, owner.gid);
      if (flush !== 'none') await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
  if (flush === 'all') await syncDirectory(dirname(path)).catch(throwUnlessUnsyncable);
}

/** Like `replaceFile`, but blocks. Not for the daemon, where a slow disk would delay heartbeats. */
export function replaceFileSync(
  path: string,
  data: string | Uint8Array,
  { mode, owner, temporary = `${path}.new`, flush = 'all' }: ReplaceOptions = {},
): void {
  rmSync(temporary, { force: true });
  const file = openSync(temporary, CREATE, mode);
  try {
    try {
      writeFileSync(file, data);
      if (owner && isRoot()) fchownSync(file, owner.uid, owner.gid);
      if (flush !== 'none') fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(temporary, path);
  } catch (error) {
    try {
      rmSync(temporary, { force: true });
    } catch {
      // The first error names the cause.
    }
    throw error;
  }
  try {
    if (flush === 'all') syncDirectorySync(dirname(path));
  } catch (error) {
    throwUnlessUnsyncable(error);
  }
}

function isRoot(): boolean {
  return process.geteuid?.() === 0;
}

/** A directory may be writable but unreadable, and some network file systems cannot sync one. The file is in place. */
function throwUnlessUnsyncable(error: unknown): void {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== 'EACCES' && code !== 'EINVAL') throw error;
}
