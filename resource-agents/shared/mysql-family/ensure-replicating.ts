import { deleteProof, hasProof, recordProof } from './completeness.ts';
import type { Context, SqlClient } from './flavor.ts';
import { readReplicationState, reconnect } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { Sql } from './sql.ts';
import { serverProtection } from './trusted-servers.ts';

/** Milliseconds that one monitor waits for a replica to receive all of the primary's transactions. */
const RECEIVE_MS = 2000;
/** Milliseconds within which a restarted SQL thread hits a persistent error again. */
const RETRY_MS = 300;
/** `ER_ACCESS_DENIED_ERROR`, as when the replica reconnects with the password from before a change. */
const DENIED_ERROR = 1045;

/** A replica's state and the primary that it must replicate from. */
export interface ReplicationTarget {
  readonly state: ReplicationState;
  /** Address of the primary. */
  readonly source: string;
  /** Whether the replication record lists this replica as semi-synchronous. */
  readonly mayAcknowledge: boolean;
}

/**
 * Keeps a replica replicating from the primary, and returns its new state. The relay log is deleted only for a new
 * primary, which has every acknowledged commit, or after checking that the primary can resend all of it.
 */
export async function ensureReplicating(
  context: Context,
  sql: SqlClient,
  target: ReplicationTarget,
): Promise<ReplicationState> {
  const { source, mayAcknowledge } = target;
  let { state } = target;
  // If one replication thread still keeps the completeness proof valid, record it again to cover both threads.
  if (hasProof(context, state)) recordProof(context, state);
  const { upstream } = state;
  const { isEncrypted, ca } = serverProtection(context, source);
  const isDenied = upstream?.error === DENIED_ERROR && !upstream.isConnected;
  const isOutdated = isDenied || upstream?.ca !== ca || (isEncrypted && !upstream.isEncrypted);
  const isDrained = hasProof(context, state) && !upstream?.isReceiving && state.unapplied === 0n;
  if (isDrained && mayAcknowledge) await followWithProof(context, sql, source);
  else if (upstream?.address !== source)
    await context.flavor.replicateFrom(context, sql, { address: source, acknowledges: false });
  else if (!upstream.isApplying) await resumeApplying(context, sql, target);
  else if (isOutdated) await restartReplication(context, sql, target);
  else if (!upstream.isReceiving) await reconnect(sql, false);
  if (isOutdated || upstream?.address !== source || !upstream.isApplying || !upstream.isReceiving)
    state = await readReplicationState(sql);
  if (!state.upstream?.isApplying) return state;
  if (!hasProof(context, state)) state = await proveComplete(context, sql, source);
  if (!state.upstream?.isApplying) return state;
  const acknowledges = mayAcknowledge && (state.acknowledges || hasProof(context, state));
  if (state.acknowledges === acknowledges) return state;
  await reconnect(sql, acknowledges);
  state = await readReplicationState(sql);
  // The proof must name the new IO thread, or it would end if the SQL thread stopped before the next monitor.
  if (hasProof(context, state)) recordProof(context, state);
  return state;
}

/**
 * Repoints a complete replica that has applied its whole relay log, and so loses nothing with it. It acknowledges from
 * the start, because it would never acknowledge a commit that it had received before.
 */
async function followWithProof(context: Context, sql: SqlClient, source: string): Promise<void> {
  deleteProof(context);
  await context.flavor.replicateFrom(context, sql, { address: source, acknowledges: true });
  const state = await readReplicationState(sql);
  if (state.threads.sql) recordProof(context, state);
}

/** Restarts an SQL thread that has stopped. A replica that still cannot apply stops acknowledging. */
async function resumeApplying(
  context: Context,
  sql: SqlClient,
  { state, source }: ReplicationTarget,
): Promise<void> {
  let now = state;
  if (state.upstream?.isReceiving) {
    await sql.query(context.flavor.statements.startApplying);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    now = await readReplicationState(sql);
    if (now.upstream?.isApplying || !now.acknowledges) return;
  }
  await restartReplication(context, sql, { state: now, source });
}

/** Deletes the relay log and connects again, provided that the primary can resend that log. */
async function restartReplication(
  context: Context,
  sql: SqlClient,
  { state, source }: Omit<ReplicationTarget, 'mayAcknowledge'>,
): Promise<void> {
  // Without a primary, the replica could not earn back the proof that it would lose.
  if (state.unapplied > 0n || state.upstream?.isApplying) {
    const primary = await readReplicationState(new Sql(context, source)).catch(() => undefined);
    if (!primary?.isWritable || !context.flavor.includes([primary.gtid], state.upstream?.received ?? ''))
      return;
  }
  await context.flavor.replicateFrom(context, sql, { address: source, acknowledges: false });
  await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
}

/** Records a completeness proof once the replica has received everything up to the primary's current position. */
async function proveComplete(context: Context, sql: SqlClient, source: string): Promise<ReplicationState> {
  const primary = await readReplicationState(new Sql(context, source)).catch(() => undefined);
  let state = await readReplicationState(sql);
  if (!primary?.isWritable) return state;
  const hasAll = () => context.flavor.includes([state.gtid, state.upstream?.received ?? ''], primary.gtid);
  await context.waitUntil(async () => {
    if (!hasAll()) state = await readReplicationState(sql);
    return hasAll();
  }, RECEIVE_MS);
  if (hasAll() && state.upstream?.isApplying) recordProof(context, state);
  return state;
}
