import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { synchronousCandidates } from '../database/never-promoted.ts';
import type { Addresses } from './addresses.ts';
import { isReportedFiltered } from './filters.ts';
import type { Context, SqlClient } from './flavor.ts';
import { readReplicationState, waitForGtid } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { Sql } from './sql.ts';

/** Maximum number of steps per monitor. The next monitor continues with the rest. */
const MAX_STEPS = 6;
/** Milliseconds that a disconnected replica has to reconnect before commits continue without it. */
const RECONNECT_MS = 1500;
/** Seconds allowed for a replica to catch up on the commits from before it became semi-synchronous. */
const SETTLE_SECONDS = 3;
/** Up to two commit groups can be stuck: one waiting for its acknowledgement, and one behind it in the binary log. */
const STUCK_GROUPS = 2;

/** The parts of the agent that the primary needs to manage semi-synchronous replication. */
export interface PrimaryParts {
  readonly board: ReplicationBoard;
  readonly addresses: Addresses;
  readonly sql: SqlClient;
}

/**
 * Reconciles semi-synchronous replication on the primary. The server accepts an acknowledgement from any replica, and a
 * replica acknowledges only while the replication record lists it. The record therefore lists every running replica. A
 * replica is dropped only after it has stopped and another replica has all its commits.
 */
export async function reconcileSemiSync(
  context: Context,
  parts: PrimaryParts,
  own: ReplicationState & { readonly mode: replication.SynchronousMode; readonly hasOutsideReplica: boolean },
  reports: readonly replication.CopyReport[],
): Promise<void> {
  const { board, sql } = parts;
  const self = context.nodeName;
  const { mode } = own;
  const running = replicasToList(self, context.parameters.synchronous, reports);
  const replicas = running.map(({ node }) => node).sort();
  let state: ReplicationState = own;
  const hasReplica = !(await hasNoSemiSyncReplica(context, sql, state));
  const isBlocked = hasReplica && (await isStuck(parts, context, state, running));
  // Only strict mode needs this. In mode `on`, the steps below release commits by disabling semi-sync.
  if (isBlocked && mode === 'strict' && context.flavor.canInterruptCommits)
    await releaseCommits(parts, context, running);
  // Strict mode keeps all replicas listed: commits wait anyway, and a returning replica acknowledges only if listed.
  const following = mode === 'strict' || (hasReplica && !isBlocked) ? replicas : [];
  for (let step = 0; step < MAX_STEPS; step++) {
    const record = await board.readRecord();
    if (!record || record.primary !== self) return;
    const { acknowledgement: recorded } = record;
    const write = (acknowledgement: replication.Acknowledgement) =>
      board.writeRecord(record, { ...record, revision: record.revision + 1, acknowledgement });
    const isNamed = (node: string) => recorded.among.includes(node);
    // If commits can stop waiting unnoticed, or for another replica, only the primary is certain to have them.
    const isCertain = state.fallbacks.length === 0 && !own.hasOutsideReplica;
    if (!isCertain && recorded.count > 0) {
      if (!(await write({ ...recorded, count: 0 }))) return;
      continue;
    }
    if (mode !== 'off' && recorded.count === 0 && !replicas.every(isNamed)) {
      // List the replicas so that they start to acknowledge. Until one does, no commit depends on them.
      if (!(await write({ count: 0, among: replicas }))) return;
      continue;
    }
    const database = { count: state.waits ? 1 : 0, among: state.waits ? replicas.filter(isNamed) : [] };
    const wanted = replication.wantedAcknowledgement({ mode, count: 1, following, present: database });
    const situation = { record: recorded, database, wanted };
    let next = replication.nextAcknowledgementStep({ ...situation, isSettled: false });
    if (next.kind === 'wait' && isCertain && (await isSettled(parts, context, wanted.among)))
      next = replication.nextAcknowledgementStep({ ...situation, isSettled: true });
    if (next.kind === 'done' || next.kind === 'wait') return;
    if (next.kind === 'record') {
      if (!(await write(next.to))) return;
    } else await sql.query(context.flavor.statements.waitForReplicas(next.to.count > 0));
    state = await readReplicationState(sql);
  }
}

