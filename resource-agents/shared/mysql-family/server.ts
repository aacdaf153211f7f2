import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { AgentError, listProcesses, SupervisedProcess, unlessAbsent } from '@holdfast/agent-sdk';
import type { LocalData } from '@holdfast/replication';
import { diskFullReason } from '../database/disk-space.ts';
import { stopForeignServer } from '../database/foreign-server.ts';
import { serverEnvironment } from '../database/server-environment.ts';
import { DENIED, programOf } from '../processes/server-processes.ts';
import { deleteProof } from './completeness.ts';
import { findProgram, identityOf, logFile, makeDirectory, userOption } from './data-directory.ts';
import { type Context, runFile } from './flavor.ts';
import { rememberWritable } from './last-role.ts';
import { optionValue, rememberOptions, startedOptions } from './pending-restart.ts';
import { forgetUser } from './replication-user.ts';
import { tlsOptions } from './server-tls.ts';
import { RefusedError, Sql, TooManyConnectionsError } from './sql.ts';
import { leastFreeBytes, volumesOf } from './volumes.ts';

const CONFIGURATIONS = ['/etc/mysql/my.cnf', '/etc/my.cnf'];
/** Milliseconds that a start waits for the server, so that a slow recovery does not block a promotion. */
const START_WAIT_MS = 15_000;
/** Milliseconds of the stop timeout reserved for SIGKILL. */
const KILL_RESERVE_MS = 7000;
/** Milliseconds allowed for a shutdown on a full disk. */
const FULL_DISK_MS = 5000;
/** Free space needed for a start, which creates a 12 MB temporary tablespace and new log files. */
const START_BYTES = 16 * 1024 * 1024;
/** The server is considered hung if this many connections in a row nearly reach their 2 s timeout. */
const HUNG = { attempts: 2, silentMs: 1800 };
/** Lowest server ID of replicas. Primaries use lower IDs. */
export const FIRST_REPLICA_ID = 2 ** 31;

export function serverProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess(context);
}

/**
 * Starts the server read-only, with replication stopped. Returns false if it refuses the agent, or is still
 * in crash recovery, which continues in the background. @throws AgentError if it exits
 */
export async function startServer(context: Context, more: readonly string[] = []): Promise<boolean> {
  const { datadir, socket } = context.parameters;
  refuseForeignServer(context);
  const identity = await identityOf(context);
  makeDirectory(dirname(socket), identity);
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(recoveryMarker(context), '');
  deleteProof(context);
  forgetUser(context);
  rememberWritable(context, false);
  rememberOptions(context, await readVerbatimOptions(context));
  const required = requiredOptions(context, startedOptions(context));
  context.flavor.enforceOptions?.(context, required);
  const given = context.parameters.options.split(/\s+/).filter((each) => each !== '');
  const server = serverProcess(context);
  await server.start({
    command: findProgram(context, context.flavor.server),
    args: [
      defaultsOption(context),
      ...userOption(context),
      ...given,
      ...required,
      ...tlsOptions(context, identity),
      ...more,
    ],
    cwd: datadir,
    env: serverEnvironment(context),
    logFile: logFile(context),
    ...identity,
  });
  let isRefused = false;
  const hasAnswered = await context.waitUntil(
    async () => {
      if (server.find() === undefined)
        throw new AgentError(`the server exited during startup; see ${logFile(context)}`);
      // The server creates its socket last, so running the client earlier only wastes time.
      return existsSync(socket) && (await isServing(context).catch(() => (isRefused = true)));
    },
    Math.min(START_WAIT_MS, context.remainingMs),
  );
  const serves = hasAnswered && !isRefused;
  if (serves) markRecovered(context);
  return serves;
}

/** @throws AgentError if a server that the cluster did not start uses the data directory */
export function refuseForeignServer({ parameters: { datadir }, flavor }: Context): void {
  const other = serverOn(datadir);
  if (other !== undefined)
    throw new AgentError(
      `${datadir} is in use by process ${other}, which the cluster did not start: ` +
        `disable its systemd unit, for example with "systemctl disable --now ${flavor.name}"`,
    );
}

/** Shuts down any server that uses the data directory but was not started by the cluster. */
export async function stopForeign(context: Context): Promise<void> {
  const pid = serverOn(context.parameters.datadir);
  if (pid !== undefined) await stopForeignServer(context, pid, context.remainingMs - KILL_RESERVE_MS);
}

/** Finds any server that uses the data directory, by its working directory. */
export function serverOn(datadir: string): number | undefined {
  const own = statSync(datadir, { throwIfNoEntry: false });
  const isThere = (pid: number) => {
    if (!/^(mariadbd|mysqld)\b/.test(programOf(pid) ?? '')) return false;
    // Compare inodes, because containers can have different directories at the same path.
    const cwd = unlessAbsent(() => statSync(`/proc/${pid}/cwd/.`), DENIED);
    return cwd !== undefined && cwd.dev === own?.dev && cwd.ino === own.ino;
  };
  return listProcesses().find(({ pid }) => isThere(pid))?.pid;
}

/** Returns true from the start of the server until it is first seen accepting connections. */
export function isRecovering(context: Context): boolean {
  return existsSync(recoveryMarker(context));
}

