import { abandonCommits } from '../../shared/mysql-family/commit-deadlock.ts';
import type { Context } from '../../shared/mysql-family/flavor.ts';
import { Sql } from '../../shared/mysql-family/sql.ts';

/** Milliseconds without progress after which a clone counts as blocked. */
const STALL_MS = 1500;
/** Returns the bytes that clones have sent, or NULL unless a commit is waiting and no replica can acknowledge it. */
const PROGRESS = `
select sum(variable_value) as sent
from performance_schema.status_by_thread join performance_schema.threads using (thread_id)
where variable_name = 'Bytes_sent' and processlist_command = 'clone'
  and exists (select 1 from performance_schema.threads where processlist_state like 'Waiting for semi-sync ACK%')
  and exists (select 1 from performance_schema.global_status
    where variable_name = 'Rpl_semi_sync_source_clients' and variable_value = 0)`;

/**
 * Ends the commits for which a clone waits, while they wait for its replica. Called by the primary's monitor. @throws
 * AgentError
 */
export async function unblockClone(context: Context): Promise<void> {
  if (context.parameters.synchronous !== 'strict') return;
  const sql = new Sql(context);
  const progress = async () => (await sql.query(PROGRESS)).sent ?? 'NULL';
  const sent = await progress();
  if (sent === 'NULL' || (await context.waitUntil(async () => (await progress()) !== sent, STALL_MS))) return;
  await abandonCommits(context, 'keep that replica from being built');
}
