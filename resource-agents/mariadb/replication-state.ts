import { AgentError, type replication } from '@holdfast/agent-sdk';
import { freeBytes } from '../database/disk-space.ts';
import { includes, newestOf, positionOf } from './gtid.ts';
import type { Context } from './parameters.ts';
import { quoted, type Sql } from './sql.ts';

/** The replication state of a MariaDB server, as queried from it. */
export interface ReplicationState {
  readonly isWritable: boolean;
  readonly position: replication.DataPosition;
  /** The last GTID of each replication domain, in the server's format. */
  readonly gtid: string;
  readonly binlogState: string;
  /** The last GTID of each domain that arrived by replication (`gtid_slave_pos`). */
  readonly applied: string;
  /** The domain in which the server writes (`gtid_domain_id`). */
  readonly domain: string;
  /** Names of the settings with which this replica skips changes. */
  readonly filters: readonly string[];
  /** Names of the settings with which a commit stops waiting for a replica without the agent's knowledge. */
  readonly fallbacks: readonly string[];
  /** Names of the settings with which a power loss undoes commits on this server. */
  readonly unsynced: readonly string[];
  /** Whether commits wait for a replica (`rpl_semi_sync_master_enabled`). */
  readonly waits: boolean;
  /** Number of connected semi-synchronous replicas. */
  readonly acknowledging: number;
  /** Number of commits currently waiting for an acknowledgement. */
  readonly waiting: number;
  /** Whether the server acknowledges what it receives (`rpl_semi_sync_slave_enabled`). */
  readonly acknowledges: boolean;
  /** Whether the database has scheduled events. */
  readonly hasEvents: boolean;
  /** Connection ids of the replication threads; absent for a stopped thread. */
  readonly threads: { readonly io?: string; readonly sql?: string };
  /** The replication source; undefined if none is configured. */
  readonly upstream: Upstream | undefined;
}

/** The state of a replica's connection to its source, from SHOW SLAVE STATUS. */
export interface Upstream {
  readonly address: string;
  readonly isConnected: boolean;
  readonly isApplying: boolean;
  /** Whether the IO thread is connected or trying to connect. */
  readonly isReceiving: boolean;
  /** Number of the error that stopped replication; 0 if none. */
  readonly error: number;
  readonly problem: string;
  /** The last GTID received in each replication domain. */
  readonly received: string;
  readonly lagMs: number | undefined;
}

/** Semi-sync timeout in milliseconds, effectively infinite: only the agent may fall back to asynchronous. */
export const SEMI_SYNC_TIMEOUT_MS = 2_147_483_647;
/** Conditions for the safe values of server variables. SHOW SLAVE STATUS lists the other filters. */
const SAFE_VALUES = {
  filters: { slave_skip_errors: "in ('OFF', '')", replicate_events_marked_for_skip: "= 'REPLICATE'" },
  fallbacks: {
    rpl_semi_sync_master_timeout: `>= ${SEMI_SYNC_TIMEOUT_MS}`,
    rpl_semi_sync_master_wait_no_slave: '= 1',
  },
  unsynced: { sync_binlog: '= 1', innodb_flush_log_at_trx_commit: 'in (1, 3)' },
};
const UNSAFE_COLUMNS = Object.entries(SAFE_VALUES).map(([column, conditions]) => {
  const names = Object.entries(conditions).map(
    ([name, safe]) => `if(@@global.${name} ${safe}, null, '${name}')`,
  );
  return `concat_ws(' ', ${names.join(', ')}) as ${column}`;
});
const STATE_QUERY = `
select @@global.read_only as is_read_only, @@global.gtid_binlog_state as binlog_state,
  @@global.gtid_binlog_pos as binlog_end, @@global.gtid_slave_pos as applied,
  @@global.rpl_semi_sync_master_enabled as waits, @@global.rpl_semi_sync_slave_enabled as acknowledges,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_CLIENTS') as acknowledging,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_WAIT_SESSIONS') as waiting,
  @@global.gtid_domain_id as domain, ${UNSAFE_COLUMNS.join(', ')},
  exists (select 1 from mysql.event) as has_events,
  (select max(id) from information_schema.processlist where command = 'Slave_IO') as io_thread,
  (select max(id) from information_schema.processlist where command = 'Slave_SQL') as sql_thread;
show slave status;`;
/** Stops the IO thread. Semi-sync is disabled first, or the replica would contact its source to disconnect. */
const STOP_RECEIVING = `${acknowledgement(false)}; stop slave io_thread`;
/** `ER_MASTER_FATAL_ERROR_READING_BINLOG` */
const FATAL_READ_ERROR = 1236;
/** Messages of error 1236 for a damaged binary log. A corrupt event header often reads as a huge packet. */
const DAMAGED_LOG = /truncated|bogus data|crc check|checksum verification|exceeded max_allowed_packet/;
/** `ER_SLAVE_INCIDENT`: the source has made changes that it could not write to its binary log. */
const INCIDENT_ERROR = 1590;
/** `ER_NO_SUCH_THREAD` */
const NO_SUCH_THREAD = 1094;
/** With less free space, a write to the binary log may block at any moment. */
const EXHAUSTED_BYTES = 1024 * 1024;
/** Seconds between checks of the SQL thread while waiting for it, since it may stop with an error. */
const POLL_SECONDS = 2;
/** Milliseconds allowed for killed connections to terminate. */
const CLOSE_MS = 10_000;

