import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type CommandResult, type replication } from '@holdfast/agent-sdk';
import {
  errorText,
  isLoginRefused,
  type Login,
  sqlStateOf,
  WITH_SQLSTATE,
} from '../../shared/database/postgres-errors.ts';
import { refusalOf, UNLOGGED_OPTIONS } from '../../shared/database/postgres-refusal.ts';
import { runAsServerUser, versionOf } from '../../shared/database/server-programs.ts';
import { toleranceMs } from '../../shared/database/slow-servers.ts';
import { HOT_STANDBY_LIMITS } from './hot-standby-limits.ts';
import type { Context } from './parameters.ts';
import { RESTART_SETTINGS, type RestartSetting } from './pending-restart.ts';
import { SLOT_STATUS_QUERY, type SlotStatus } from './slot-status.ts';
import { COMMIT_SETTINGS, type Durability } from './voiding-settings.ts';
import { walPosition } from './wal-position.ts';

/** Identifies the agent's own sessions. */
export const APPLICATION_NAME = 'holdfast-agent';
/** Overrides the server-wide settings that would make the agent's queries fail. No standby is serializable. */
export const SESSION_OPTIONS =
  '-c statement_timeout=0 -c lock_timeout=0 -c default_transaction_isolation=read\\ committed';
const TOO_MANY_CONNECTIONS = '53300';
/** A lock on a catalog, as during VACUUM FULL, must end the status query with an error and not with silence. */
const STATUS_LOCK_TIMEOUT_MS = 4000;

/** A login waits for as long as its database is locked, as during a move to another tablespace. */
const LOGIN_MS = 2000;

/** A failed run of psql. */
class QueryError extends AgentError {
  readonly result: CommandResult;
  readonly login: Login;

  constructor(result: CommandResult, login: Login) {
    super(`query on the local server failed: ${errorText(result) || 'it gave no answer'}`);
    this.result = result;
    this.login = login;
  }
}

/** A standby as listed in the primary's `pg_stat_replication`. */
export interface ConnectedStandby {
  readonly name: string;
  /** `streaming`, `catchup`, `backup` ... */
  readonly state: string;
  /** The standby's flush LSN, in bytes. */
  readonly flushed: string;
  /** Whether it receives WAL and matches `synchronous_standby_names`. */
  readonly confirms: boolean;
  /** Null for a Unix socket. */
  readonly address: string | null;
  /** The replication slot that the standby uses. */
  readonly slot: string | null;
}

/** The status of a server that accepts connections. */
export interface ServerStatus extends Durability {
  readonly recovery: boolean;
  /** End of the server's WAL on disk, in bytes. */
  readonly at: string;
  readonly segment: string;
  /** The database system identifier. */
  readonly system: string;
  /** False while a standby is still replaying its local WAL. */
  readonly complete: boolean;
  readonly receiving: boolean;
  /** Whether replay is paused, by a DBA or because the primary has higher `ordered` settings. */
  readonly paused: boolean;
  /** Current values of the settings that must not be lower than the primary's. */
  readonly ordered: Readonly<Record<string, number>>;
  /** Pid of the WAL receiver; 0 if there is none. */
  readonly receiver: number;
  /** Replay lag in bytes, relative to the last known end of the primary's WAL. */
  readonly lag: string;
  /** Age of the last replayed transaction, in milliseconds. If none was replayed since the start, the uptime. */
  readonly ageMs: number;
  /** End of the replayed WAL, in bytes. */
  readonly replayed: string;
  /** What the replay is waiting for, as `TYPE:EVENT`. */
  readonly replayWait: string | null;
  /** The transactions that wait for something that every commit needs, in a statement older than a second. */
  readonly commitWaits: readonly { readonly xid: string; readonly event: string }[] | null;
  readonly conninfo: string;
  readonly names: string;
  readonly standbys: readonly ConnectedStandby[] | null;
  readonly restartSettings: readonly RestartSetting[] | null;
  readonly slots: SlotStatus;
  /** Timeline of the last completed checkpoint. */
  readonly checkpointTimeline: number;
  /** `listen_addresses`. */
  readonly listen: string;
  /** The sessions of clients, how many of them are in a transaction, and the age of the oldest of those. */
  readonly sessions: { readonly all: number; readonly open: number; readonly oldestSeconds: number | null };
  /** Empty if `archive_mode` is off. */
  readonly archiveCommand: string;
  readonly archiveMode: 'off' | 'on' | 'always';
  /** The WAL file on which the last attempt to archive one has failed. Null if that attempt has succeeded. */
  readonly failingFile: string | null;
  /** The number of WAL files archived since the statistics were reset. */
  readonly archivedCount: number;
  /** Whether `default_transaction_read_only` is on for the server, and no role or database overrides it. */
  readonly isReadOnly: boolean;
  /** `update_process_title`. */
  readonly hasTitles: boolean;
  readonly tls: {
    readonly isOn: boolean;
    readonly certificateFile: string;
    /** Whether the server supports TLS, and no setting concerns it. */
    readonly isUnconfigured: boolean;
    /** The kinds of rules that a standby could meet. Null if their file has changed since the last reload. */
    readonly rules: readonly { type: string; users: string[]; method: string }[] | null;
  };
}

