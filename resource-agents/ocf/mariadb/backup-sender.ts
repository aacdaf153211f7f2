import { spawn } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError, SupervisedProcess } from '@holdfast/agent-sdk';
import { findProgram, logFile } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { TRANSFER_MS } from '../../shared/mysql-family/seed-replica.ts';
import { Sql } from '../../shared/mysql-family/sql.ts';
import { connectToReplica, FRAME, sendFrame } from './backup-channel.ts';
import { readRequests } from './backup-requests.ts';
import { exitOf } from './child-exit.ts';
import type { Context } from './parameters.ts';
import { readState } from './read-state.ts';

/** Command-line argument that runs this program as the backup sender. */
export const SEND_BACKUP = 'send-backup';
const ADDRESS = 'HOLDFAST_BACKUP_ADDRESS';
const TOKEN = 'HOLDFAST_BACKUP_TOKEN';
const CHECK_MS = 1000;
/** A backup is cancelled when sessions have waited for its locks for this long. Milliseconds. */
const BLOCKED_MS = 10_000;
/** Counts the sessions blocked by a backup, excluding other backups that are queued behind it. */
const BLOCKED_SESSIONS = `
select count(*) as blocked from information_schema.processlist
where state = 'Waiting for backup lock' and coalesce(info, '') not like 'BACKUP STAGE START%'`;

/** Starts a detached sender for each new backup request. Called by the primary's monitor. */
export async function startSenders(context: Context): Promise<void> {
  if (context.parameters.backup_port === 0) return;
  const requests = await readRequests(context);
  const pidFileOf = (token: string) => join(context.runFolder, `${prefix(context)}${token.slice(0, 12)}.pid`);
  const known = pidFiles(context);
  for (const { address, token } of requests) {
    // The pid file outlives the sender, so that each request is served only once.
    if (known.includes(pidFileOf(token))) continue;
    await new SupervisedProcess({ pidFile: pidFileOf(token) }).start({
      command: process.execPath,
      args: ['--no-warnings', process.argv[1] ?? '', SEND_BACKUP],
      cwd: '/',
      env: { ...context.environment, [ADDRESS]: address, [TOKEN]: token },
      logFile: logFile(context),
    });
  }
  for (const pidFile of known) {
    const isRequested = requests.some(({ token }) => pidFileOf(token) === pidFile);
    if (!isRequested && !new SupervisedProcess({ pidFile }).find()) rmSync(pidFile, { force: true });
  }
}

/** Cancels all backups that this node is sending. */
export async function stopSenders(context: Context): Promise<void> {
  for (const pidFile of pidFiles(context)) await new SupervisedProcess({ pidFile }).stop({ graceMs: 0 });
}

function pidFiles(context: Context): string[] {
  const names = existsSync(context.runFolder) ? readdirSync(context.runFolder) : [];
  const own = names.filter((name) => name.startsWith(prefix(context)) && name.endsWith('.pid'));
  return own.map((name) => join(context.runFolder, name));
}

function prefix({ instance }: Context): string {
  return `mariadb-${instance}.sender-`;
}

/** Entry point of the sender process. Sends a backup, or an error message, to one replica. */
export async function sendBackup(context: Context): Promise<void> {
  const { [ADDRESS]: address = '', [TOKEN]: token = '' } = context.environment;
  const socket = await connectToReplica(context, { address, token }).catch((error: Error) => {
    throw new AgentError(
      `cannot connect to ${address} port ${context.parameters.backup_port}: ${error.message}`,
    );
  });
  try {
    await stream(context, socket);
    await sendFrame(socket, FRAME.end);
    context.log('info', `sent a backup to ${address}`);
  } catch (error) {
    await sendFrame(socket, FRAME.error, Buffer.from((error as Error).message)).catch(() => undefined);
    throw error;
  }
}

async function stream(context: Context, socket: Socket): Promise<void> {
  const tool = findProgram(context, 'mariadb-backup');
  const sql = new Sql(context);
  const { waiting, acknowledging } = await readState(sql);
  if (waiting > 0 && acknowledging === 0)
    throw new AgentError('commits are waiting for a replica, and mariadb-backup would wait for them');
  const { tmpdir = '' } = await sql.query('select @@global.tmpdir as tmpdir');
  const { args, env } = sql.connection;
  // mariadb-backup blocks commits until its next copy of the redo log, so shorten the default interval of 1 s.
  const options = ['--backup', '--stream=xbstream', `--tmpdir=${tmpdir}`, '--log-copy-interval=100'];
  const backup = spawn(tool, [...args, ...options], {
    env: { ...context.environment, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const forward = async () => {
    for await (const chunk of backup.stdout) await sendFrame(socket, FRAME.data, chunk);
  };
  const over = new AbortController();
  try {
    const sent = Promise.all([exitOf('mariadb-backup', backup), forward()]);
    await Promise.race([sent, watchLocks(sql, over.signal), keepAlive(socket, over.signal)]);
  } finally {
    over.abort();
    backup.kill('SIGKILL');
  }
}

/** Throws if the backup blocks the primary, as when the replica stops reading while commits are locked. */
async function watchLocks(sql: SqlClient, signal: AbortSignal): Promise<never> {
  const startMs = performance.now();
  for (let freeMs = startMs; performance.now() - startMs < TRANSFER_MS;) {
    await sleep(CHECK_MS, undefined, { signal });
    const { blocked } = await sql.query(BLOCKED_SESSIONS).catch(() => ({ blocked: undefined }));
    if (blocked === '0') freeMs = performance.now();
    if (performance.now() - freeMs < BLOCKED_MS) continue;
    const cause =
      blocked === undefined ? 'the server did not respond' : 'sessions waited for the backup lock';
    throw new AgentError(`${cause} for ${BLOCKED_MS / 1000} s`);
  }
  throw new AgentError(`the backup took more than ${TRANSFER_MS / 3_600_000} hours`);
}

/** Sends empty frames against the idle timeout, since mariadb-backup is silent while it waits for another backup. */
async function keepAlive(socket: Socket, signal: AbortSignal): Promise<never> {
  for (;;) {
    await sleep(CHECK_MS, undefined, { signal });
    await sendFrame(socket, FRAME.data);
  }
}
