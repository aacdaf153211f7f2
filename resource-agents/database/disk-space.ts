import { existsSync, statfsSync } from 'node:fs';

/** Minimum free space. Recovery, pg_rewind and promotion each write at least one 16 MB WAL segment. */
const LEAST_SPACE_BYTES = 64 * 1024 * 1024;

/** Returns an error message if the disk of one of the directories is full, otherwise undefined. */
export function lackOfSpace(...folders: readonly string[]): string | undefined {
  const full = folders.filter(existsSync).find((folder) => freeBytes(folder) < LEAST_SPACE_BYTES);
  return full && `the disk of ${full} is full: make room there`;
}

/** Returns true if there is enough free space to justify taking over from a node with a full disk. */
export function hasAmpleSpace(...folders: readonly string[]): boolean {
  return folders.filter(existsSync).every((folder) => freeBytes(folder) >= 4 * LEAST_SPACE_BYTES);
}

/** Returns the space available to unprivileged users on the file system of a directory. */
export function freeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}
