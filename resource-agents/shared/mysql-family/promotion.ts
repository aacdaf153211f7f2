import { AgentError, replication } from '@holdfast/agent-sdk';
import { diskFullReason } from '../database/disk-space.ts';
import { synchronousCandidates } from '../database/never-promoted.ts';
import { deferPromotion } from '../database/slow-servers.ts';
import { firstReplicaNote, modeOf } from '../database/synchronous-mode.ts';
import { choosePrimary, refusalText, SCORE } from './choose-primary.ts';
import { closeReservedSessions, reserveSessions } from './commit-deadlock.ts';
import { hasProof, recordProof } from './completeness.ts';
import { isEmpty, markEmpty, markPopulated } from './data-directory.ts';
import { deferralOf } from './deferred-start.ts';
import { filterFlags, logFilters } from './filters.ts';
import { collectFinalPositions, RESERVE_MS, withEmptyTransactions } from './final-positions.ts';
import type { Context, SqlClient } from './flavor.ts';
import type { Instance } from './instance.ts';
import { rememberWritable } from './last-role.ts';
import { missingFilesReason } from './missing-files.ts';
import { readReplicationState, waitForGtid } from './replication-state.ts';
import { ensureUser } from './replication-user.ts';
import { startScheduler } from './scheduled-events.ts';
import { killServer, replicaServerId } from './server.ts';
import type { ReplicationState } from './server-state.ts';
import { closeClients, MustKillError, stopWrites } from './sessions.ts';
import { Sql } from './sql.ts';
import { volumesOf } from './volumes.ts';

type CopyReport = replication.CopyReport;

/** Seconds allowed for a replica to catch up during a promotion or demotion. */
const CATCH_UP_SECONDS = 10;
/** Milliseconds after a promotion during which a demotion waits for replicas that are still being seeded. */
const SEEDING_WINDOW_MS = 60_000;
/** Begins a new primary's branch of the history. It gets a GTID, but changes nothing, so no policy can refuse it. */
const FIRST_TRANSACTION = 'flush engine logs';

/** Makes this server the primary, once it has every commit that was confirmed to a client. */
export async function promote(context: Context, instance: Instance): Promise<void> {
  const { board, sql } = instance;
  const { flavor } = context;
  const { synchronous } = context.parameters;
  const self = context.nodeName ?? '';
  await instance.startIfDeferred();
  const diskError =
    deferralOf(context) ?? diskFullReason(...volumesOf(context)) ?? missingFilesReason(context);
  if (diskError !== undefined) {
    await board.setPromotionScore(undefined);
    throw new AgentError(`cannot promote this instance: ${diskError}`);
  }
  const before = await board.readRecord();
  const states = new Map<string, ReplicationState>();
  const { reports, chosen } = await chooseAndCatchUp(context, instance, before, states);
  const able = reports.flatMap(({ node, role, stalled }) =>
    role === 'replica' && node !== self && !stalled && logFilters(context).length === 0 ? [node] : [],
  );
  const followers = synchronousCandidates(able, reports, { mode: synchronous, count: 1 });
  const state = (chosen.node === self && states.get(self)) || (await readReplicationState(sql));
  const positions = [state.position, ...reports.map((each) => each.position)];
  const { serverId, since, isFirst } = flavor.planPromotion(state, before, positions);
  // No commit is lost if the previous primary was reachable with its data, since it was demoted or is this server.
  const isKnown = before ? states.has(before.primary) && !chosen.mayLose : isFirst;
  const givenUp =
    before && chosen.mayLose ? { keptIn: `${before.primary}:${context.parameters.datadir}` } : {};
  const loss = isKnown ? { lost: 0n } : givenUp;
  const first = firstReplicaNote(
    context,
    reports.filter(({ node }) => node !== self),
  );
  const record = replication.promotedRecord(before, {
    node: self,
    atMs: Date.now(),
    since,
    ...loss,
    ...first,
  });
  const acknowledgement = { count: 0, among: synchronous === 'off' ? [] : followers };
  // Clear the empty marker before writing the record. Otherwise, after a crash, the record would wait forever for this
  // node's data.
  const wasEmpty = isEmpty(context);
  markPopulated(context);
  if (!(await board.writeRecord(before, { ...record, acknowledgement }))) {
    if (wasEmpty) markEmpty(context);
    throw new AgentError(
      'another instance was promoted at the same time, or the replication record was changed',
    );
  }
  // A backup's global lock would hold up the first transaction.
  await closeClients(context, sql);
  await flavor.detach(context, sql, serverId, FIRST_TRANSACTION);
  // Close existing connections, which would keep writing under the server ID that they started with.
  await closeClients(context, sql);
  // Clients need a primary more than replicas do. The monitor reports a user that does not work.
  await ensureUser(context, sql).catch((error: Error) => context.log('warn', error.message));
  // An incomplete replica would not acknowledge the first commits, and a waiting GRANT blocks the whole server.
  const hasComplete = reports.some(({ node, incomplete }) => followers.includes(node) && !incomplete);
  const mode = modeOf(context, record);
  const waits = mode === 'strict' || (mode === 'on' && hasComplete);
  await reserveSessions(context);
  rememberWritable(context, true);
  await sql.query(`${flavor.statements.waitForReplicas(waits)}; set global read_only=off`);
  // Each replica repoints itself, because only it can record the proof that it needs before it may acknowledge.
  const flags = filterFlags(context, state, 'primary');
  await Promise.all([
    board.report({ role: 'primary', position: since, unit: 'transactions', atMs: Date.now(), ...flags }),
    board.setPromotionScore(SCORE.promoted),
  ]);
  await startScheduler(context, sql);
}

