import { existsSync, mkdirSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AgentError, listProcesses, SupervisedProcess } from '@holdfast/agent-sdk';
import { freeBytes, lackOfSpace } from '../database/disk-space.ts';
import { forgetProof } from './completeness.ts';
import { identityOf, logFile, makeFolder, program } from './data-directory.ts';
import { rememberWritable } from './last-role.ts';
import type { Context } from './parameters.ts';
import { rememberOptions } from './pending-restart.ts';
import { RefusedError, Sql, TooManyConnectionsError } from './sql.ts';

const CONFIGURATIONS = ['/etc/mysql/my.cnf', '/etc/my.cnf'];
/** A commit waits for its replica until the agent says otherwise. Milliseconds; the server takes no `never`. */
const FOR_GOOD_MS = 2_147_483_647;
/** A link that says nothing for so long is a lost one. Seconds. */
const SILENCE_SECONDS = 6;
/** For data that another copy has outrun: what was prepared and never acknowledged is taken back (MariaDB 10.6.19). */
export const OUTRUN = ['--init-rpl-role=SLAVE', '--rpl-semi-sync-slave-enabled=ON'] as const;
/** A server that takes longer does not keep the others from being promoted. Milliseconds. */
const PATIENCE_MS = 15_000;
/** Kept back of the stop operation's time for killing. Milliseconds. */
const KILL_RESERVE_MS = 7000;
/** Time for a shutdown on a full disk. Milliseconds. */
const FULL_DISK_MS = 5000;
/** A start creates a temporary tablespace of 12 MB and new log files. */
const START_BYTES = 16 * 1024 * 1024;
/** A server is hung if so many connections in a row get no answer for nearly the 2 s that each is given. */
const HUNG = { attempts: 2, silentMs: 1800 };
/** A replica that was away for longer is copied anew, unless the configuration keeps more. Seconds. */
const KEEP_SECONDS = 7 * 86_400;
/** Numbers of replicas begin here: below are those that promoted copies write under. */
const FIRST_REPLICA = 2 ** 31;

/** The server's process. */
export function serverProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess(context);
}

/**
 * Starts the server as a copy that follows nobody and takes no writes. False: it recovers what it had not finished, and
 * goes on with that. @throws AgentError when it ends
 */
export async function startServer(context: Context, more: readonly string[] = []): Promise<boolean> {
  const { datadir, socket } = context.parameters;
  refuseForeignServer(datadir);
  const identity = await identityOf(context);
  makeFolder(dirname(socket), identity);
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(recovery(context), '');
  forgetProof(context);
  rememberWritable(context, false);
  const fromFile = await configured(context);
  rememberOptions(context, fromFile);
  const server = serverProcess(context);
  await server.start({
    command: program(context, 'mariadbd'),
    args: [...(await serverOptions(context, fromFile)), ...more],
    cwd: datadir,
    env: context.environment,
    logFile: logFile(context),
    ...identity,
  });
  const serves = await context.waitUntil(
    async () => {
      if (server.find() === undefined)
        throw new AgentError(`the server ended at once; see ${logFile(context)}`);
      // The socket comes last; without it a client would only cost time.
      return existsSync(socket) && (await isServing(context));
    },
    Math.min(PATIENCE_MS, context.remainingMs),
  );
  if (serves) recovered(context);
  return serves;
}

/** @throws AgentError if a server that the cluster did not start uses the data directory */
export function refuseForeignServer(datadir: string): void {
  const other = serverOn(datadir);
  if (other !== undefined)
    throw new AgentError(
      `process ${other} has the data of ${datadir}, and the cluster did not start it: disable its unit, as in ` +
        '"systemctl disable --now mariadb"',
    );
}

/** A server that works in a data directory, whoever has started it: each goes there at its start. */
export function serverOn(datadir: string): number | undefined {
  const own = statSync(datadir, { throwIfNoEntry: false });
  const isThere = (pid: number) => {
    try {
      // Containers have folders of the same path, so the folder itself counts.
      const { dev, ino } = statSync(`/proc/${pid}/cwd/.`);
      const program = basename(readlinkSync(`/proc/${pid}/exe`));
      return dev === own?.dev && ino === own.ino && /^(mariadbd|mysqld)\b/.test(program);
    } catch {
      return false;
    }
  };
  return listProcesses().find(({ pid }) => isThere(pid))?.pid;
}

/** True from the start of a server until it is seen to serve. */
export function isRecovering(context: Context): boolean {
  return existsSync(recovery(context));
}

/** The server serves. */
export function recovered(context: Context): void {
  rmSync(recovery(context), { force: true });
}