const STATUS_QUERY = `with files as materialized (select lower(name) as name, setting, error, seqno, sourcefile
  from pg_file_settings)
select json_build_object(
  'recovery', r,
  'at', case when r then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    else pg_current_wal_flush_lsn() end - '0/0'::pg_lsn || '',
  'system', (select system_identifier from pg_control_system()) || '',
  'segment', pg_size_bytes(current_setting('wal_segment_size')) || '',
  'complete', not r or pg_last_wal_receive_lsn() is not null or exists (select from pg_stat_activity
    where backend_type = 'startup' and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')),
  'receiving', exists (select from pg_stat_wal_receiver where status = 'streaming'),
  'paused', case when r then pg_is_wal_replay_paused() else false end,
  'ordered', json_build_object(${Object.keys(HOT_STANDBY_LIMITS).map((name) => `'${name}', current_setting('${name}')::integer`)}),
  'receiver', coalesce((select pid from pg_stat_wal_receiver), 0),
  'lag', coalesce((select greatest(latest_end_lsn - pg_last_wal_replay_lsn(), 0) from pg_stat_wal_receiver), 0) || '',
  'ageMs', round(extract(epoch from clock_timestamp()
    - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time())) * 1000),
  'replayed', coalesce(pg_last_wal_replay_lsn(), '0/0') - '0/0'::pg_lsn || '',
  'replayWait', (select min(wait_event_type || ':' || wait_event) from pg_stat_activity where backend_type = 'startup'),
  'commitWaits', (select json_agg(json_build_object('xid', backend_xid::text, 'event', wait_event)) from pg_stat_activity
    where backend_xid is not null and coalesce(query_start < now() - interval '1 second', true)
      and wait_event ~* '^(SyncRep|WAL|Xact|SLRU|CommitTs|ProcArray|ControlFile|TwoPhase)'),
  'conninfo', current_setting('primary_conninfo'),
  'names', current_setting('synchronous_standby_names'),
  'fsync', current_setting('fsync'),
  'commits', (${COMMIT_SETTINGS}),
  'restartSettings', (${RESTART_SETTINGS}),
  'slots', (${SLOT_STATUS_QUERY}),
  'checkpointTimeline', (select timeline_id from pg_control_checkpoint()),
  'listen', current_setting('listen_addresses'),
  'isReadOnly', exists (select from pg_settings where name = 'default_transaction_read_only' and setting = 'on'
      and source in ('configuration file', 'command line'))
    and not exists (select from pg_db_role_setting, unnest(setconfig) item
      where item like 'default_transaction_read_only=%'),
  'hasTitles', current_setting('update_process_title')::boolean,
  'tls', json_build_object('isOn', current_setting('ssl')::boolean,
    'certificateFile', current_setting('ssl_cert_file'),
    'isUnconfigured', current_setting('ssl_library') <> ''
      and not exists (select from pg_settings where name like 'ssl%' and source <> 'default')
      and not exists (select from files where name like 'ssl%'),
    'rules', case when (pg_stat_file(current_setting('hba_file'), true)).modification <= pg_conf_load_time() then
      (select coalesce(jsonb_agg(distinct jsonb_build_object('type', type, 'users', user_name, 'method', auth_method)), '[]')
        from pg_hba_file_rules where type <> 'local' and database && '{all,replication,postgres}') end),
  'sessions', (select json_build_object('all', count(*), 'open', count(xact_start),
    'oldestSeconds', round(extract(epoch from now() - min(xact_start)))) from pg_stat_activity
    where backend_type = 'client backend' and application_name <> '${APPLICATION_NAME}'),
  'archiveCommand', case current_setting('archive_mode') when 'off' then '' else current_setting('archive_command') end,
  'archiveMode', current_setting('archive_mode'),
  'failingFile', (select last_failed_wal from pg_stat_archiver
    where current_setting('archive_mode') <> 'off' and last_failed_time > coalesce(last_archived_time, '-infinity')),
  'archivedCount', (select archived_count from pg_stat_archiver),
  'standbys', (select json_agg(json_build_object('name', application_name, 'state', state,
    'confirms', sync_priority > 0 and state in ('streaming', 'catchup') and flush_lsn is not null,
    'address', host(client_addr),
    'slot', (select min(slot_name::text) from pg_replication_slots where active_pid = pid),
    'flushed', coalesce(flush_lsn, '0/0') - '0/0'::pg_lsn || '')) from pg_stat_replication)
) from pg_is_in_recovery() r`;