/** Fetches the missing commits from the most advanced replica. @throws AgentError if this one may not be promoted */
async function chooseAndCatchUp(
  context: Context,
  instance: Instance,
  record: replication.ReplicationRecord | undefined,
  states: Map<string, ReplicationState>,
): Promise<{ reports: CopyReport[]; chosen: Extract<replication.ChosenCopy, { kind: 'chosen' }> }> {
  const { board } = instance;
  const self = context.nodeName ?? '';
  const reports = await collectFinalPositions(context, instance, record, states);
  let chosen = choosePrimary(context, record, reports, record ? [] : await board.expectedNodes(reports));
  if (record && chosen.kind === 'refused' && chosen.why === 'diverged')
    chosen = choosePrimary(
      context,
      record,
      await withEmptyTransactions(context, instance, record, { reports, states }),
    );
  if (reports.some(({ node, applying }) => applying && node === self))
    return deferPromotion(board, 'this replica is still applying its relay log');
  if (chosen.kind === 'refused') {
    if (chosen.why === 'applying') return deferPromotion(board, refusalText(chosen, record));
    // An instance may have begun to start since this one was chosen. Failing would restart this server.
    const hasStarted = async () => !(await board.reports()).some(({ recovering }) => recovering);
    if (
      chosen.why === 'recovering' &&
      (await context.waitUntil(hasStarted, context.remainingMs - 2 * RESERVE_MS))
    )
      return chooseAndCatchUp(context, instance, record, states);
    await board.setPromotionScore(undefined);
    throw new AgentError(refusalText(chosen, record));
  }
  if (chosen.node !== self && !chosen.followers.includes(self) && !isEmpty(context)) {
    await board.setPromotionScore(undefined);
    throw new AgentError(`this replica cannot apply its relay log, or has diverged from ${chosen.node}`);
  }
  if (chosen.node !== self) await catchUp(context, instance, chosen.node, states);
  return { reports, chosen };
}

/** Stops all writes on this server and lets the replicas catch up. */
export async function demote(context: Context, instance: Instance): Promise<void> {
  const { board, sql } = instance;
  // A failure to read the reports must not keep the server writable.
  await waitForFirstProof(context, instance).catch(() => undefined);
  await context.flavor.seeding.stopServing?.(context);
  await closeReservedSessions(context);
  try {
    await stopWrites(context, sql, context.remainingMs - RESERVE_MS);
  } catch (error) {
    if (!(error instanceof MustKillError)) throw error;
    // Crash recovery rolls back partly logged transactions, leaving a position that replicas can reach.
    context.log('warn', `${error.message}; killing the server`);
    await context.waitUntil(() => hasSentAll(sql).catch(() => true), CATCH_UP_SECONDS * 1000);
    await killServer(context);
    await board.setPromotionScore(undefined);
    await board.withdraw();
    return;
  }
  rememberWritable(context, false);
  const state = await readReplicationState(sql);
  const { gtid, position } = state;
  // Only the primary named in the record waits for replicas. Writes on any other server are not replicated.
  const before = await board.readRecord();
  const isOwn = before !== undefined && before.primary === context.nodeName;
  const record = isOwn ? await recordCaughtUpReplicas(context, instance, before, state) : before;
  const serverId = replicaServerId(context.nodeName ?? '');
  // Semi-sync is disabled when the server follows or is promoted, because here that would take up to a second.
  await sql.query(`set global server_id=${serverId}`);
  const cutAt = record?.revision ?? 0;
  // A former primary has every commit, so it gets a completeness proof.
  const session = isOwn ? ({ session: recordProof(context, state), verified: true } as const) : {};
  await board.report({
    role: 'replica',
    ...session,
    position,
    shown: gtid,
    unit: 'transactions',
    atMs: Date.now(),
    cutAt,
  });
  await board.setPromotionScore(SCORE.replica);
}

/**
 * Waits for a completeness proof while the first replicas are being seeded. A replica records its proof only while the
 * primary is writable, and without a proof it cannot be promoted once this server has stopped.
 */
