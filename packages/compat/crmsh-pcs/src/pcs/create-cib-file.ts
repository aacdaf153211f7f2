import { writeFileSync } from 'node:fs';
import { HoldfastError } from '@holdfast/model';
import { emptyCib } from '@holdfast/pacemaker-tools';

/** Creates an empty CIB for `-f FILE`, unless the file exists. @throws HoldfastError FILE_UNWRITABLE */
export function createCibFile(path: string): void {
  try {
    // Only the owner may read the file, because passwords may be added to it.
    writeFileSync(path, emptyCib(undefined), { flag: 'wx', mode: 0o600 });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EEXIST') throw new HoldfastError('FILE_UNWRITABLE', { path, problem: String(code) });
  }
}