/** Queries the status of the local server. @throws AgentError if it does not respond */
export async function readServerStatus(context: Context): Promise<ServerStatus> {
  return JSON.parse(await monitorQuery(context, STATUS_QUERY)) as ServerStatus;
}

/** Runs a recurring query that changes nothing, and keeps it out of the server's log. @throws AgentError */
export function monitorQuery(context: Context, statement: string): Promise<string> {
  return query(
    context,
    statement,
    undefined,
    `${UNLOGGED_OPTIONS} -c lock_timeout=${STATUS_LOCK_TIMEOUT_MS}`,
  );
}

/** Runs such a query in a database whose owner may have changed its settings. @throws AgentError */
export function queryDatabase(
  context: Context,
  database: string,
  statement: string,
  timeoutMs: number,
): Promise<string> {
  // A login trigger would take the agent for a client.
  const triggers = Number(versionOf(context.parameters.pgdata)) >= 17 ? ' -c event_triggers=off' : '';
  // The server ends the statement by itself, since it would not notice that the client has been killed.
  const options = `${UNLOGGED_OPTIONS} -c statement_timeout=${timeoutMs} -c search_path=pg_catalog -c role=none -c log_min_messages=panic${triggers}`;
  return query(context, statement, timeoutMs + LOGIN_MS, options, database);
}

/** Returns what the server has answered if a query has failed although the server works, otherwise undefined. */
export async function refusalIn(context: Context, error: unknown): Promise<string | undefined> {
  if (!(error instanceof QueryError)) return undefined;
  const refusal = await refusalOf(context, error.result, error.login);
  if (refusal?.sqlState === TOO_MANY_CONNECTIONS) return 'without a free connection: end a session';
  return (
    refusal && `while the server refuses it: ${errorText(error.result).replace(/^.*(failed|ERROR): +/, '')}`
  );
}

/** Returns the SQLSTATE and the message of a failed query, or undefined unless the server has answered with them. */
export async function serverErrorIn(
  context: Context,
  error: unknown,
): Promise<{ readonly sqlState: string; readonly message: string } | undefined> {
  if (!(error instanceof QueryError)) return undefined;
  const sqlState = await sqlStateOf(context, error.result, error.login);
  const [, message = ''] = /: {2}(?:[0-9A-Z]{5}: )?(.*)/.exec(error.result.stderr) ?? [];
  return sqlState === undefined ? undefined : { sqlState, message };
}

export function endpointArguments(context: Context): string[] {
  const { port, socket } = localEndpoint(context);
  return ['-h', socket, '-p', port, '-U', context.parameters.user];
}