async function waitForFirstProof(context: Context, { board, sql }: Instance): Promise<void> {
  const record = await board.readRecord();
  if (record === undefined || record.primary !== context.nodeName || !isNewlyPromoted(record)) return;
  const others = async () => (await board.reports()).filter(({ node }) => node !== context.nodeName);
  if (!(await others()).some(isBeingSeeded) || !(await readReplicationState(sql)).isWritable) return;
  const hasProven = async () => {
    // The monitor, which otherwise serves the requests for a backup, does not run during a demotion.
    await context.flavor.seeding.serve?.(context);
    return (await others()).some(({ session }) => session !== undefined);
  };
  await context.waitUntil(hasProven, (context.remainingMs - RESERVE_MS) / 2);
}

function isNewlyPromoted({ promotions }: replication.ReplicationRecord): boolean {
  return Date.now() - (promotions.at(-1)?.atMs ?? 0) < SEEDING_WINDOW_MS;
}

function isBeingSeeded({ role }: CopyReport): boolean {
  return role === 'empty' || role === 'building';
}

/** Returns true if the server has sent its whole binary log to every connected replica. */
async function hasSentAll(sql: SqlClient): Promise<boolean> {
  const { sending } = await sql.query(`select count(*) as sending from information_schema.processlist
    where command like 'Binlog Dump%' and state not like '%has sent all binlog%'`);
  return sending === '0';
}

/**
 * Waits until a replica has all of this server's transactions, and returns the replicas that do. Shortly after a
 * promotion, replicas that are still being seeded get the rest of the timeout, because otherwise none could be
 * promoted.
 */
async function waitForReplicas(
  context: Context,
  { board, addresses }: Instance,
  own: ReplicationState,
  record: replication.ReplicationRecord,
): Promise<string[]> {
  const isNew = isNewlyPromoted(record);
  const hasAll = async (node: string): Promise<boolean> => {
    const address = await addresses.of(node);
    if (address === undefined) return false;
    const sql = new Sql(context, address);
    const isSame = async () =>
      replication.compareData((await readReplicationState(sql)).position, own.position) === 'same';
    return (await isSame()) || ((await waitForGtid(sql, own.gtid, CATCH_UP_SECONDS)) && isSame());
  };
  let others: CopyReport[] = [];
  let complete: string[] = [];
  await context.waitUntil(async () => {
    others = (await board.reports()).filter(({ node }) => node !== context.nodeName);
    const replicas = others.flatMap(({ node, role }) => (role === 'replica' ? [node] : []));
    const results = await Promise.all(replicas.map((node) => hasAll(node).catch(() => false)));
    complete = replicas.filter((_, at) => results[at]);
    const isComing = isNew && others.some(isBeingSeeded);
    return complete.length > 0 || !isComing;
  }, context.remainingMs - RESERVE_MS);
  if (complete.length === 0 && others.length > 0)
    context.log(
      'warn',
      'no replica has all transactions: this instance must be available before another can be promoted',
    );
  return complete;
}

/**
 * Lets the replicas catch up and lists those that did in the replication record, so that any of them can be promoted
 * even if this node and the other replicas stop. Also records the final GTID position, which no old copy of this
 * server's data has. Returns the current record.
 */
async function recordCaughtUpReplicas(
  context: Context,
  instance: Instance,
  record: replication.ReplicationRecord,
  own: ReplicationState,
): Promise<replication.ReplicationRecord | undefined> {
  const caughtUp = await waitForReplicas(context, instance, own, record);
  const { count, among } = record.acknowledgement;
  const isKnown = context.parameters.synchronous === 'off' || (count > 0 && count === among.length);
  const isListed = !isKnown && caughtUp.length > 0 && logFilters(context).length === 0;
  const acknowledgement = isListed ? { count: caughtUp.length, among: caughtUp } : record.acknowledgement;
  const named = { ...record, revision: record.revision + 1, acknowledgement, shutdown: own.gtid };
  // Writes have stopped, so the demotion has succeeded even if the cluster has no quorum to record this.
  const isWritten = await instance.board.writeRecord(record, named).catch((error: Error) => {
    context.log('warn', error.message);
    return false;
  });
  return isWritten ? named : instance.board.readRecord();
}

/** Replicates the missing transactions from a replica that is further ahead. */
async function catchUp(
  context: Context,
  { sql, addresses }: Instance,
  node: string,
  states: ReadonlyMap<string, ReplicationState>,
): Promise<void> {
  // Refuse if this server is empty: it would wrongly appear to have caught up with data that has no GTIDs.
  if (isEmpty(context)) throw new AgentError(`this instance has no data yet; the data is on ${node}`);
  const address = await addresses.of(node);
  const state = states.get(node);
  if (address && state) {
    const before = await readReplicationState(sql);
    const wasComplete = hasProof(context, before) && before.unapplied === 0n;
    await context.flavor.replicateFrom(context, sql, { address, acknowledges: false });
    if (wasComplete) recordProof(context, await readReplicationState(sql));
    if (await waitForGtid(sql, state.gtid, CATCH_UP_SECONDS)) return;
  }
  throw new AgentError(`this instance is missing commits and cannot fetch them from ${node}`);
}
