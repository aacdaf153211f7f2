import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Lists a directory recursively in sorted order, with relative paths. Unlike Node.js's recursive `readdir`, it does not
 * follow symlinks.
 * @param {string} directory
 * @returns {{ path: string, isFolder: boolean, isFile: boolean }[]}
 */
export function treeEntries(directory, below = '') {
  return readdirSync(join(directory, below), { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(below, entry.name);
      const isFolder = entry.isDirectory();
      return [{ path, isFolder, isFile: entry.isFile() }, ...(isFolder ? treeEntries(directory, path) : [])];
    });
}
