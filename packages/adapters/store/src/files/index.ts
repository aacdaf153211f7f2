export { replaceFile, replaceFileSync } from './replace-file.ts';
export { syncDirectory, syncDirectorySync } from './sync-directory.ts';
