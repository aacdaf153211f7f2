import { readFileSync } from 'node:fs';

/** Returns the kernel's boot id, or an empty string on systems without one (other than Linux). */
export function readBootId(path = '/proc/sys/kernel/random/boot_id'): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
