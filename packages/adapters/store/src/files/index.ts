/** @holdfast/store/files: replaces files atomically, without loading LevelDB. */

export { type PrivateFileOptions, restrictFileSync, writePrivateFileSync } from './private-file.ts';
export { replaceFile, replaceFileSync } from './replace-file.ts';
export { syncDirectory, syncDirectorySync } from './sync-directory.ts';
