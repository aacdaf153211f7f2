import { type FileHandle, open } from 'node:fs/promises';
import { HoldfastError } from '@holdfast/model';
import { makeDurableDirectory } from './durable-directory.ts';
import { tryLock } from './libc.ts';

/**
 * Locks a store's directory until the returned handle is closed or the process ends. This needs no disk space.
 * LevelDB's own lock is not enough: it is released while the store uses its reserve, and by a failed second open in the
 * same process.
 *
 * @throws HoldfastError STORE_LOCKED if this or another process holds the lock
 */
export async function lockStore(path: string): Promise<FileHandle> {
  await makeDurableDirectory(path);
  const directory = await open(path, 'r');
  try {
    if (!tryLock(directory.fd)) throw new HoldfastError('STORE_LOCKED', { path });
    return directory;
  } catch (error) {
    await directory.close();
    throw error;
  }
}