function recovery({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.recovers`);
}

/** Ends the server, by force when the time runs out. On a full disk a shutdown waits for room without end. */
export async function stopServer(context: Context): Promise<void> {
  const graceMs = Math.max(1000, context.remainingMs - KILL_RESERVE_MS);
  const isFull = lackOfSpace(context.parameters.datadir) !== undefined;
  await serverProcess(context).stop({ graceMs: isFull ? Math.min(graceMs, FULL_DISK_MS) : graceMs });
}

/**
 * Kills a server that does not even refuse a connection: it would not react to a demotion or a shutdown either, and no
 * replica is promoted while it exists. Its next start recovers every commit. Returns whether it was killed.
 */
export async function killIfHung(context: Context): Promise<boolean> {
  for (let attempt = 0; attempt < HUNG.attempts; attempt++) {
    const beganMs = performance.now();
    const answers = await isServing(context).catch(() => true);
    if (answers || performance.now() - beganMs < HUNG.silentMs) return false;
  }
  context.log('warn', 'the server does not answer, and is killed');
  await killServer(context);
  return true;
}

/** Ends the server at once. @throws AgentError if it does not end */
export async function killServer(context: Context): Promise<void> {
  await serverProcess(context).stop({ signal: 'SIGKILL', graceMs: 0 });
}

/** False if a start would fail for lack of disk space, which would ban the node until a cleanup. */
export function hasSpaceToStart({ parameters: { datadir } }: Context): boolean {
  return !existsSync(datadir) || freeBytes(datadir) >= START_BYTES;
}

/** True if the server answers. @throws AgentError when it lets nobody in */
export async function isServing(context: Context): Promise<boolean> {
  try {
    await new Sql(context).ask('select 1 as one', 2000);
    return true;
  } catch (error) {
    if (error instanceof TooManyConnectionsError) return true;
    // That it will not let anybody in does not pass with time.
    if (error instanceof RefusedError) throw error;
    return false;
  }
}

async function serverOptions(context: Context, own: string): Promise<string[]> {
  const { datadir, socket, port, listen, user, options } = context.parameters;
  return [
    defaultsOption(context),
    ...(process.getuid?.() === 0 ? [`--user=${user}`] : []),
    ...options.split(/\s+/).filter((each) => each !== ''),
    `--datadir=${datadir}`,
    `--socket=${socket}`,
    `--port=${port}`,
    `--bind-address=${listen}`,
    `--pid-file=${socket.replace(/\.sock$/, '')}.pid`,
    `--server-id=${replicaNumber(context.nodeName ?? '')}`,
    // Another name would begin another log beside the one that the others follow.
    ...(/^--log-bin(=|$)/m.test(own) ? [] : ['--log-bin=binlog']),
    ...(/^--(binlog-)?expire-logs/m.test(own) ? [] : [`--binlog-expire-logs-seconds=${KEEP_SECONDS}`]),
    '--relay-log=relay',
    '--log-slave-updates=ON',
    '--gtid-strict-mode=ON',
    '--sync-binlog=1',
    '--innodb-flush-log-at-trx-commit=1',
    '--read-only=ON',
    '--skip-slave-start',
    // Scheduled events write in spite of read_only; a promotion starts the scheduler.
    ...((await wantsEvents(context, own)) ? ['--event-scheduler=OFF'] : []),
    `--slave-net-timeout=${SILENCE_SECONDS}`,
    '--rpl-semi-sync-master-enabled=OFF',
    '--rpl-semi-sync-master-wait-point=AFTER_SYNC',
    '--rpl-semi-sync-master-wait-no-slave=ON',
    `--rpl-semi-sync-master-timeout=${FOR_GOOD_MS}`,
    '--rpl-semi-sync-slave-enabled=OFF',
    '--rpl-semi-sync-slave-kill-conn-timeout=1',
  ];
}

function defaultsOption({ parameters }: Context): string {
  const { config = CONFIGURATIONS.find(existsSync) } = parameters;
  return config === undefined ? '--no-defaults' : `--defaults-file=${config}`;
}

/** Options of the configuration file, one a line. */
export async function configured(context: Context): Promise<string> {
  const defaults = defaultsOption(context);
  if (defaults === '--no-defaults') return '';
  const { stdout } = await context.run(program(context, 'my_print_defaults'), [defaults, '--mysqld']);
  return stdout.replaceAll('_', '-');
}

/** True if the configuration file or the parameter `options` switches the event scheduler on. */
export async function wantsEvents(context: Context, fromFile?: string): Promise<boolean> {
  const all = `${fromFile ?? (await configured(context))} ${context.parameters.options.replaceAll('_', '-')}`;
  const last = [...all.matchAll(/--(?:loose-)?event-scheduler(?:=(\S*))?/g)].at(-1);
  return last !== undefined && /^(on|1|true)?$/i.test(last[1] ?? '');
}

/** Number of a machine's server while it follows. */
export function replicaNumber(node: string): number {
  let hash = 0x811c9dc5;
  for (const char of node) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return FIRST_REPLICA + (hash >>> 1);
}
