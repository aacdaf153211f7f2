import { writePrivateFile } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { emptyCib } from '@holdfast/pacemaker-tools';

/** Creates an empty CIB for `-f FILE`, unless the file exists. @throws HoldfastError FILE_UNWRITABLE */
export function createCibFile(path: string): void {
  try {
    writePrivateFile(path, emptyCib(undefined), { isNew: true });
  } catch (error) {
    if (!(error instanceof HoldfastError && error.details.problem === 'EEXIST')) throw error;
  }
}
