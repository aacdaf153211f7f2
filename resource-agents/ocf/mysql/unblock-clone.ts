import { AgentError } from '@holdfast/agent-sdk';
import type { Context } from '../../shared/mysql-family/flavor.ts';
import { Sql } from '../../shared/mysql-family/sql.ts';

/*
 * A clone waits for the commits in progress on its donor. With `synchronous=strict` and no other replica, these wait
 * for the very replica that is being cloned. The primary ends that deadlock by letting them commit after it has
 * disconnected their clients, so that no client sees a commit succeed that no replica has.
 */

/** Milliseconds without progress after which a clone counts as blocked. */
const STALL_MS = 1500;
/** Milliseconds allowed for the read lock to be requested. */
const REQUEST_MS = 3000;
const LOCK_MS = 15_000;
const LOCK = 'flush local tables with read lock';
/** A request for the lock already keeps every new statement from writing. */
const IS_REQUESTED = `exists (select 1 from information_schema.processlist
  where info = '${LOCK}' and state like 'Waiting for %')`;
const ENABLE = 'set global rpl_semi_sync_source_enabled=on';
/** Returns the bytes that clones have sent, or NULL unless a commit is waiting and no replica can acknowledge it. */
const PROGRESS = `
select sum(variable_value) as sent
from performance_schema.status_by_thread join performance_schema.threads using (thread_id)
where variable_name = 'Bytes_sent' and processlist_command = 'clone'
  and exists (select 1 from performance_schema.threads where processlist_state like 'Waiting for semi-sync ACK%')
  and exists (select 1 from performance_schema.global_status
    where variable_name = 'Rpl_semi_sync_source_clients' and variable_value = 0)`;
const CLIENTS = `
select group_concat(id) as ids from information_schema.processlist
where id <> connection_id() and user not in ('system user', 'event_scheduler') and ${IS_REQUESTED}
  and command not like 'Binlog Dump%' and command not in ('Daemon', 'clone') and coalesce(info, '') <> '${LOCK}'`;

/** Releases the commits that block a clone. Called by the primary's monitor. @throws AgentError */
export async function unblockClone(context: Context): Promise<void> {
  if (context.parameters.synchronous !== 'strict') return;
  const sql = new Sql(context);
  const progress = async () => (await sql.query(PROGRESS)).sent ?? 'NULL';
  const sent = await progress();
  if (sent === 'NULL' || (await context.waitUntil(async () => (await progress()) !== sent, STALL_MS))) return;
  context.log(
    'warn',
    'closing all client connections, because their commits keep the only replica from being built',
  );
  // The lock is granted once the waiting commits have ended, and outlasts the second in which they do not wait.
  const hold = `set session lock_wait_timeout=60; ${LOCK}; do sleep(2); ${ENABLE}`;
  const locking = sql.query(hold, LOCK_MS).catch(() => undefined);
  try {
    let ids = 'NULL';
    const listClients = async () => {
      ids = (await sql.query(CLIENTS)).ids ?? 'NULL';
      return ids !== 'NULL';
    };
    if (!(await context.waitUntil(listClients, REQUEST_MS)))
      throw new AgentError('cannot hold back new writes');
    await sql.attempt(ids.replace(/(\d+),?/g, 'kill $1;\n'));
    await sql.query(`
      set @is_safe = ${IS_REQUESTED} and not exists (
        select 1 from information_schema.processlist where id in (${ids}) and command <> 'Killed');
      set global rpl_semi_sync_source_enabled = if(@is_safe, 'OFF', 'ON'); do sleep(1); ${ENABLE}`);
  } finally {
    await sql.query(ENABLE);
    await locking;
  }
}
