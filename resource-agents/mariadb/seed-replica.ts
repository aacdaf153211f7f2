import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, NotInstalledError, SupervisedProcess } from '@holdfast/agent-sdk';
import { signalAll } from '../database/server-processes.ts';
import { locateInHistory, readBackupInfo } from './backup-position.ts';
import { receiveBackup } from './backup-receiver.ts';
import { exitOf } from './child-exit.ts';
import { clearRestoreMark, markRestored, runCreateCommand } from './create-replica.ts';
import { findProgram, logFile, makeEmptyDatabase, markPopulated, markSeeding } from './data-directory.ts';
import { binlogStateAt } from './gtid.ts';
import type { Context } from './parameters.ts';
import { readReplicationState } from './replication-state.ts';
import { serverProcess, startServer } from './server.ts';
import { quoted, Sql } from './sql.ts';
import {
  installBackup,
  makeStagingDirectory,
  removeStagingDirectory,
  type StagedBackup,
  stageBackup,
  stagedBackup,
  unstageBackup,
} from './staged-backup.ts';

/** Command-line argument that runs this program as the process that seeds a replica. */
export const SEED_REPLICA = 'copy-data';
const SOURCE = 'HOLDFAST_COPY_FROM';
/** The server's maximum packet size in bytes. A dump writes binary values in hex, doubling a row's size. */
const MAX_PACKET_BYTES = 2 ** 30;
/** Options for a consistent dump of all databases and users at one GTID position. */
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
  `--max-allowed-packet=${MAX_PACKET_BYTES}`,
  '--flush-privileges',
  '--ignore-table=mysql.gtid_slave_pos',
];

/** Returns the background process that seeds this replica. It keeps running between monitors. */
function seedProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(context.runFolder, `mariadb-${context.instance}-copy.pid`) });
}

/** Returns true while the seeding process is running. */
export function isSeeding(context: Context): boolean {
  return seedProcess(context).find() !== undefined;
}

/** Whether seeding started in this promotion term. An earlier one may hang forever on a dead primary. */
export function isSeededInTerm(context: Context, term: number): boolean {
  try {
    return readFileSync(termFile(context), 'utf8') === String(term);
  } catch {
    return false;
  }
}

/** The address of the primary, and the term in which it was promoted. */
interface SeedSource {
  readonly address: string;
  readonly term: number | undefined;
}

async function startSeeding(context: Context, { address, term }: SeedSource): Promise<void> {
  // A seeding process that was killed may have left child processes running.
  await cancelSeeding(context);
  unstageBackup(context);
  context.log('info', `this replica is empty; copying the data from ${address}`);
  writeFileSync(termFile(context), String(term));
  await seedProcess(context).start({
    command: process.execPath,
    args: ['--no-warnings', process.argv[1] ?? '', SEED_REPLICA],
    cwd: '/',
    env: { ...context.environment, [SOURCE]: address },
    logFile: logFile(context),
  });
}

function termFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.term`);
}

/** Kills the seeding process. The next one starts from scratch. */
export async function cancelSeeding(context: Context): Promise<void> {
  await seedProcess(context).stop({ graceMs: 0 });
}

/** Returns why the last seeding attempt failed, or undefined if none has failed since the last success. */
export function seedingFailure(context: Context): string | undefined {
  const path = failureFile(context);
  return existsSync(path) ? `copying the data failed: ${readFileSync(path, 'utf8')}` : undefined;
}

function failureFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.failure`);
}

