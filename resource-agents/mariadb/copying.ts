import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, NotInstalledError, SupervisedProcess } from '@holdfast/agent-sdk';
import { signalAll } from '../database/server-processes.ts';
import { placeInHistory, readBackupInfo } from './backup-position.ts';
import { receiveBackup } from './backup-receiver.ts';
import { exitOf } from './child-exit.ts';
import { readCopy } from './copy-state.ts';
import { forgetRestore, markRestored, runCreateCommand } from './create-replica.ts';
import { filled, filling, logFile, makeEmptyDatabase, program } from './data-directory.ts';
import { stateOfCopy } from './gtid.ts';
import type { Context } from './parameters.ts';
import { serverProcess, startServer } from './server.ts';
import { quoted, Sql } from './sql.ts';
import {
  installBackup,
  makeStagingFolder,
  removeStagingFolder,
  type StagedBackup,
  stageBackup,
  stagedBackup,
  unstageBackup,
} from './staged-backup.ts';

/** Argument by which this program is the process that copies. */
export const COPY_DATA = 'copy-data';
const SOURCE = 'HOLDFAST_COPY_FROM';
/** The server's own limit. A dump writes binary values as hexadecimal, so a row may need twice its size. Bytes. */
const LARGEST_PACKET = 2 ** 30;
/** Databases and users as they are, at one position. */
const DUMP = [
  '--all-databases',
  '--single-transaction',
  '--quick',
  '--master-data=1',
  '--gtid',
  '--routines',
  '--events',
  '--triggers',
  '--hex-blob',
  `--max-allowed-packet=${LARGEST_PACKET}`,
  '--flush-privileges',
  '--ignore-table=mysql.gtid_slave_pos',
];

/** The process that gets the data of another copy; it goes on while monitors look after it. */
function copyProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(context.runFolder, `mariadb-${context.instance}-copy.pid`) });
}

/** True while data are on their way. */
export function isCopying(context: Context): boolean {
  return copyProcess(context).find() !== undefined;
}

/**
 * True if the data under way are those of this promotion. Those of an earlier one may never come: a machine that was
 * lost does not end a connection.
 */
export function isCopyOf(context: Context, term: number): boolean {
  try {
    return readFileSync(termFile(context), 'utf8') === String(term);
  } catch {
    return false;
  }
}

/** The address of the primary, and the term in which it was promoted. */
interface CopySource {
  readonly address: string;
  readonly term: number | undefined;
}

/** Begins to fill an empty copy. */
async function beginCopy(context: Context, { address, term }: CopySource): Promise<void> {
  // A copy process that was killed may have left programs running.
  await endCopy(context);
  unstageBackup(context);
  context.log('info', `an empty copy gets its data from ${address}`);
  writeFileSync(termFile(context), String(term));
  await copyProcess(context).start({
    command: process.execPath,
    args: ['--no-warnings', process.argv[1] ?? '', COPY_DATA],
    cwd: '/',
    env: { ...context.environment, [SOURCE]: address },
    logFile: logFile(context),
  });
}

function termFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.term`);
}

/** Ends it where it is; the next one begins anew. */
export async function endCopy(context: Context): Promise<void> {
  await copyProcess(context).stop({ graceMs: 0 });
}

/** Why the last attempt to copy the data failed; undefined if none has since the last success. */
export function copyFailure(context: Context): string | undefined {
  const path = failureFile(context);
  return existsSync(path) ? `copying the data failed: ${readFileSync(path, 'utf8')}` : undefined;
}

function failureFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.failure`);
}