/** Runs a statement on the local server. @throws AgentError */
export async function query(
  context: Context,
  statement: string,
  timeoutMs = toleranceMs(context) + 5000,
  options = '',
  database = 'postgres',
): Promise<string> {
  const where = [...endpointArguments(context), ...WITH_SQLSTATE];
  const env = {
    PGOPTIONS: `${SESSION_OPTIONS} ${options}`,
    // libpq counts whole seconds, and may give up one of them early.
    PGCONNECT_TIMEOUT: String(Math.ceil(toleranceMs(context) / 1000) + 2),
    PGAPPNAME: APPLICATION_NAME,
  };
  const name = `dbname='${database.replace(/['\\]/g, '\\$&')}'`;
  const run = (connection: string) =>
    runAsServerUser(context, 'psql', [...where, '-d', connection, '-XwAtqc', statement], timeoutMs, { env });
  const result = await run(name);
  if (result.code === 0) return result.stdout.trim();
  const login = { ...localEndpoint(context), user: context.parameters.user, database };
  const isRefused = isLoginRefused(result) && isReady(context);
  // Without an SQLSTATE, a connection may have become free for a moment.
  if (isRefused && [TOO_MANY_CONNECTIONS, undefined].includes(await sqlStateOf(context, result, login))) {
    // A replication connection to a database also runs SQL, and counts against max_wal_senders instead.
    const spare = await run(`${name} replication=database`);
    if (spare.code === 0) return spare.stdout.trim();
  }
  throw new QueryError(result, login);
}

/**
 * Returns an upper bound for the WAL that may have been committed before commits started waiting for standbys. Returns
 * undefined while the checkpointer is busy, because it propagates `synchronous_standby_names` and reloads that setting
 * only between writes.
 */
export async function asyncCommitHorizon(context: Context): Promise<bigint | undefined> {
  const hasReloaded = `exists (select from pg_stat_activity where backend_type = 'checkpointer'
    and wait_event in ('CheckpointerMain', 'CheckpointWriteDelay'))`;
  const end = await query(context, `select pg_current_wal_flush_lsn() - '0/0'::pg_lsn where ${hasReloaded}`);
  return end === '' ? undefined : BigInt(end);
}

/** Returns the LSN at which a promotion would fork, or undefined while the standby is still replaying. */
export async function readReplayEnd(context: Context): Promise<bigint | undefined> {
  const waits = `exists (select from pg_stat_activity where backend_type = 'startup'
    and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval'))`;
  const end = await query(context, `select pg_last_wal_replay_lsn() - '0/0'::pg_lsn where ${waits}`);
  return end === '' ? undefined : BigInt(end);
}

/** Reads the local server's port and socket directory from postmaster.pid. */
export function localEndpoint({ parameters }: Context): { readonly port: string; readonly socket: string } {
  const lines = readLines(join(parameters.pgdata, 'postmaster.pid'));
  return { port: lines[3]?.trim() || '5432', socket: lines[4]?.trim() || 'localhost' };
}

/** Returns true if postmaster.pid says that the server has finished its start, and is not shutting down. */
export function isReady({ parameters }: Context): boolean {
  return readLines(join(parameters.pgdata, 'postmaster.pid'))[7]?.trim() === 'ready';
}

/** Returns true if the data directory has standby.signal, whether or not the server is running. */
export function isStandby({ parameters }: Context): boolean {
  return existsSync(join(parameters.pgdata, 'standby.signal'));
}

/** Creates standby.signal in a data directory, so that it next starts as a standby. */
export function becomeStandby(directory: string): void {
  const signal = join(directory, 'standby.signal');
  // `wx` does not follow symlinks, which matters because root is writing to the server's directory.
  if (!existsSync(signal)) writeFileSync(signal, '', { flag: 'wx' });
}

/** Returns the WAL position and timeline history of the server with this status. */
export function positionOf(context: Context, facts: ServerStatus): replication.DataPosition | undefined {
  return walPosition(context.parameters.pgdata, facts, BigInt(facts.at));
}

function readLines(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch {
    return [];
  }
}