/** Returns the milliseconds since the start of a server that is still recovering. */
export function recoveringForMs(context: Context): number {
  return Date.now() - statSync(recoveryMarker(context)).mtimeMs;
}

/** Records that the server has finished recovery and accepts connections. */
export function markRecovered(context: Context): void {
  rmSync(recoveryMarker(context), { force: true });
}

function recoveryMarker(context: Context): string {
  return runFile(context, '.recovers');
}

/** Stops the server, with SIGKILL on timeout. The grace period is short on a full disk, where shutdown hangs. */
export async function stopServer(context: Context): Promise<void> {
  const graceMs = Math.max(1000, context.remainingMs - KILL_RESERVE_MS);
  const isFull = diskFullReason(...volumesOf(context)) !== undefined;
  await serverProcess(context).stop({ graceMs: isFull ? Math.min(graceMs, FULL_DISK_MS) : graceMs });
}

/**
 * Kills the server if connections to it time out, and returns whether it did. A hung server would not respond to a
 * demotion or shutdown either, and no replica is promoted while it exists. Crash recovery restores every commit.
 */
export async function killIfHung(context: Context): Promise<boolean> {
  for (let attempt = 0; attempt < HUNG.attempts; attempt++) {
    const startMs = performance.now();
    const responds = await isServing(context).catch(() => true);
    if (responds || performance.now() - startMs < HUNG.silentMs) return false;
  }
  context.log('warn', 'the server is not responding; killing it');
  await killServer(context);
  return true;
}

/** Kills the server with SIGKILL. @throws AgentError if it does not exit */
export async function killServer(context: Context): Promise<void> {
  await serverProcess(context).stop({ signal: 'SIGKILL', graceMs: 0 });
}

/** Whether there is enough disk space to start. A failed start would ban the node until a cleanup. */
export function hasSpaceToStart(context: Context): boolean {
  return leastFreeBytes(context) >= START_BYTES;
}

/** Returns true if the server responds. @throws AgentError if it denies access */
export async function isServing(context: Context): Promise<boolean> {
  try {
    await new Sql(context).query('select 1 as one', 2000);
    return true;
  } catch (error) {
    if (error instanceof TooManyConnectionsError) return true;
    // Denied access is permanent, so waiting would not help.
    if (error instanceof RefusedError) throw error;
    return false;
  }
}

/** Returns the settings that the server has stored for itself. Those that cannot be read count as one. */
export function localSettings(context: Context): LocalData[] {
  try {
    return context.flavor.storedSettings?.(context, requiredOptions(context, startedOptions(context))) ?? [];
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    return [{ kind: 'settings', name: error.message }];
  }
}

/** Returns the options that replication depends on, which override the configuration file's. */
function requiredOptions(context: Context, own: string): string[] {
  const { datadir, socket, port, listen } = context.parameters;
  return [
    `--datadir=${datadir}`,
    `--socket=${socket}`,
    `--port=${port}`,
    `--bind-address=${listen}`,
    `--pid-file=${socket.replace(/\.sock$/, '')}.pid`,
    `--server-id=${replicaServerId(context.nodeName ?? '')}`,
    // Keep a configured binary log name: another name would start a new log that replicas do not know.
    ...(/^--log-bin(=|$)/m.test(own) ? [] : ['--log-bin=binlog']),
    '--relay-log=relay',
    '--sync-binlog=1',
    '--innodb-flush-log-at-trx-commit=1',
    '--read-only=ON',
    // Scheduled events can write despite read_only, so the scheduler is started only on promotion.
    ...(wantsEvents(context, own) ? ['--event-scheduler=OFF'] : []),
    ...context.flavor.requiredOptions(context, own),
  ];
}

function defaultsOption({ parameters }: Context): string {
  const { config = CONFIGURATIONS.find(existsSync) } = parameters;
  return config === undefined ? '--no-defaults' : `--defaults-file=${config}`;
}

/** Returns the options in the configuration file, one per line, with hyphens for underscores. @throws AgentError */
export async function readConfigOptions(context: Context): Promise<string> {
  return (await readVerbatimOptions(context)).replaceAll('_', '-');
}

/** Returns the options in the configuration file as they are written. @throws AgentError */
export async function readVerbatimOptions(context: Context): Promise<string> {
  const defaults = defaultsOption(context);
  if (defaults === '--no-defaults') return '';
  return context.runChecked(findProgram(context, 'my_print_defaults'), [
    defaults,
    ...context.flavor.optionGroups,
  ]);
}

/** Returns true if a value turns a boolean option on. */
export function isOn(value: string | undefined): boolean {
  return value !== undefined && /^(on|1|true)?$/i.test(value);
}

/** Returns true if the event scheduler is to run on the primary. */
export function wantsEvents(context: Context, fromFile: string): boolean {
  return isOn(context.flavor.eventScheduler(context, optionValue(context, fromFile, 'event_scheduler')));
}

/** Returns the `server_id` that a node uses as a replica, derived from a hash of its name. */
export function replicaServerId(node: string): number {
  let hash = 0x811c9dc5;
  for (const char of node) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return FIRST_REPLICA_ID + (hash >>> 1);
}