/** Queries a server's replication state. @throws AgentError if the server does not respond */
export async function readReplicationState(sql: Sql): Promise<ReplicationState> {
  return parseState(await sql.query(STATE_QUERY));
}

function parseState(row: Readonly<Record<string, string>>): ReplicationState {
  if (row.is_read_only !== '0' && row.is_read_only !== '1')
    throw new AgentError('the server did not report whether it is read-only');
  const { binlog_state: binlogState = '', binlog_end = '', applied = '', domain = '0' } = row;
  const names = (list = '') => list.match(/\w+/g) ?? [];
  const filters = Object.keys(row).filter((name) => name.startsWith('Replicate_') && row[name]);
  const gtid = newestOf(binlog_end, applied);
  const { io_thread: io = 'NULL', sql_thread: sql = 'NULL' } = row;
  return {
    isWritable: row.is_read_only === '0',
    position: positionOf(binlogState, gtid, domain),
    gtid,
    binlogState,
    applied,
    domain,
    filters: [...names(row.filters), ...filters.map((name) => name.toLowerCase())],
    fallbacks: names(row.fallbacks),
    unsynced: names(row.unsynced),
    waits: row.waits === '1',
    acknowledging: Number(row.acknowledging ?? 0),
    waiting: Number(row.waiting ?? 0),
    acknowledges: row.acknowledges === '1',
    hasEvents: row.has_events === '1',
    threads: { ...(io === 'NULL' ? {} : { io }), ...(sql === 'NULL' ? {} : { sql }) },
    upstream: row.Master_Host === undefined ? undefined : readUpstream(row),
  };
}

function readUpstream(row: Readonly<Record<string, string>>): Upstream {
  const seconds = row.Seconds_Behind_Master ?? 'NULL';
  return {
    address: row.Master_Host ?? '',
    isConnected: row.Slave_IO_Running === 'Yes',
    isApplying: row.Slave_SQL_Running === 'Yes',
    isReceiving: row.Slave_IO_Running !== 'No',
    error: Number(row.Last_SQL_Errno) || Number(row.Last_IO_Errno) || 0,
    problem: row.Last_SQL_Error || row.Last_IO_Error || '',
    received: row.Gtid_IO_Pos ?? '',
    lagMs: seconds === 'NULL' ? undefined : Number(seconds) * 1000,
  };
}

/** Returns true if the source's binary log lacks the replica's position, or is damaged or has a gap after it. */
export function hasLostPosition({ error, problem }: Pick<Upstream, 'error' | 'problem'>): boolean {
  const isMissing = error === FATAL_READ_ERROR && /GTID/.test(problem);
  return isMissing || error === INCIDENT_ERROR || isAtDamagedEvent({ error, problem });
}

/** Returns true if the source cannot read the next event of its binary log. */
export function isAtDamagedEvent({ error, problem }: Pick<Upstream, 'error' | 'problem'>): boolean {
  return error === FATAL_READ_ERROR && DAMAGED_LOG.test(problem);
}

/** Returns true if the replica's relay log has transactions that it has not applied. */
export function hasUnapplied({ gtid, upstream }: ReplicationState): boolean {
  return !includes(gtid, upstream?.received ?? '');
}

/**
 * Stops a replica's IO thread, and waits up to `applyMs` for it to apply its relay log. Use `hasUnapplied` on the
 * result to see if it finished. @throws AgentError if the server does not respond
 */
