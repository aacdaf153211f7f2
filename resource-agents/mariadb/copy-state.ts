import { AgentError, type replication } from '@holdfast/agent-sdk';
import { freeBytes } from '../database/disk-space.ts';
import { includes, newestOf, positionOf } from './gtid.ts';
import type { Context } from './parameters.ts';
import { quoted, type Sql } from './sql.ts';

/** Facts that a server tells of itself. */
export interface CopyState {
  readonly isWritable: boolean;
  readonly position: replication.DataPosition;
  /** The last transaction of each domain, as the server prints it. */
  readonly gtid: string;
  readonly binlogState: string;
  /** Its commits wait for a replica. */
  readonly waits: boolean;
  /** Replicas that acknowledge and are connected. */
  readonly acknowledging: number;
  /** Commits that wait for an acknowledgement now. */
  readonly waiting: number;
  /** It acknowledges what it receives. */
  readonly acknowledges: boolean;
  /** The database has scheduled events. */
  readonly hasEvents: boolean;
  /** Connection ids of its replication threads; absent for a thread that is stopped. */
  readonly threads: { readonly io?: string; readonly sql?: string };
  /** Undefined: it follows nobody. */
  readonly upstream: Upstream | undefined;
}

/** The server that a replica follows. */
export interface Upstream {
  readonly address: string;
  readonly isConnected: boolean;
  readonly isApplying: boolean;
  /** Its IO thread is connected, or tries to connect. */
  readonly isReceiving: boolean;
  /** Error that replication ended with; 0: none. */
  readonly error: number;
  readonly problem: string;
  /** The last transaction of each domain that was received. */
  readonly received: string;
  readonly lagMs: number | undefined;
}

const QUESTIONS = `
select @@global.read_only as is_read_only, @@global.gtid_binlog_state as binlog_state,
  @@global.gtid_binlog_pos as binlog_end, @@global.gtid_slave_pos as applied,
  @@global.rpl_semi_sync_master_enabled as waits, @@global.rpl_semi_sync_slave_enabled as acknowledges,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_CLIENTS') as acknowledging,
  (select variable_value from information_schema.global_status
    where variable_name = 'RPL_SEMI_SYNC_MASTER_WAIT_SESSIONS') as waiting,
  exists (select 1 from mysql.event) as has_events,
  (select max(id) from information_schema.processlist where command = 'Slave_IO') as io_thread,
  (select max(id) from information_schema.processlist where command = 'Slave_SQL') as sql_thread;
show slave status;`;
/** A replica that acknowledges would first look for its source, to close the connection there as well. */
const STOP_RECEIVING = `${acknowledgement(false)}; stop slave io_thread`;
/** `ER_MASTER_FATAL_ERROR_READING_BINLOG` */
const FATAL_READ_ERROR = 1236;
/** Its texts for a damaged log. A damaged event header often reads as an oversized packet. */
const DAMAGED_LOG = /truncated|bogus data|crc check|checksum verification|exceeded max_allowed_packet/;
/** `ER_SLAVE_INCIDENT`: the source has made changes that it could not write to its binary log. */
const INCIDENT_ERROR = 1590;
/** `ER_NO_SUCH_THREAD` */
const NO_SUCH_THREAD = 1094;
/** With less free space, a write to the binary log may block at any moment. */
const EXHAUSTED_BYTES = 1024 * 1024;
/** It is looked at as often: it may have given up. Seconds. */
const LOOK_SECONDS = 2;
/** Time for connections to end that were closed. Milliseconds. */
const CLOSE_MS = 10_000;

/** @throws AgentError when the server does not answer */
export async function readCopy(sql: Sql): Promise<CopyState> {
  return readAnswer(await sql.ask(QUESTIONS));
}

function readAnswer(said: Readonly<Record<string, string>>): CopyState {
  const { binlog_state: binlogState = '', binlog_end = '', applied = '' } = said;
  const gtid = newestOf(binlog_end, applied);
  const { io_thread: io = 'NULL', sql_thread: sql = 'NULL' } = said;
  return {
    isWritable: said.is_read_only === '0',
    position: positionOf(binlogState, gtid),
    gtid,
    binlogState,
    waits: said.waits === '1',
    acknowledging: Number(said.acknowledging ?? 0),
    waiting: Number(said.waiting ?? 0),
    acknowledges: said.acknowledges === '1',
    hasEvents: said.has_events === '1',
    threads: { ...(io === 'NULL' ? {} : { io }), ...(sql === 'NULL' ? {} : { sql }) },
    upstream: said.Master_Host === undefined ? undefined : readUpstream(said),
  };
}

function readUpstream(said: Readonly<Record<string, string>>): Upstream {
  const seconds = said.Seconds_Behind_Master ?? 'NULL';
  return {
    address: said.Master_Host ?? '',
    isConnected: said.Slave_IO_Running === 'Yes',
    isApplying: said.Slave_SQL_Running === 'Yes',
    isReceiving: said.Slave_IO_Running !== 'No',
    error: Number(said.Last_SQL_Errno) || Number(said.Last_IO_Errno) || 0,
    problem: said.Last_SQL_Error || said.Last_IO_Error || '',
    received: said.Gtid_IO_Pos ?? '',
    lagMs: seconds === 'NULL' ? undefined : Number(seconds) * 1000,
  };
}

