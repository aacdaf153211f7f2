/** @holdfast/store/files: replaces files atomically, without loading LevelDB. */

export { replaceFile, replaceFileSync } from './replace-file.ts';
export { syncDirectory, syncDirectorySync } from './sync-directory.ts';
