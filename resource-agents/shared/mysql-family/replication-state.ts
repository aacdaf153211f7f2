import { AgentError } from '@holdfast/agent-sdk';
import { freeBytes } from '../database/disk-space.ts';
import type { Context, SqlClient } from './flavor.ts';
import type { ReplicationState, Upstream } from './server-state.ts';
import { quoted } from './sql.ts';

/** Semi-sync timeout in milliseconds, effectively infinite: only the agent may fall back to asynchronous. */
export const SEMI_SYNC_TIMEOUT_MS = 2_147_483_647;
/** Seconds of silence after which a replication connection is considered lost. */
export const NET_TIMEOUT_SECONDS = 6;
/** `ER_MASTER_FATAL_ERROR_READING_BINLOG` */
export const FATAL_READ_ERROR = 1236;
/** Messages of error 1236 for a damaged binary log. A corrupt event header often reads as a huge packet. */
const DAMAGED_LOG = /truncated|bogus data|crc check|checksum verification|exceeded max_allowed_packet/;
/** `ER_SLAVE_INCIDENT`: the source has made changes that it could not write to its binary log. */
export const INCIDENT_ERROR = 1590;
/** With less free space, a write to the binary log may block at any moment. */
const EXHAUSTED_BYTES = 1024 * 1024;
/** Seconds between checks of the SQL thread while waiting for it, since it may stop with an error. */
const POLL_SECONDS = 2;
/** Milliseconds allowed for killed connections to terminate. */
const CLOSE_MS = 10_000;
/** Milliseconds allowed for a killed connection's commit to be acknowledged. */
const ACKNOWLEDGE_MS = 3000;

/** Queries a server's replication state. @throws AgentError if the server does not respond */
export async function readReplicationState(sql: SqlClient): Promise<ReplicationState> {
  return sql.flavor.readState(sql);
}

/** Returns the part of the state whose columns both servers name alike. @throws AgentError */
export function commonState(
  row: Readonly<Record<string, string>>,
): Pick<ReplicationState, 'isWritable' | 'filters' | 'hasEvents' | 'threads'> {
  if (row.is_read_only !== '0' && row.is_read_only !== '1')
    throw new AgentError('the server did not report whether it is read-only');
  const filters = Object.keys(row).filter((name) => name.startsWith('Replicate_') && row[name]);
  const { io_thread: io = 'NULL', sql_thread: sql = 'NULL' } = row;
  return {
    isWritable: row.is_read_only === '0',
    filters: filters.map((name) => name.toLowerCase()),
    hasEvents: row.has_events === '1',
    threads: { ...(io === 'NULL' ? {} : { io }), ...(sql === 'NULL' ? {} : { sql }) },
  };
}

