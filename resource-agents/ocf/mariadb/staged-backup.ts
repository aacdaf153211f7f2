import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { replaceFile, syncDirectorySync } from '@holdfast/store/files';
import { dataEntries } from '../../shared/database/set-aside.ts';
import { emptyMark, identityOf, makeDirectory } from '../../shared/mysql-family/data-directory.ts';
import { TRANSFER_MS } from '../../shared/mysql-family/seed-replica.ts';
import { serverProcess, startServer } from '../../shared/mysql-family/server.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { INFO_PREFIXES } from './backup-position.ts';
import type { Context } from './parameters.ts';

/*
 * A backup is restored into a subdirectory of the data directory while the empty server keeps running. The data
 * directory stays marked as empty and unfinished until a server runs on the backup and has its position, so a start
 * after any interruption deletes everything.
 */

/** The staging directory. No database can have this name, because the server encodes hyphens. */
const DIRECTORY = 'holdfast-backup';
const DESCRIPTION = `${DIRECTORY}.json`;
/** Milliseconds allowed for the empty server to shut down. */
const SHUTDOWN_MS = 5000;
const LOCATIONS = `
select coalesce(@@innodb_data_home_dir, '') as innodb_data_home_dir,
  coalesce(@@innodb_log_group_home_dir, '') as innodb_log_group_home_dir,
  coalesce(@@innodb_undo_directory, '') as innodb_undo_directory,
  coalesce(@@aria_log_dir_path, '') as aria_log_dir_path,
  if(@@innodb_data_file_path like '%/%', @@innodb_data_file_path, '') as innodb_data_file_path`;

/** A backup that is complete, checked and on disk. */
export interface StagedBackup {
  readonly method: 'create_replica_command' | 'mariadb-backup';
  readonly position: string;
  readonly binlogState: string;
  /** The primary's position when the restore finished. */
  readonly primaryPosition: string;
}

/** Creates the staging directory. @throws AgentError if the server keeps files outside the data directory */
export async function makeStagingDirectory(context: Context): Promise<string> {
  const locations = Object.entries(await new Sql(context).query(LOCATIONS));
  const inside = ['', '.', context.parameters.datadir.replace(/\/+$/, '')];
  const [outside] = locations.find(([, path]) => !inside.includes(path.replace(/(?<=.)\/+$/, ''))) ?? [];
  if (outside) throw new AgentError(`${outside} is set to a path other than the data directory`);
  const directory = pathOf(context, DIRECTORY);
  makeDirectory(directory, await identityOf(context));
  return directory;
}

/** Syncs the staging directory to disk and marks the backup as complete. */
export async function stageBackup(context: Context, backup: StagedBackup): Promise<void> {
  const directory = pathOf(context, DIRECTORY);
  // These files describe the source at backup time and would be stale after the first transaction.
  const isInfo = (name: string) => INFO_PREFIXES.some((each) => name.startsWith(each));
  for (const each of readdirSync(directory, { withFileTypes: true }))
    if (each.name.startsWith('holdfast-') || (each.isFile() && isInfo(each.name)))
      rmSync(join(directory, each.name), { recursive: true });
  await context.runChecked('sync', ['-f', directory], { timeoutMs: TRANSFER_MS });
  await replaceFile(pathOf(context, DESCRIPTION), JSON.stringify(backup));
}

export function stagedBackup(context: Context): StagedBackup | undefined {
  const path = pathOf(context, DESCRIPTION);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}

/** Marks the contents of the staging directory as no longer a valid backup. */
export function unstageBackup(context: Context): void {
  rmSync(pathOf(context, DESCRIPTION), { force: true });
}

/** Deletes the staging directory. This can be slow, so a monitor must not call it while a backup is in there. */
export function removeStagingDirectory(context: Context): void {
  rmSync(pathOf(context, DIRECTORY), { recursive: true, force: true, maxRetries: 3 });
}

/**
 * Restarts the server on the backup and sets its position. Returns false while the server is still starting; call it
 * again once the server responds. @throws Error
 */
export async function installBackup(context: Context, backup: StagedBackup): Promise<boolean> {
  if (existsSync(pathOf(context, DIRECTORY))) {
    await serverProcess(context).stop({ graceMs: SHUTDOWN_MS });
    replaceFiles(context);
    if (!(await startServer(context))) return false;
  }
  const statements = [
    'reset slave all',
    'reset master',
    `set global gtid_slave_pos=${quoted(backup.position)}`,
    `set global gtid_binlog_state=${quoted(backup.binlogState)}`,
  ];
  await new Sql(context).query(statements.join('; '));
  unstageBackup(context);
  return true;
}

function replaceFiles(context: Context): void {
  const { datadir } = context.parameters;
  const folder = pathOf(context, DIRECTORY);
  const kept = [DIRECTORY, basename(emptyMark(context))];
  for (const name of dataEntries(datadir))
    if (!kept.some((each) => name.startsWith(each))) rmSync(join(datadir, name), { recursive: true });
  for (const name of dataEntries(folder)) renameSync(join(folder, name), join(datadir, name));
  removeStagingDirectory(context);
  syncDirectorySync(datadir);
}

function pathOf({ parameters }: Context, name: string): string {
  return join(parameters.datadir, name);
}
