import type { ClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { query, type ServerStatus } from './server-status.ts';

/** The server goes on with the statement after the agent has stopped waiting for it. */
const BEGIN_MS = 1000;
const LOCK_KEY = "hashtext('holdfast frees connections')";

/**
 * For up to ten seconds, ends the sessions that wait for a standby whenever few connections are left. Their clients get
 * an error, so none sees such a commit succeed. Several monitors share one run.
 */
const FREE_CONNECTIONS = `do $$ declare
  usable int := current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int;
begin
  if not pg_try_advisory_xact_lock(${LOCK_KEY}) then return; end if;
  for step in 1..200 loop
    perform pg_stat_clear_snapshot();
    exit when exists (select from pg_stat_replication where sync_priority > 0 and state = 'streaming');
    perform pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'
      and (select count(*) from pg_stat_activity where backend_type = 'client backend') > usable * 0.75;
    perform pg_sleep(0.05);
  end loop;
end $$`;

/**
 * A waiting commit keeps its connection after its client has given up, so clients that retry use up all of them. A
 * rewind or a copy needs an ordinary connection, and without it the standby for which the commits wait never comes.
 */
export async function freeConnections(
  context: Context,
  { reports }: ClusterView,
  { commitWaits }: ServerStatus,
): Promise<void> {
  const isWaiting = commitWaits?.some(({ event }) => event === 'SyncRep');
  if (!isWaiting || !reports.some(({ role }) => role === 'building')) return;
  // The only expected error is the end of the agent's wait, and the next monitor tries again after any other.
  await query(context, FREE_CONNECTIONS, BEGIN_MS).catch(() => undefined);
}
