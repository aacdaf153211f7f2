import { AgentError } from '@holdfast/agent-sdk';
import type { SqlClient } from './flavor.ts';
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
/** Seconds between checks of the SQL thread while waiting for it, since it may stop with an error. */
const POLL_SECONDS = 1;
/** The values that `read_only` can have beside `ON` and `OFF` since MariaDB 12.0. */
const STRICTLY_READ_ONLY = ['NO_LOCK', 'NO_LOCK_NO_ADMIN'];

/** Whether a server variable is on. A query returns a number for a boolean, and a name for an enumeration. */
export function isVariableOn(value: string | undefined): boolean {
  return value === '1' || value === 'ON';
}

/** Queries a server's replication state. @throws AgentError if the server does not respond */
export async function readReplicationState(sql: SqlClient): Promise<ReplicationState> {
  return sql.flavor.readState(sql);
}

/** Returns the part of the state whose columns both servers name alike. @throws AgentError */
export function commonState(
  row: Readonly<Record<string, string>>,
): Pick<ReplicationState, 'isWritable' | 'filters' | 'hasEvents' | 'certificateFile' | 'threads'> {
  const { is_read_only: readOnly = '' } = row;
  const isReadOnly = isVariableOn(readOnly) || STRICTLY_READ_ONLY.includes(readOnly);
  if (!isReadOnly && readOnly !== '0' && readOnly !== 'OFF')
    throw new AgentError('the server did not report whether it is read-only');
  const filters = Object.keys(row).filter((name) => name.startsWith('Replicate_') && row[name]);
  const { io_thread: io = 'NULL', sql_thread: sql = 'NULL' } = row;
  return {
    isWritable: !isReadOnly,
    filters: filters.map((name) => name.toLowerCase()),
    hasEvents: row.has_events === '1',
    certificateFile: row.certificate_file ?? '',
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
  const count = (name: string) => BigInt(column(name) || 0);
  const isOneFile = column('Source_Log_File') === column('Relay_Source_Log_File');
  const bytes = isOneFile
    ? count('Read_Source_Log_Pos') - count('Exec_Source_Log_Pos')
    : count('Relay_Log_Space');
  const isDelayed = Number(row.SQL_Delay) > 0;
  const isPaused = isConnected && column('Replica_SQL_Running') === 'No' && !Number(row.Last_SQL_Errno);
  return {
    address,
    isEncrypted: column('Source_SSL_Allowed') === 'Yes',
    ca: column('Source_SSL_CA_File') ?? '',
    isConnected,
    isApplying: column('Replica_SQL_Running') === 'Yes',
    isReceiving: column('Replica_IO_Running') !== 'No',
    error: Number(row.Last_SQL_Errno) || Number(row.Last_IO_Errno) || 0,
    problem: row.Last_SQL_Error || row.Last_IO_Error || '',
    received,
    lagMs: seconds === 'NULL' ? undefined : Number(seconds) * 1000,
    lagBytes: bytes > 0n ? bytes : 0n,
    isDelayed,
    isHeld: (row.Until_Condition ?? 'None') !== 'None' || (isDelayed && isPaused),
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

/** Returns true if the replica is working through its relay log, so that waiting for it makes sense. */
export function isCatchingUp({ upstream, unapplied }: ReplicationState): boolean {
  return upstream?.isApplying === true && !upstream.isDelayed && unapplied > 0n;
}

/** Returns true if the replica has stopped receiving, and is applying the rest. */
export function isDraining(state: ReplicationState): boolean {
  return isCatchingUp(state) && !state.upstream?.isReceiving;
}

interface DrainSteps {
  /** Called while the relay log is still safe, with the state. Returns the new state. */
  readonly prepare?: (state: ReplicationState) => Promise<ReplicationState>;
  /** Called while the replica makes no progress. */
  readonly unblock?: () => Promise<void>;
}

/**
 * Stops a replica's IO thread, and waits up to `applyMs` for it to apply its relay log. `unapplied` in the result shows
 * whether it finished.
 * @throws AgentError if the server does not respond
 */
export async function drainRelayLog(
  sql: SqlClient,
  applyMs: number,
  { prepare, unblock }: DrainSteps = {},
): Promise<ReplicationState> {
  const endMs = performance.now() + applyMs;
  let state = await readReplicationState(sql);
  if (prepare && state.upstream?.isReceiving) state = await prepare(state);
  const { statements, keepsRelayLog } = sql.flavor;
  const mayStart = state.upstream?.isReceiving || (keepsRelayLog && state.unapplied > 0n);
  const steps = [
    ...(mayStart && !state.upstream?.isApplying && !state.upstream?.isHeld ? [statements.startApplying] : []),
    ...(state.upstream?.isReceiving ? [statements.stopReceiving] : []),
  ];
  if (steps.length > 0) state = await sql.flavor.readState(sql, `${steps.join('; ')};`);
  while (isCatchingUp(state) && performance.now() < endMs) {
    const before = state;
    await waitForGtid(sql, before.upstream?.received ?? '', POLL_SECONDS);
    state = await readReplicationState(sql);
    if (state.unapplied === before.unapplied) await unblock?.();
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