export async function drainRelayLog(sql: Sql, applyMs: number): Promise<ReplicationState> {
  const endMs = performance.now() + applyMs;
  let state = await readReplicationState(sql);
  // Start the SQL thread while the IO thread runs. Starting it with both stopped would delete the relay log.
  if (state.upstream?.isReceiving && !state.upstream.isApplying) await sql.query('start slave sql_thread');
  if (state.upstream?.isReceiving) state = parseState(await sql.query(`${STOP_RECEIVING};${STATE_QUERY}`));
  while (state.upstream?.isApplying && hasUnapplied(state) && performance.now() < endMs) {
    await waitForGtid(sql, state.upstream.received, POLL_SECONDS);
    state = await readReplicationState(sql);
  }
  return state;
}

/** Restarts only the IO thread, which preserves the relay log as long as the SQL thread is running. */
export async function reconnect(sql: Sql, acknowledges: boolean): Promise<void> {
  await sql.query(`${STOP_RECEIVING}; ${acknowledgement(acknowledges)}; start slave io_thread`);
}

function acknowledgement(isOn: boolean): string {
  return `set global rpl_semi_sync_slave_enabled=${isOn ? 'on' : 'off'}`;
}

/** Waits for a server to reach a GTID position. Returns false on timeout or error. */
export async function waitForGtid(sql: Sql, gtid: string, seconds: number): Promise<boolean> {
  try {
    const wait = `select master_gtid_wait(${quoted(gtid)}, ${seconds}) as outcome`;
    return (await sql.query(wait, (seconds + 2) * 1000)).outcome === '0';
  } catch {
    return false;
  }
}

/**
 * Makes a server replicate from `address`, starting at its own last GTID. Only the administrator may do this.
 *
 * This deletes the relay log, so the source must have every transaction in it that may have been confirmed to a client.
 */
export async function replicateFrom(
  { parameters }: Context,
  sql: Sql,
  { address, acknowledges }: { readonly address: string; readonly acknowledges: boolean },
): Promise<void> {
  const { port, replication_user, replication_password, tls_ca } = parameters;
  const source = [
    `master_host=${quoted(address)}`,
    `master_port=${port}`,
    `master_user=${quoted(replication_user)}`,
    `master_password=${quoted(replication_password)}`,
    // Set explicitly: MariaDB 11.4 and later verify by default, which fails against older servers during an upgrade.
    `master_ssl_verify_server_cert=${tls_ca ? 1 : 0}`,
    `master_ssl_ca=${quoted(tls_ca)}`,
    ...(tls_ca ? ['master_ssl=1'] : []),
    'master_use_gtid=slave_pos',
    'master_connect_retry=1',
    'master_heartbeat_period=2',
  ];
  const [written, applied] = ['@@global.gtid_binlog_pos', '@@global.gtid_slave_pos'];
  const statements = [
    'stop slave',
    // The position must include the transactions that this server wrote as a primary.
    `set global gtid_slave_pos=if(${written}='', ${applied}, ${written})`,
    acknowledgement(acknowledges),
    `change master to ${source.join(', ')}`,
    'start slave',
  ];
  await sql.query(statements.join('; '));
}

/**
 * Thrown when client connections cannot be killed safely. Killing a session that waits for disk space leaves a partial
 * event in the binary log, and the server keeps that transaction's GTID, which no replica can ever receive
 * (MDEV-27803).
 */
export class DiskExhaustedError extends AgentError {}

/**
 * Kills all existing client connections and waits until they are gone. Clients that reconnect, as some do at once, get
 * the current global settings. @throws DiskExhaustedError
 */
export async function closeClients(context: Context, sql: Sql): Promise<void> {
  const { newest = '' } = await sql.query('select connection_id() as newest');
  const find = `
    select coalesce(group_concat(concat('kill ', id) separator ';'), '') as kills,
      max(state = 'Waiting for someone to free space') as is_blocked
    from information_schema.processlist
    where id < ${BigInt(newest)} and user not in ('system user', 'event_scheduler')
      and command not like 'Binlog Dump%' and command not in ('Daemon', 'Slave_IO', 'Slave_SQL')
      and coalesce(info, '') not like 'set global read_only%'`;
  const closed = await context.waitUntil(async () => {
    const { kills = '', is_blocked } = await sql.query(find);
    if (kills === '') return true;
    if (is_blocked === '1' || freeBytes(context.parameters.datadir) < EXHAUSTED_BYTES)
      throw new DiskExhaustedError('the server has no disk space left for its binary log');
    // Ignore a missing thread, because a connection may have closed by itself in the meantime.
    const ignoreMissing = `declare continue handler for ${NO_SUCH_THREAD} begin end`;
    await sql
      .query(`delimiter //\nbegin not atomic ${ignoreMissing}; ${kills}; end//`)
      .catch(() => undefined);
    return false;
  }, CLOSE_MS);
  if (!closed) throw new AgentError('cannot close all client connections; clients may still write');
}