/** Returns the number of replicas that commits could wait for. One that is only listed may not acknowledge yet. */
export function countFollowing(
  { parameters }: Context,
  { primary, acknowledgement }: replication.ReplicationRecord,
  { waits, acknowledging }: ReplicationState,
  reports: readonly replication.CopyReport[],
): number {
  const connected = reports.filter(({ upstream, lagMs }) => upstream === primary && lagMs !== undefined);
  if (parameters.synchronous === 'off') return connected.length;
  return Math.max(acknowledgement.count, waits ? Math.min(acknowledging, connected.length) : 0);
}

/** Returns the reports of the replicas that are to acknowledge the commits of `primary`. */
export function replicasToList(
  primary: string | undefined,
  mode: replication.SynchronousMode,
  reports: readonly replication.CopyReport[],
): replication.CopyReport[] {
  const others = reports.filter(({ node, role }) => role === 'replica' && node !== primary);
  // Skip replicas without a completeness proof, which would block every failover while the record lists them.
  const complete = others.flatMap(({ node, incomplete }) => (incomplete ? [] : node));
  const candidates = synchronousCandidates(complete, reports, { mode, count: 1 });
  const fit = others.filter(({ node, sync }) => candidates.includes(node) || sync === 'waits');
  // A filtered replica is never promoted, but in strict mode no commit would succeed without it.
  return mode === 'strict' && fit.every(isReportedFiltered) ? others.filter(isReportedFiltered) : fit;
}

/** Returns true if no semi-synchronous replica is connected, allowing time to reconnect if commits wait. */
async function hasNoSemiSyncReplica(
  context: Context,
  sql: SqlClient,
  { acknowledging, waits }: ReplicationState,
): Promise<boolean> {
  if (acknowledging > 0 || !waits) return acknowledging === 0;
  return !(await context.waitUntil(
    async () => (await readReplicationState(sql)).acknowledging > 0,
    RECONNECT_MS,
  ));
}

/**
 * Returns true if a commit is still waiting although a replica has it, or none can get it. A replica of MariaDB never
 * acknowledges what it received before reconnecting, and all later commits queue behind that one.
 */
async function isStuck(
  parts: PrimaryParts,
  context: Context,
  { waiting, gtid, position }: ReplicationState,
  replicas: readonly replication.CopyReport[],
): Promise<boolean> {
  const hasMoved = async () => {
    const now = await readReplicationState(parts.sql);
    return now.waiting === 0 || now.gtid !== gtid;
  };
  if (waiting === 0 || (await context.waitUntil(hasMoved, RECONNECT_MS))) return false;
  // After a network failure, the primary counts a replica as connected until TCP gives up, which takes minutes.
  if (replicas.every(({ lagMs }) => lagMs === undefined)) return true;
  // Check the reports too, because a replica without a free connection cannot be queried but still reports.
  const isReported = replicas.some(
    (each) => replication.compareData(each.position ?? {}, position) === 'same',
  );
  const names = replicas.map(({ node }) => node);
  return (isReported || (await isSettled(parts, context, names))) && !(await hasMoved());
}

/**
 * Interrupts the wait of stuck commits while semi-synchronous replication stays on, so that later commits still need a
 * replica. An interrupted wait commits its whole group, which is safe once a replica listed in the record has applied
 * it. Killing by query id ensures that no later statement of the session is interrupted.
 */
async function releaseCommits(
  parts: PrimaryParts,
  context: Context,
  replicas: readonly replication.CopyReport[],
): Promise<void> {
  const { board, sql } = parts;
  const among = (await board.readRecord())?.acknowledgement.among ?? [];
  const named = replicas.flatMap(({ node, incomplete }) =>
    !incomplete && among.includes(node) ? [node] : [],
  );
  for (let group = 0; group < STUCK_GROUPS; group++) {
    const { id = 'NULL' } = await sql.query(`select min(query_id) as id from information_schema.processlist
      where state = 'Waiting for semi-sync ACK from slave'`);
    if (id === 'NULL' || !(await isSettled(parts, context, named))) return;
    await sql.attempt(`kill query id ${BigInt(id)}`);
  }
}

/** Returns true if one of the replicas reaches the primary's current position in time. */
async function isSettled(
  { addresses, sql }: PrimaryParts,
  context: Context,
  replicas: readonly string[],
): Promise<boolean> {
  const { gtid } = await readReplicationState(sql);
  const results = replicas.map(async (node) => {
    const address = await addresses.of(node);
    return address !== undefined && (await waitForGtid(new Sql(context, address), gtid, SETTLE_SECONDS));
  });
  return (await Promise.all(results)).includes(true);
}
