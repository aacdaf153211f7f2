import { existsSync, statfsSync } from 'node:fs';

/** Minimum free space. Recovery, pg_rewind and promotion each write at least one 16 MB WAL segment. */
const MIN_FREE_BYTES = 64 * 1024 * 1024;

/** Returns an error message if the disk of one of the directories is full, otherwise undefined. */
export function diskFullReason(...directories: readonly string[]): string | undefined {
  const full = directories.filter(existsSync).find((directory) => freeBytes(directory) < MIN_FREE_BYTES);
  return full && `the file system of ${full} is full: free some disk space`;
}

/** Returns true if there is enough free space to justify taking over from a node with a full disk. */
export function hasAmpleSpace(...directories: readonly string[]): boolean {
  return directories.filter(existsSync).every((directory) => freeBytes(directory) >= 4 * MIN_FREE_BYTES);
}

/** Returns the space available to unprivileged users on the file system of a directory. */
export function freeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}