/** Lists the methods whose backup was installed since the last success, and so must have been unusable. */
function installedFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.installed`);
}

/** Stages a backup, or else loads a dump and marks the data as complete. Failures are kept for the monitor. */
export async function copyData(context: Context): Promise<void> {
  const { create_replica_command: command, backup_port: port } = context.parameters;
  const failures: string[] = [];
  const recordFailure = (message: string) => {
    failures.push(message);
    writeFileSync(failureFile(context), failures.join('; '));
  };
  const tryMethod = (method: StagedBackup['method']) =>
    restoreBackup(context, method).then(
      () => true,
      (error: Error) => {
        // Without the tool, a dump is the normal way.
        const isNormal = error instanceof NotInstalledError;
        context.log(isNormal ? 'info' : 'warn', `${method} is not used: ${error.message}`);
        if (!isNormal) recordFailure(`${method}: ${error.message}`);
        return false;
      },
    );
  try {
    filling(context);
    if (command && (await tryMethod('create_replica_command'))) return;
    if (port !== 0 && (await tryMethod('mariadb-backup'))) return;
    removeStagingFolder(context);
    await loadDump(context);
  } catch (error) {
    recordFailure((error as Error).message);
    throw error;
  }
}

async function restoreBackup(context: Context, method: StagedBackup['method']): Promise<void> {
  const address = context.environment[SOURCE] ?? '';
  const primary = new Sql(context, address);
  const installed = existsSync(installedFile(context)) ? readFileSync(installedFile(context), 'utf8') : '';
  if (installed.includes(method))
    throw new AgentError(`the server did not start on its last backup; see ${logFile(context)}`);
  // A node without the tool has no other reason to report.
  if (method === 'mariadb-backup') program(context, method);
  removeStagingFolder(context);
  const folder = await makeStagingFolder(context);
  let position: string;
  try {
    if (method === 'mariadb-backup') position = await receiveBackup(context, primary, folder);
    else {
      await runCreateCommand(context, address, folder);
      position = readBackupInfo(folder).gtid;
    }
  } finally {
    // What a command has left running could still write to the folder.
    signalAll(copyProcess(context).strays(), 'SIGKILL');
  }
  await stageBackup(context, { method, position, ...(await placeInHistory(primary, position)) });
}

/**
 * Takes the next step for an empty replica whose copy process is not running: installs the backup that the process has
 * staged, or starts the process. Returns true if the replica has its data now.
 */
export async function continueCopy(context: Context, source: CopySource): Promise<boolean> {
  const isCurrent = source.term !== undefined && isCopyOf(context, source.term);
  const backup = isCurrent ? stagedBackup(context) : undefined;
  if (!backup) {
    await beginCopy(context, source);
    return false;
  }
  appendFileSync(installedFile(context), `${backup.method}\n`);
  try {
    if (!(await installBackup(context, backup))) return false;
    if (backup.method === 'create_replica_command') markRestored(context, backup.primaryPosition);
    else forgetRestore(context);
  } catch (error) {
    context.log('warn', `the backup from ${backup.method} is discarded: ${(error as Error).message}`);
    await serverProcess(context).stop({ signal: 'SIGKILL', graceMs: 0 });
    await makeEmptyDatabase(context);
    await startServer(context);
    return false;
  }
  complete(context, `${backup.position}, from ${backup.method}`);
  return true;
}

function complete(context: Context, how: string): void {
  filled(context);
  for (const path of [failureFile(context), installedFile(context)]) rmSync(path, { force: true });
  const message = `the copy is complete at ${how}`;
  context.log('info', message);
  // The copy process logs to the server's log, and a monitor does not.
  if (context.environment[SOURCE] === undefined) appendFileSync(logFile(context), `holdfast: ${message}\n`);
}

async function loadDump(context: Context): Promise<void> {
  const source = new Sql(context, context.environment[SOURCE]);
  const own = new Sql(context);
  await removeRest(own);
  const { limit = '' } = await own.ask('select @@global.max_allowed_packet as `limit`');
  await own.ask(`set global max_allowed_packet=${LARGEST_PACKET}`);
  try {
    await transfer(context, source, own);
  } finally {
    await own.ask(`set global max_allowed_packet=${Number(limit)}`);
  }
  const { binlogState } = await readCopy(source);
  const { position = '' } = await own.ask('select @@global.gtid_slave_pos as position');
  const state = quoted(stateOfCopy(binlogState, position));
  // The binary log begins with what was before it, so that others can follow this copy from there.
  await own.ask(`reset master; set global gtid_binlog_state=${state}`);
  forgetRestore(context);
  complete(context, `${position}, from a dump`);
}

/** Removes databases that an interrupted copy has left and the source may not have any more. */
async function removeRest(own: Sql): Promise<void> {
  const { rest = '' } = await own.ask(`
    select coalesce(group_concat(concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`')
      separator ';'), '') as rest from information_schema.schemata
    where schema_name not in ('mysql', 'information_schema', 'performance_schema', 'sys')`);
  if (rest !== '') await own.ask(`set session sql_log_bin=0; ${rest}`);
}

function transfer(context: Context, source: Sql, own: Sql): Promise<void> {
  const from = source.connection;
  const to = own.connection;
  const environment = (more: Readonly<Record<string, string>>) => ({ ...context.environment, ...more });
  const dump = spawn(program(context, 'mariadb-dump'), [...from.args, ...DUMP], {
    env: environment(from.env),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const load = spawn(
    program(context, 'mariadb'),
    [...to.args, `--max-allowed-packet=${LARGEST_PACKET}`, '--init-command=set session sql_log_bin=0'],
    {
      env: environment(to.env),
      stdio: ['pipe', 'ignore', 'pipe'],
    },
  );
  load.stdin.on('error', () => dump.kill());
  dump.stdout.pipe(load.stdin);
  return Promise.all([exitOf('mariadb-dump', dump), exitOf('mariadb', load)]).then(() => undefined);
}
