import { existsSync, statfsSync } from 'node:fs';

/** A recovery, a rewind and a promotion write new files of the log, 16 MB each and more. */
const LEAST_SPACE_BYTES = 64 * 1024 * 1024;

/** Reason why a server cannot work with these folders: their disk is full. Undefined: there is room. */
export function lackOfSpace(...folders: readonly string[]): string | undefined {
  const full = folders.filter(existsSync).find((folder) => freeBytes(folder) < LEAST_SPACE_BYTES);
  return full && `the disk of ${full} is full: make room there`;
}

/** True if there is so much room that a server would be better off here than where there is none. */
export function hasAmpleSpace(...folders: readonly string[]): boolean {
  return folders.filter(existsSync).every((folder) => freeBytes(folder) >= 4 * LEAST_SPACE_BYTES);
}

/** Space that is left for the server's user on the disk of a folder. */
export function freeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}
