import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { AgentError, NotInstalledError } from '@holdfast/agent-sdk';
import { Addresses } from '../../shared/mysql-family/addresses.ts';
import { findProgram, logFile, makeEmptyDatabase } from '../../shared/mysql-family/data-directory.ts';
import { runFile, type Seeding, type SqlClient } from '../../shared/mysql-family/flavor.ts';
import { finishSeeding, seedProcess } from '../../shared/mysql-family/seed-replica.ts';
import { killServer, startServer } from '../../shared/mysql-family/server.ts';
import { Sql } from '../../shared/mysql-family/sql.ts';
import { signalAll } from '../../shared/processes/server-processes.ts';
import { locateInHistory, readBackupInfo, requireKnownSource } from './backup-position.ts';
import { receiveBackup } from './backup-receiver.ts';
import { startSenders, stopSenders } from './backup-sender.ts';
import { copyProblem, memoryProblem } from './copy-limits.ts';
import {
  clearRestoreIfCaughtUp,
  clearRestoreMark,
  markRestored,
  runCreateCommand,
} from './create-replica.ts';
import { loadDump } from './load-dump.ts';
import type { Context } from './parameters.ts';
import {
  installBackup,
  makeStagingDirectory,
  removeStagingDirectory,
  type StagedBackup,
  stageBackup,
  stagedBackup,
  unstageBackup,
} from './staged-backup.ts';

/** Builds a replica with `create_replica_command`, `mariadb-backup` or a dump, whichever works first. */
export const seeding: Seeding = {
  programs: [
    ['mariadb-install-db'],
    ['mariadb-dump', 'mariadb-backup'],
    ['mariadb-binlog', 'mariadb-backup'],
  ],
  copyProblem,
  copy,
  hasCopy: (context: Context) => stagedBackup(context) !== undefined,
  forgetCopy: unstageBackup,
  install,
  serve: startSenders,
  stopServing: stopSenders,
  noteProgress: clearRestoreIfCaughtUp,
};

/** Stages a backup, or else loads a dump and marks the data as complete. */
async function copy(
  context: Context,
  address: string,
  recordFailure: (message: string) => void,
): Promise<void> {
  const { create_replica_command: command, backup_port: port } = context.parameters;
  await refuseMemoryTables(new Sql(context, address));
  const tryMethod = (method: StagedBackup['method']) =>
    restoreBackup(context, address, method).then(
      () => true,
      (error: Error) => {
        // If mariadb-backup is not installed, falling back to a dump is normal.
        const isNormal = error instanceof NotInstalledError;
        context.log(isNormal ? 'info' : 'warn', `cannot use ${method}: ${error.message}`);
        if (!isNormal) recordFailure(`${method}: ${error.message}`);
        return false;
      },
    );
  if (command && (await tryMethod('create_replica_command'))) return;
  if (port !== 0 && (await tryMethod('mariadb-backup'))) return;
  removeStagingDirectory(context);
  const position = await loadDump(context, address);
  clearRestoreMark(context);
  finish(context, `${position}, from a dump`);
}

async function restoreBackup(
  context: Context,
  address: string,
  method: StagedBackup['method'],
): Promise<void> {
  const primary = new Sql(context, address);
  const installed = existsSync(installedFile(context)) ? readFileSync(installedFile(context), 'utf8') : '';
  if (installed.includes(method))
    throw new AgentError(
      `the server failed to start from the last backup of this type; see ${logFile(context)}`,
    );
  // Check for the tool first, so that a node without it reports that, and not some other error.
  if (method === 'mariadb-backup') findProgram(context, method);
  removeStagingDirectory(context);
  const directory = await makeStagingDirectory(context);
  let position: string;
  try {
    if (method === 'mariadb-backup') position = await receiveBackup(context, primary, directory);
    else {
      await runCreateCommand(context, address, directory);
      const info = readBackupInfo(directory);
      const others = (await new Addresses(context).others()).map((each) => new Sql(context, each));
      await requireKnownSource(others, info);
      position = info.gtid;
    }
  } finally {
    // Kill any processes left behind by the command, because they could still write to the directory.
    signalAll(seedProcess(context).strays(), 'SIGKILL');
  }
  // One may have been created during the transfer.
  await refuseMemoryTables(primary);
  await stageBackup(context, { method, position, ...(await locateInHistory(primary, position)) });
}

async function refuseMemoryTables(primary: SqlClient): Promise<void> {
  const problem = await memoryProblem(primary);
  if (problem) throw new AgentError(problem);
}

async function install(context: Context): Promise<boolean> {
  const backup = stagedBackup(context);
  if (!backup) return false;
  appendFileSync(installedFile(context), `${backup.method}\n`);
  try {
    if (!(await installBackup(context, backup))) return false;
    if (backup.method === 'create_replica_command') markRestored(context, backup.primaryPosition);
    else clearRestoreMark(context);
  } catch (error) {
    context.log('warn', `discarding the backup from ${backup.method}: ${(error as Error).message}`);
    await killServer(context);
    await makeEmptyDatabase(context);
    await startServer(context);
    return false;
  }
  finish(context, `${backup.position}, from ${backup.method}`);
  return true;
}

function finish(context: Context, how: string): void {
  finishSeeding(context, how);
  rmSync(installedFile(context), { force: true });
}

/** Returns the file that lists the methods whose backup was installed but proved unusable. */
function installedFile(context: Context): string {
  return runFile(context, '-copy.installed');
}
