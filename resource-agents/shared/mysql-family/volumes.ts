import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { freeBytes } from '../database/disk-space.ts';
import { type Context, readRunFile, writeRunFile } from './flavor.ts';

export const DIRECTORY_OPTIONS = [
  'innodb_data_home_dir',
  'innodb_log_group_home_dir',
  'innodb_undo_directory',
  'aria_log_dir_path',
];
const FILE_OPTIONS = ['log_bin', 'log_bin_index'];

/** Saves where the server writes its commits. @param option returns the value of a server option */
export function rememberVolumes(context: Context, option: (name: string) => string | undefined): void {
  const pathOf = (name: string) => {
    const value = option(name);
    return value ? resolve(context.parameters.datadir, value) : [];
  };
  const directories = [...DIRECTORY_OPTIONS.flatMap(pathOf), ...FILE_OPTIONS.flatMap(pathOf).map(dirname)];
  writeRunFile(context, '.volumes', directories.join('\n'));
}

/** Returns why a new database would meet the files of the old one, if it would. */
export function outsideFilesProblem(
  context: Context,
  option: (name: string) => string | undefined,
): string | undefined {
  const datadir = resolve(context.parameters.datadir);
  const name = DIRECTORY_OPTIONS.find((each) => resolve(datadir, option(each) ?? '') !== datadir);
  return name && `${name} is not the data directory, so its files cannot be moved aside: keep them there`;
}

/** Returns the directories in which a commit needs space. */
export function volumesOf(context: Context): string[] {
  return [context.parameters.datadir, ...(readRunFile(context, '.volumes') ?? '').split('\n')].filter(
    existsSync,
  );
}

export function leastFreeBytes(context: Context): number {
  return Math.min(...volumesOf(context).map(freeBytes));
}
