import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  type CommandResult,
  defineAgent,
  NotConfiguredError,
  parameter,
} from '@holdfast/agent-sdk';
import { directoryState, makeDatabase } from './new-database.ts';
import { configurationFile, makeSocketDirectory, socketDirectory } from './server-paths.ts';
import { postmasterPid, removeStaleLocks, serverProcesses } from './server-processes.ts';
import { allGroups, identityOf, lastLine, programDirectory, runAsServerUser } from './server-programs.ts';
import { stopPostgres } from './stop-postgres.ts';

const PARAMETERS = {
  pgdata: parameter.string({
    text: 'Data directory',
    longText: 'Data directory of the PostgreSQL server. It has to be on storage that follows the resource.',
    required: true,
    uniqueGroup: 'pgdata',
  }),
  bindir: parameter.string({
    text: 'Folder of the programs',
    longText:
      'Folder with pg_ctl and postgres. Default: that of the version of the data directory, else the newest.',
  }),
  user: parameter.string({
    text: 'System user',
    longText:
      'User the server runs as, when the cluster daemon runs as root; otherwise it is the daemon’s user.',
    default: 'postgres',
  }),
  initdb: parameter.boolean({
    text: 'Make an empty database',
    longText:
      'Run initdb at a start when the data directory is empty, or when an initdb there was interrupted. Off, so that a ' +
      'lost mount is not papered over.',
    default: false,
  }),
  port: parameter.integer({ text: 'Port', default: 5432, min: 1, max: 65_535 }),
  listen: parameter.string({
    text: 'Addresses to listen on',
    longText: 'As listen_addresses of postgresql.conf, which it overrides. Empty: as configured there.',
  }),
  socket_directory: parameter.string({
    text: 'Folder of the Unix socket',
    longText:
      'Default: the data directory, so that it needs no folder of the distribution. Made where it is missing.',
  }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'postgresql.conf, which has to be the same on every node. Default: the one in the data directory, else the one ' +
      'below /etc/postgresql (Debian, Ubuntu) that names this data directory.',
  }),
  options: parameter.string({ text: 'Further options for postgres', default: '' }),
  database: parameter.string({ text: 'Database for the query of the monitor', default: 'postgres' }),
  logfile: parameter.string({
    text: 'Log file',
    longText:
      'Gets what the server prints before its own logging begins. Default: startup.log in the data directory.',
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
    'Runs a PostgreSQL server on a data directory that one node at a time has. A monitor checks the process and that ' +
    'connections are accepted; with OCF_CHECK_LEVEL 10 it also runs a query. A stop is fast, and immediate when the ' +
    'time runs out, which is safe but makes the next start recover.',
  parameters: PARAMETERS,
  pidFile: '${OCF_RESKEY_pgdata}/postmaster.pid',
  hosted: true,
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
    const unfinished = `the making of the database in ${pgdata} was interrupted: empty it, or set initdb`;
    throw new ArgumentError(
      state === 'unfinished' ? unfinished : `${pgdata} is not a PostgreSQL data directory`,
    );
  },

  async monitor(context) {
    const pid = postmasterPid(context.parameters.pgdata);
    if (pid === undefined) {
      const left = serverProcesses(context.parameters.pgdata);
      if (left.length === 0) return 'stopped';
      throw new AgentError(`the server is gone, but processes of it live: ${left.join(' ')}`);
    }
    const ready = await runPgIsReady(context);
    if (ready.code === PG_ISREADY_REJECTING) throw new AgentError('the server starts, stops or recovers');
    if (ready.code !== 0) throw new AgentError(`process ${pid} runs, but does not accept connections`);
    if (context.checkLevel >= 10) await query(context);
    return 'running';
  },

  async start(context) {
    const { pgdata, listen, options, logfile } = context.parameters;
    // `validate` has ensured that a database is missing here only if `initdb` is set and there is no user data.
    if (directoryState(pgdata) !== 'database') await makeDatabase(context);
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
        throw new AgentError(`the server ended at once; see ${log}`);
      }
      return false;
    });
    if (!serves) throw new AgentError(`the server does not accept connections in time; see ${log}`);
  },

  stop: stopPostgres,
});

function port(context: Context): string {
  return String(context.parameters.port);
}

function runPgIsReady(context: Context): Promise<CommandResult> {
  return runAsServerUser(context, 'pg_isready', ['-q', '-h', socketDirectory(context), '-p', port(context)]);
}

async function pidFileNeverAppears(context: Context): Promise<boolean> {
  const appears = () => postmasterPid(context.parameters.pgdata) !== undefined;
  return !(await context.waitUntil(appears, Math.min(2000, context.remainingMs)));
}

async function query(context: Context): Promise<void> {
  const { database: name } = context.parameters;
  const args = ['-h', socketDirectory(context), '-p', port(context), '-d', name, '-Atqc', 'select 1'];
  const result = await runAsServerUser(context, 'psql', args, context.remainingMs);
  if (result.code !== 0 || result.stdout.trim() !== '1')
    throw new AgentError(`a query failed: ${lastLine(result)}`);
}

/** Quotes a string for the shell, through which pg_ctl passes the server options. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