/** Returns the file that lists the methods whose backup was installed but proved unusable. */
function installedFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}-copy.installed`);
}

/** Stages a backup, or else loads a dump and marks the data as complete. Saves failures for the monitor. */
export async function seedReplica(context: Context): Promise<void> {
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
        // If mariadb-backup is not installed, falling back to a dump is normal.
        const isNormal = error instanceof NotInstalledError;
        context.log(isNormal ? 'info' : 'warn', `cannot use ${method}: ${error.message}`);
        if (!isNormal) recordFailure(`${method}: ${error.message}`);
        return false;
      },
    );
  try {
    markSeeding(context);
    if (command && (await tryMethod('create_replica_command'))) return;
    if (port !== 0 && (await tryMethod('mariadb-backup'))) return;
    removeStagingDirectory(context);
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
      position = readBackupInfo(directory).gtid;
    }
  } finally {
    // Kill any processes left behind by the command, because they could still write to the directory.
    signalAll(seedProcess(context).strays(), 'SIGKILL');
  }
  await stageBackup(context, { method, position, ...(await locateInHistory(primary, position)) });
}

/**
 * Advances the seeding of an empty replica whose seeding process is not running: installs the staged backup, or starts
 * the process. Returns true if the replica now has its data.
 */
export async function continueSeeding(context: Context, source: SeedSource): Promise<boolean> {
  const isCurrent = source.term !== undefined && isSeededInTerm(context, source.term);
  const backup = isCurrent ? stagedBackup(context) : undefined;
  if (!backup) {
    await startSeeding(context, source);
    return false;
  }
  appendFileSync(installedFile(context), `${backup.method}\n`);
  try {
    if (!(await installBackup(context, backup))) return false;
    if (backup.method === 'create_replica_command') markRestored(context, backup.primaryPosition);
    else clearRestoreMark(context);
  } catch (error) {
    context.log('warn', `discarding the backup from ${backup.method}: ${(error as Error).message}`);
    await serverProcess(context).stop({ signal: 'SIGKILL', graceMs: 0 });
    await makeEmptyDatabase(context);
    await startServer(context);
    return false;
  }
  complete(context, `${backup.position}, from ${backup.method}`);
  return true;
}

function complete(context: Context, how: string): void {
  markPopulated(context);
  for (const path of [failureFile(context), installedFile(context)]) rmSync(path, { force: true });
  const message = `finished copying the data at GTID ${how}`;
  context.log('info', message);
  // Only the seeding process's output goes to the server log, so a monitor appends the message itself.
  if (context.environment[SOURCE] === undefined) appendFileSync(logFile(context), `holdfast: ${message}\n`);
}

async function loadDump(context: Context): Promise<void> {
  const source = new Sql(context, context.environment[SOURCE]);
  const own = new Sql(context);
  await dropLeftoverDatabases(own);
  const { limit = '' } = await own.query('select @@global.max_allowed_packet as `limit`');
  await own.query(`set global max_allowed_packet=${MAX_PACKET_BYTES}`);
  try {
    await transfer(context, source, own);
  } finally {
    await own.query(`set global max_allowed_packet=${Number(limit)}`);
  }
  const { binlogState } = await readReplicationState(source);
  const { position = '' } = await own.query('select @@global.gtid_slave_pos as position');
  const state = quoted(binlogStateAt(binlogState, position));
  // Seed the binary log state with the earlier history, so that others can replicate from this server.
  await own.query(`reset master; set global gtid_binlog_state=${state}`);
  clearRestoreMark(context);
  complete(context, `${position}, from a dump`);
}

/** Drops the databases left by an interrupted load, which may no longer exist on the source. */
async function dropLeftoverDatabases(own: Sql): Promise<void> {
  const { rest = '' } = await own.query(`
    select coalesce(group_concat(concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`')
      separator ';'), '') as rest from information_schema.schemata
    where schema_name not in ('mysql', 'information_schema', 'performance_schema', 'sys')`);
  if (rest !== '') await own.query(`set session sql_log_bin=0; ${rest}`);
}

function transfer(context: Context, source: Sql, own: Sql): Promise<void> {
  const from = source.connection;
  const to = own.connection;
  const environment = (more: Readonly<Record<string, string>>) => ({ ...context.environment, ...more });
  const dump = spawn(findProgram(context, 'mariadb-dump'), [...from.args, ...DUMP], {
    env: environment(from.env),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const load = spawn(
    findProgram(context, 'mariadb'),
    [...to.args, `--max-allowed-packet=${MAX_PACKET_BYTES}`, '--init-command=set session sql_log_bin=0'],
    {
      env: environment(to.env),
      stdio: ['pipe', 'ignore', 'pipe'],
    },
  );
  load.stdin.on('error', () => dump.kill());
  dump.stdout.pipe(load.stdin);
  return Promise.all([exitOf('mariadb-dump', dump), exitOf('mariadb', load)]).then(() => undefined);
}
