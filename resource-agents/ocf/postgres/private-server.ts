import { lchownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import { allGroups, identityOf, runAsServerUser, versionOf } from '../../shared/database/server-programs.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { mainFile } from './configuration-files.ts';
import { COPY_MS } from './data-files.ts';
import type { Context } from './parameters.ts';
import { isReady } from './server-status.ts';

/*
 * A private server runs beside the real one, on a copy of the data. It reaches nothing, and only the agent reaches it.
 */

const POLL_MS = 100;
const ISOLATION = {
  listen_addresses: '',
  primary_conninfo: '',
  synchronous_standby_names: '',
  // The WAL stays marked for the archive, and the real server sends it there.
  archive_command: '',
  archive_cleanup_command: '',
  recovery_end_command: '',
  // Subscriptions and the schedulers of extensions run in workers.
  max_worker_processes: '0',
  autovacuum: 'off',
  // A recovery without sessions does not need the limits of the server that wrote the WAL.
  hot_standby: 'off',
  logging_collector: 'off',
  log_destination: 'stderr',
  log_min_messages: 'warning',
  lc_messages: 'C',
};

/** The settings of a server that shares the host's memory with the real one, and may lack its certificate. */
export const MODEST = { shared_buffers: '128MB', huge_pages: 'off', ssl: 'off' };

/** Runs a task with a directory for sockets that only the server's user can enter. */
export async function withPrivateSockets<Result>(
  context: Context,
  task: (sockets: string) => Promise<Result>,
): Promise<Result> {
  // The path of a socket is too short for the work directory.
  const sockets = mkdtempSync(join(tmpdir(), 'holdfast-server-'));
  try {
    writeFileSync(join(sockets, 'pg_hba.conf'), 'local all all trust\n');
    const { uid, gid } = await identityOf(context);
    if (uid !== undefined)
      for (const each of [join(sockets, 'pg_hba.conf'), sockets]) lchownSync(each, uid, gid ?? -1);
    return await task(sockets);
  } finally {
    rmSync(sockets, { recursive: true, force: true });
  }
}

/** Returns the options of a private server, quoted for the shell through which `pg_ctl` passes them. */
export function privateOptions(
  context: Context,
  sockets: string,
  more: Readonly<Record<string, string>> = {},
): string {
  const { pgdata } = context.parameters;
  const settings = {
    ...ISOLATION,
    ...(Number(versionOf(pgdata)) >= 15 && { archive_library: '' }),
    config_file: mainFile(context),
    data_directory: pgdata,
    hba_file: join(sockets, 'pg_hba.conf'),
    external_pid_file: join(sockets, 'pid'),
    unix_socket_directories: sockets,
    ...more,
  };
  return Object.entries(settings)
    .map(([name, value]) => `-c '${name}=${value.replaceAll("'", `'\\''`)}'`)
    .join(' ');
}

/**
 * Starts a private server, waits until it has finished any recovery, runs a task, and shuts the server down.
 * @param settings override those of the configuration
 * @param onLog gets the server's log while it starts
 * @throws AgentError with the server's error if it exits
 */
export async function withPrivateServer<Result>(
  context: Context,
  {
    settings,
    onLog,
  }: { readonly settings?: Readonly<Record<string, string>>; readonly onLog?: (log: string) => void },
  task: (log: string) => Promise<Result>,
): Promise<Result> {
  const { pgdata } = context.parameters;
  const log = join(dirname(pgdata), 'server.log');
  // On a busy host, pg_ctl may not have created it yet.
  const readLog = () => unlessAbsent(() => readFileSync(log, 'utf8')) ?? '';
  return withPrivateSockets(context, async (sockets) => {
    const args = [
      'start',
      '-D',
      pgdata,
      '-l',
      log,
      '-t',
      String(COPY_MS / 1000),
      '-o',
      privateOptions(context, sockets, settings),
    ];
    const timer = setInterval(() => onLog?.(readLog()), 10 * POLL_MS);
    try {
      await runAsServerUser(context, 'pg_ctl', args, COPY_MS, await allGroups(context));
      // pg_ctl returns when the recovery has begun.
      while (postmasterPid(pgdata) !== undefined && !isReady(context)) await sleep(POLL_MS);
    } finally {
      clearInterval(timer);
    }
    if (postmasterPid(pgdata) === undefined)
      throw new AgentError(
        /(?:FATAL|PANIC): {2}(?!the database system is)(.*)/.exec(readLog())?.[1] ?? 'the server has exited',
      );
    const result = await task(readLog());
    await stopPostgres(context, COPY_MS);
    return result;
  });
}
