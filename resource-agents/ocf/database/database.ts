import { readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  type CommandResult,
  defineAgent,
  EXIT_CODE,
  NotConfiguredError,
  parameter,
} from '@holdfast/agent-sdk';
import { recordFirstStart, requireFirstStart } from '../../shared/database/first-start.ts';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { directoryState, isBeingCreated, makeDatabase } from '../../shared/database/new-database.ts';
import { errorText, WITH_SQLSTATE } from '../../shared/database/postgres-errors.ts';
import { pingServer, refusalOf } from '../../shared/database/postgres-refusal.ts';
import {
  configurationFile,
  makeSocketDirectory,
  socketDirectory,
} from '../../shared/database/server-paths.ts';
import {
  allGroups,
  identityOf,
  lastLine,
  programDirectory,
  runAsServerUser,
} from '../../shared/database/server-programs.ts';
import { setAside } from '../../shared/database/set-aside.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import {
  failWhileRunning,
  postmasterPid,
  removeStaleLocks,
  serverProcesses,
} from '../../shared/processes/server-processes.ts';

const PARAMETERS = {
  pgdata: parameter.string({
    text: 'Data directory',
    longText: 'Data directory of the PostgreSQL server. It must be on storage that moves with the resource.',
    required: true,
    uniqueGroup: 'pgdata',
  }),
  bindir: parameter.string({
    text: 'Directory of the PostgreSQL binaries',
    longText:
      'Directory that contains pg_ctl and postgres. Default: the installation that matches the version of the ' +
      'data directory, or the newest one if that version is unknown.',
  }),
  user: parameter.string({
    text: 'System user',
    longText:
      'System user of the server. Applies only if the cluster daemon runs as root; otherwise the server runs ' +
      'as the daemon’s user.',
    default: 'postgres',
  }),
  initdb: parameter.boolean({
    text: 'Initialize an empty data directory',
    longText:
      'Run initdb at the first start if the data directory is empty or an earlier initdb was interrupted. Off by ' +
      'default, so that an empty database does not hide a missing mount.',
    default: false,
    reloadable: true,
  }),
  port: parameter.integer({ text: 'Port', default: 5432, min: 1, max: 65_535 }),
  listen: parameter.string({
    text: 'Addresses to listen on',
    longText: 'Overrides listen_addresses in postgresql.conf. Default: the value in postgresql.conf.',
  }),
  socket_directory: parameter.string({
    text: 'Unix socket directory',
    longText:
      'Directory of the Unix socket, created if it is missing. Default: the data directory, so that no ' +
      'distribution-specific directory is needed.',
  }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'Path of postgresql.conf, which must be the same on every node. Default: the file in the data directory, ' +
      'or else the file under /etc/postgresql (Debian, Ubuntu) that refers to this data directory.',
  }),
  options: parameter.string({ text: 'Additional command-line options for postgres', default: '' }),
  database: parameter.string({
    text: 'Database for the monitor query',
    default: 'postgres',
    reloadable: true,
  }),
  logfile: parameter.string({
    text: 'Log file',
    longText:
      'File that receives the server’s output until its own logging starts. Default: startup.log in the data ' +
      'directory.',
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

const PG_ISREADY_REJECTING = 1;

/** Resource agent for a single, unreplicated PostgreSQL server. */
export const database = defineAgent({
  name: 'database',
  version: '1.0',
  shortText: 'PostgreSQL server',
  longText:
    'Manages a PostgreSQL server whose data directory is used by one node at a time. The monitor checks that ' +
    'the process is running and accepts connections; with OCF_CHECK_LEVEL 10 it also runs a query. A stop ' +
    'uses a fast shutdown, and an immediate shutdown if time runs out, which is safe but causes crash ' +
    'recovery at the next start.',
  parameters: PARAMETERS,
  pidFile: '${OCF_RESKEY_pgdata}/postmaster.pid',
  resident: true,
  times: {
    start: { timeoutMs: 120_000 },
    stop: { timeoutMs: 120_000 },
    monitor: { timeoutMs: 30_000, intervalMs: 10_000 },
  },

  async validate(context) {
    const { pgdata, initdb } = context.parameters;
    if (!pgdata.startsWith('/'))
      throw new NotConfiguredError(`parameter pgdata: "${pgdata}" is not an absolute path`);
    programDirectory(context);
    await identityOf(context);
    if (context.operation !== 'start') return;
    const state = directoryState(pgdata);
    if (state === 'database' || (initdb && state !== 'other')) return;
    const unfinished = `initdb was interrupted in ${pgdata}: empty the directory, or set initdb=true`;
    throw new ArgumentError(
      state === 'unfinished' ? unfinished : `${pgdata} is not a PostgreSQL data directory`,
    );
  },

  async monitor(context) {
    const pid = postmasterPid(context.parameters.pgdata);
    if (pid === undefined) {
      const left = serverProcesses(context.parameters.pgdata);
      if (left.length === 0) return 'stopped';
      throw new AgentError(
        `the postmaster has exited, but server processes are still running: ${left.join(' ')}`,
      );
    }
    const ready = await runPgIsReady(context).catch(failWhileRunning);
    if (ready.code === PG_ISREADY_REJECTING) {
      if (isShuttingDown(context)) throw new AgentError('the server is shutting down');
      // A restart would only begin the recovery again, here or on another node.
      throw warning(context, 'the server is in recovery, and does not accept connections yet');
    }
    if (ready.code !== 0)
      throw new AgentError(`the server (PID ${pid}) is running but does not accept connections`);
    if (context.checkLevel >= 10) await query(context);
    const missing = context.intervalMs > 0 ? missingFilesReason(context.parameters.pgdata) : undefined;
    if (missing !== undefined) throw warning(context, missing);
    return 'running';
  },

  reload: async () => undefined,

  async start(context) {
    const { pgdata, listen, options, logfile } = context.parameters;
    // `validate` has ensured that a database is missing here only if `initdb` is set and there is no user data.
    if (directoryState(pgdata) !== 'database') await initialize(context);
    const missing = missingFilesReason(pgdata);
    if (missing !== undefined) throw new AgentError(missing);
    await makeSocketDirectory(context);
    const config = configurationFile(context);
    removeStaleLocks(pgdata, socketDirectory(context), context.parameters.port);
    const server = [
      `-p ${port(context)}`,
      `-k ${quoted(socketDirectory(context))}`,
      ...(config === undefined ? [] : [`-c config_file=${quoted(config)}`]),
      ...(listen === undefined ? [] : [`-c listen_addresses=${quoted(listen)}`]),
      options,
    ].join(' ');
    const log = logfile ?? join(pgdata, 'startup.log');
    const args = ['start', '-D', pgdata, '-l', log, '-W', '-o', server];
    const result = await runAsServerUser(
      context,
      'pg_ctl',
      args,
      context.remainingMs,
      await allGroups(context),
    );
    if (result.code !== 0) throw new AgentError(`pg_ctl failed: ${lastLine(result)}; see ${log}`);
    // Wait here rather than in pg_ctl, which has its own time limit: recovery may use the whole start timeout.
    const serves = await context.waitUntil(async () => {
      if ((await runPgIsReady(context)).code === 0) return true;
      if (postmasterPid(context.parameters.pgdata) === undefined && (await pidFileNeverAppears(context))) {
        throw new AgentError(`the server exited during startup; see ${log}`);
      }
      return false;
    });
    if (!serves) throw new AgentError(`timed out waiting for the server to accept connections; see ${log}`);
    if (context.parameters.initdb) await recordFirstStart(context, pgdata);
  },

  stop: stopPostgres,
});

async function initialize(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  await requireFirstStart(context, pgdata);
  // Only the remains of the agent's own initdb are certain to hold nothing.
  if (directoryState(pgdata) === 'unfinished' && !isBeingCreated(pgdata))
    context.log('warn', `moved the unfinished data directory to ${setAside(pgdata)}`);
  await makeDatabase(context);
}

/** Returns the error for a problem that no restart cures. Only a recurring monitor can report that without failing. */
function warning(context: Context, problem: string): AgentError {
  return new AgentError(problem, context.intervalMs > 0 ? EXIT_CODE.degraded : EXIT_CODE.generic);
}

function isShuttingDown({ parameters }: Context): boolean {
  return /^stopping/m.test(readFileSync(join(parameters.pgdata, 'postmaster.pid'), 'utf8'));
}

function endpointOf(context: Context): string[] {
  return ['-h', socketDirectory(context), '-p', port(context)];
}

function port(context: Context): string {
  return String(context.parameters.port);
}

function runPgIsReady(context: Context): Promise<CommandResult> {
  return pingServer(context, endpointOf(context));
}

async function pidFileNeverAppears(context: Context): Promise<boolean> {
  const appears = () => postmasterPid(context.parameters.pgdata) !== undefined;
  return !(await context.waitUntil(appears, Math.min(2000, context.remainingMs)));
}

async function query(context: Context): Promise<void> {
  const { database: name } = context.parameters;
  const args = [...endpointOf(context), ...WITH_SQLSTATE, '-d', name, '-XwAtqc', 'select 1'];
  const result = await runAsServerUser(context, 'psql', args, context.remainingMs);
  if (result.code === 0 && result.stdout.trim() === '1') return;
  const problem = `the monitor query failed: ${errorText(result)}`;
  const { uid } = await identityOf(context);
  const user = uid === undefined ? userInfo().username : context.parameters.user;
  const login = { socket: socketDirectory(context), port: port(context), user, database: name };
  throw (await refusalOf(context, result, login)) ? warning(context, problem) : new AgentError(problem);
}

/** Quotes a string for the shell, through which pg_ctl passes the server options. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