/** Parses the result of SHOW REPLICA STATUS, whose columns MariaDB names with "Master" and "Slave". */
export function upstreamOf(row: Readonly<Record<string, string>>, received: string): Upstream | undefined {
  const column = (name: string) =>
    row[name] ?? row[name.replace('Source', 'Master').replace('Replica', 'Slave')];
  const address = column('Source_Host');
  if (address === undefined) return undefined;
  const isConnected = column('Replica_IO_Running') === 'Yes';
  const seconds = (isConnected && column('Seconds_Behind_Source')) || 'NULL';
  return {
    address,
    isConnected,
    isApplying: column('Replica_SQL_Running') === 'Yes',
    isReceiving: column('Replica_IO_Running') !== 'No',
    error: Number(row.Last_SQL_Errno) || Number(row.Last_IO_Errno) || 0,
    problem: row.Last_SQL_Error || row.Last_IO_Error || '',
    received,
    lagMs: seconds === 'NULL' ? undefined : Number(seconds) * 1000,
    isDelayed: Number(row.SQL_Delay) > 0,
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

/**
 * Stops a replica's IO thread, and waits up to `applyMs` for it to apply its relay log. `hasUnapplied` in the
 * result shows whether it finished. @throws AgentError if the server does not respond
 */
export async function drainRelayLog(sql: SqlClient, applyMs: number): Promise<ReplicationState> {
  const endMs = performance.now() + applyMs;
  let state = await readReplicationState(sql);
  const { statements, keepsRelayLog } = sql.flavor;
  const mayStart = state.upstream?.isReceiving || (keepsRelayLog && state.hasUnapplied);
  const steps = [
    ...(mayStart && !state.upstream?.isApplying ? [statements.startApplying] : []),
    ...(state.upstream?.isReceiving ? [statements.stopReceiving] : []),
  ];
  if (steps.length > 0) state = await sql.flavor.readState(sql, `${steps.join('; ')};`);
  while (
    state.upstream?.isApplying &&
    !state.upstream.isDelayed &&
    state.hasUnapplied &&
    performance.now() < endMs
  ) {
    await waitForGtid(sql, state.upstream.received, POLL_SECONDS);
    state = await readReplicationState(sql);
  }
  return state;
}

/** Restarts only the IO thread, which preserves the relay log as long as the SQL thread is running. */
export async function reconnect(sql: SqlClient, acknowledges: boolean): Promise<void> {
  const { stopReceiving, acknowledge, startReceiving } = sql.flavor.statements;
  await sql.query(`${stopReceiving}; ${acknowledge(acknowledges)}; ${startReceiving}`);
}

/** Waits for a server to reach a GTID position. Returns false on timeout or error. */
export async function waitForGtid(sql: SqlClient, gtid: string, seconds: number): Promise<boolean> {
  try {
    const wait = `select ${sql.flavor.statements.gtidWaitFunction}(${quoted(gtid)}, ${seconds}) as outcome`;
    return (await sql.query(wait, (seconds + 2) * 1000)).outcome === '0';
  } catch {
    return false;
  }
}

/** Thrown when only killing the server can end its client connections. */
export class MustKillError extends AgentError {}

/**
 * Kills all existing client connections and waits until they are gone. Clients that reconnect, as some do at once, get
 * the current global settings. @throws MustKillError
 */
export async function closeClients(context: Context, sql: SqlClient): Promise<void> {
  const { newest = '' } = await sql.query('select connection_id() as newest');
  const find = `
    select coalesce(group_concat(concat('kill ', id) separator ';'), '') as kills,
      max(state = 'Waiting for someone to free space') as is_blocked,
      max(command = 'Killed' and state like 'Waiting for semi-sync ACK%') as is_waiting
    from information_schema.processlist
    where id < ${BigInt(newest)} and user not in ('system user', 'event_scheduler')
      and command not like 'Binlog Dump%' and command not in ('Daemon', 'Slave_IO', 'Slave_SQL')
      and coalesce(info, '') not like 'set global %read_only=on'`;
  const startMs = performance.now();
  const closed = await context.waitUntil(async () => {
    const { kills = '', is_blocked, is_waiting } = await sql.query(find);
    if (kills === '') return true;
    // Killing a session that waits for disk space leaves a partial event in the binary log, and the server keeps that
    // transaction's GTID, which no replica can ever receive (MDEV-27803).
    if (is_blocked === '1' || freeBytes(context.parameters.datadir) < EXHAUSTED_BYTES)
      throw new MustKillError('the server has no disk space left for its binary log');
    // MySQL disconnects the client but keeps waiting. Ending the wait would let other commits pass without a replica.
    if (is_waiting === '1' && performance.now() - startMs > ACKNOWLEDGE_MS)
      throw new MustKillError('a commit is waiting for a replica, and cannot be interrupted');
    // A connection may have closed by itself in the meantime.
    await sql.attempt(kills.replaceAll(';', ';\n'));
    return false;
  }, CLOSE_MS);
  if (!closed) throw new AgentError('cannot close all client connections; clients may still write');
}