/** True if the binary log of a replica's source lacks its position, is damaged after it, or has a gap there. */
export function hasLostItsPlace({ error, problem }: Pick<Upstream, 'error' | 'problem'>): boolean {
  const isMissing = error === FATAL_READ_ERROR && /GTID/.test(problem);
  return isMissing || error === INCIDENT_ERROR || isAtDamagedEvent({ error, problem });
}

/** True if the source cannot read the next event of its binary log. */
export function isAtDamagedEvent({ error, problem }: Pick<Upstream, 'error' | 'problem'>): boolean {
  return error === FATAL_READ_ERROR && DAMAGED_LOG.test(problem);
}

/** True if the relay log of a replica has transactions that it has not applied. */
export function hasUnapplied({ gtid, upstream }: CopyState): boolean {
  return !includes(gtid, upstream?.received ?? '');
}

/**
 * Stops a replica from receiving, and waits until it has applied its relay log or `applyMs` have passed. `hasUnapplied`
 * of the result says which. @throws AgentError when the server does not answer
 */
export async function cutStream(sql: Sql, applyMs: number): Promise<CopyState> {
  const endMs = performance.now() + applyMs;
  let state = await readCopy(sql);
  // With GTIDs the server deletes its relay log when a thread is started while both are stopped.
  if (state.upstream?.isReceiving && !state.upstream.isApplying) await sql.ask('start slave sql_thread');
  if (state.upstream?.isReceiving) state = readAnswer(await sql.ask(`${STOP_RECEIVING};${QUESTIONS}`));
  while (state.upstream?.isApplying && hasUnapplied(state) && performance.now() < endMs) {
    await reaches(sql, state.upstream.received, LOOK_SECONDS);
    state = await readCopy(sql);
  }
  return state;
}

/** Restarts the IO thread alone, which keeps the relay log as long as the SQL thread runs. */
export async function reconnect(sql: Sql, acknowledges: boolean): Promise<void> {
  await sql.ask(`${STOP_RECEIVING}; ${acknowledgement(acknowledges)}; start slave io_thread`);
}

function acknowledgement(isOn: boolean): string {
  return `set global rpl_semi_sync_slave_enabled=${isOn ? 'on' : 'off'}`;
}

/** True if a copy gets everything up to a position within some seconds. */
export async function reaches(sql: Sql, gtid: string, seconds: number): Promise<boolean> {
  try {
    const wait = `select master_gtid_wait(${quoted(gtid)}, ${seconds}) as outcome`;
    return (await sql.ask(wait, (seconds + 2) * 1000)).outcome === '0';
  } catch {
    return false;
  }
}

/**
 * Has a copy follow the server at an address, from where its data end. That is read when nothing comes in any more:
 * its own monitor and the copy that is promoted may both tell it to.
 *
 * This deletes the relay log. The source must have every transaction in it that a client may have been promised.
 */
export async function follow(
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
    // A server of 11.4 or later verifies by default, and would follow no older one: an upgrade would stop halfway.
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
    // What it wrote itself when it was promoted is its own past, too.
    `set global gtid_slave_pos=if(${written}='', ${applied}, ${written})`,
    acknowledgement(acknowledges),
    `change master to ${source.join(', ')}`,
    'start slave',
  ];
  await sql.ask(statements.join('; '));
}

/**
 * Clients cannot be closed safely. Killing a session that waits for disk space leaves half an event in the binary log,
 * and the server keeps the GTID of that transaction, which no replica can ever receive (MDEV-27803).
 */
export class DiskExhaustedError extends AgentError {}

/**
 * Closes all connections that clients have at this moment, and waits until none of them does anything any more. Those
 * who come later, as some do at once, begin with what counts now. @throws DiskExhaustedError
 */
export async function closeClients(context: Context, sql: Sql): Promise<void> {
  const { newest = '' } = await sql.ask('select connection_id() as newest');
  const find = `
    select coalesce(group_concat(concat('kill ', id) separator ';'), '') as kills,
      max(state = 'Waiting for someone to free space') as is_blocked
    from information_schema.processlist
    where id < ${BigInt(newest)} and user not in ('system user', 'event_scheduler')
      and command not like 'Binlog Dump%' and command not in ('Daemon', 'Slave_IO', 'Slave_SQL')
      and coalesce(info, '') not like 'set global read_only%'`;
  const closed = await context.waitUntil(async () => {
    const { kills = '', is_blocked } = await sql.ask(find);
    if (kills === '') return true;
    if (is_blocked === '1' || freeBytes(context.parameters.datadir) < EXHAUSTED_BYTES)
      throw new DiskExhaustedError('the server has no disk space left for its binary log');
    // One of them may have ended by itself.
    const ignoreEnded = `declare continue handler for ${NO_SUCH_THREAD} begin end`;
    await sql.ask(`delimiter //\nbegin not atomic ${ignoreEnded}; ${kills}; end//`).catch(() => undefined);
    return false;
  }, CLOSE_MS);
  if (!closed) throw new AgentError('clients are still connected, and may write');
}
