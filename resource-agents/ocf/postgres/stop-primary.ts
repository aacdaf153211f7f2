import { stopExceptArchiver } from '../../shared/database/stop-postgres.ts';
import { isServer, signalAll } from '../../shared/processes/server-processes.ts';
import { nodeOfStandby } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { query } from './server-status.ts';

/** Time that a consumer gets to confirm the last changes. It can fetch the rest from the next primary. */
const GRACE_MS = 300;
const QUERY_MS = 1000;

/**
 * Stops a primary without waiting `wal_sender_timeout` for consumers of WAL other than the cluster's standbys. Those
 * that use the virtual IP can no longer answer, because it has already stopped.
 * Returns true if the server is still archiving.
 */
export async function stopPrimary(context: Context): Promise<boolean> {
  const rows = await query(context, 'select pid, application_name from pg_stat_replication', QUERY_MS).catch(
    () => '',
  );
  const others = [...rows.matchAll(/^(\d+)\|(.*)$/gm)]
    .filter(([, , name = '']) => nodeOfStandby(context, name) === undefined)
    .map(([, pid]) => Number(pid));
  const timer = setTimeout(() => signalAll(others.filter(isServer), 'SIGTERM'), GRACE_MS);
  return stopExceptArchiver(context).finally(() => clearTimeout(timer));
}
