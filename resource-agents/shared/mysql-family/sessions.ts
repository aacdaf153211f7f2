import { AgentError } from '@holdfast/agent-sdk';
import type { Context, SqlClient } from './flavor.ts';
import { undoEmptyTransactions } from './lineage.ts';
import { drainRelayLog } from './replication-state.ts';
import { stopScheduler } from './scheduled-events.ts';
import type { ReplicationState } from './server-state.ts';
import { quoted } from './sql.ts';
import { leastFreeBytes } from './volumes.ts';

/** With less free space, a write to the binary log may block at any moment. */
const EXHAUSTED_BYTES = 1024 * 1024;
/** Milliseconds allowed for killed connections to terminate, unless they are rolling back. */
const CLOSE_MS = 10_000;
/** Milliseconds allowed for a killed connection's commit to be acknowledged. */
const ACKNOWLEDGE_MS = 3000;

const BLOCKED_APPLIERS = `
select count(*) as blocked from information_schema.processlist
where user = 'system user' and (state like 'Waiting for % lock' or state = 'Waiting for table flush' or ${inState('LOCK WAIT')})`;

/** Thrown when only killing the server can end its client connections. */
export class MustKillError extends AgentError {}

/** Returns the condition that the transaction of a session is in the given state. */
function inState(state: string): string {
  return `id in (select trx_mysql_thread_id from information_schema.innodb_trx where trx_state = '${state}')`;
}

/** Returns the condition that a session belongs neither to the server nor to the agents. */
export function clientSessions({ parameters }: Context): string {
  const own = ['system user', 'event_scheduler', 'unauthenticated user', parameters.replication_user];
  return `(user not in (${own.map(quoted).join(', ')}) and command not like 'Binlog Dump%'
    and not (user = ${quoted(parameters.admin_user)} and host = 'localhost'))`;
}

/**
 * Kills all existing client connections and waits until none of them can commit. Clients that reconnect, as some do at
 * once, get the current global settings. @throws MustKillError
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
      and coalesce(info, '') not like 'set global %read_only=on'
      and not (command = 'Killed' and ${inState('ROLLING BACK')})`;
  const startMs = performance.now();
  const closed = await context.waitUntil(async () => {
    const { kills = '', is_blocked, is_waiting } = await sql.query(find);
    if (kills === '') return true;
    // Killing a session that waits for disk space leaves a partial event in the binary log, and the server keeps that
    // transaction's GTID, which no replica can ever receive (MDEV-27803).
    if (is_blocked === '1' || leastFreeBytes(context) < EXHAUSTED_BYTES)
      throw new MustKillError('the server has no disk space left for its binary log');
    // MySQL disconnects the client but keeps waiting. Ending the wait would let other commits pass without a replica.
    if (is_waiting === '1' && performance.now() - startMs > ACKNOWLEDGE_MS)
      throw new MustKillError('a commit is waiting for a replica, and cannot be interrupted');
    // A connection may have closed by itself in the meantime.
    await sql.attempt(kills.replaceAll(';', ';\n'));
    return false;
  }, CLOSE_MS);
  if (!closed) throw new MustKillError('cannot close all client connections');
}

/** Makes the server read-only and closes its clients, which may first roll back a statement. @throws MustKillError */
export async function stopWrites(context: Context, sql: SqlClient, timeoutMs: number): Promise<void> {
  const endMs = performance.now() + Math.max(CLOSE_MS, timeoutMs);
  await stopScheduler(sql);
  // Free some connections: the next step needs two, and the server reserves only one for administrators.
  if (await isAtConnectionLimit(sql)) await closeClients(context, sql);
  let isOver = false;
  const closing = sql.query(context.flavor.statements.stopWrites, context.remainingMs).finally(() => {
    isOver = true;
  });
  // Setting read_only waits for commits, which may be waiting forever for a replica, so keep killing clients.
  const clearing = async () => {
    while (!isOver) {
      if (performance.now() > endMs)
        throw new MustKillError('a rollback outlasts the timeout of the demotion');
      await closeClients(context, sql);
    }
  };
  await Promise.all([closing, clearing()]);
  await closeClients(context, sql);
}

async function isAtConnectionLimit(sql: SqlClient): Promise<boolean> {
  const { is_full } = await sql.query(`select variable_value > @@global.max_connections as is_full
    from ${sql.flavor.statements.statusTable} where variable_name = 'THREADS_CONNECTED'`);
  return is_full === '1';
}

/** Drains the local relay log, and closes the clients if a lock holds that up, as one of a dump does. */
export function applyRelayLog(context: Context, sql: SqlClient, applyMs: number): Promise<ReplicationState> {
  const prepare = (state: ReplicationState) => undoEmptyTransactions(context, sql, state);
  const unblock = async () => {
    if ((await sql.query(BLOCKED_APPLIERS)).blocked === '0') return;
    context.log(
      'warn',
      'closing all client connections, because a lock keeps the relay log from being applied',
    );
    await closeClients(context, sql).catch((error: Error) => context.log('warn', error.message));
  };
  return drainRelayLog(sql, applyMs, { prepare, unblock });
}
