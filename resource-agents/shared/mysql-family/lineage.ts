import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { ANOTHER_DATABASE } from '../database/known-damage.ts';
import { hasProof, recordProof } from './completeness.ts';
import { type Context, readRunFile, type ServerPair, type SqlClient, writeRunFile } from './flavor.ts';
import { readLocalTransactions } from './local-transactions.ts';
import { readReplicationState } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { Sql } from './sql.ts';

type ReplicationRecord = replication.ReplicationRecord;

const THREAD_MS = 2000;

/**
 * Returns true if the data is that with which the last primary was demoted. Before the first promotion, the last
 * primary is the server that wrote the data.
 * @param last the server's previous report, which does not survive a restart
 */
export function isVerified(
  state: ReplicationState,
  record: ReplicationRecord | undefined,
  last: replication.CopyReport | undefined,
): boolean {
  if (!record) return state.isOriginal;
  const isUnchanged = last?.verified && last.cutAt === record.revision && last.shown === state.gtid;
  return isUnchanged || record.shutdown === state.gtid;
}

/** Returns true if a promotion has accepted the loss of commits that only this node may have. */
export function wasGivenUp(node: string, record: ReplicationRecord | undefined): boolean {
  return (
    record?.promotions.some(({ lost, keptIn }) => lost === undefined && keptIn?.startsWith(`${node}:`)) ??
    false
  );
}

/** Reads the record, after correcting its position or taking over that of a deleted resource with this data. */
export async function readRecordFor(
  { flavor }: Context,
  board: ReplicationBoard,
  position: replication.DataPosition,
  { mayAdopt }: { readonly mayAdopt: boolean },
): Promise<ReplicationRecord | undefined> {
  const record = (await board.readRecord()) ?? (mayAdopt ? await board.adoptRecord(position) : undefined);
  const since = record?.since && flavor.correctSince?.(record.since, position);
  if (!since) return record;
  await board.writeRecord(record, { ...record, revision: record.revision + 1, since });
  return board.readRecord();
}

/** Returns true if data shares no history with the primary's. MariaDB's streams have the same names in all databases. */
export function isAnotherDatabase(own: ReplicationState, primary: replication.DataPosition = {}): boolean {
  return own.isOriginal || !replication.sharesHistory(own.position, primary);
}

/** Returns true if a replica ends with transactions of its own, which `undoEmptyTransactions` may take back. */
export function mayUndo({ flavor }: Context, state: ReplicationState): boolean {
  return flavor.undoEmpty !== undefined && flavor.mayBeErrant(state, '', undefined);
}

/** Takes back statements such as FLUSH PRIVILEGES, which would keep the rest of the relay log from being applied. */
export async function undoEmptyTransactions(
  context: Context,
  sql: SqlClient,
  state: ReplicationState,
): Promise<ReplicationState> {
  if (!mayUndo(context, state) || state.upstream?.isHeld) return state;
  const wasComplete = hasProof(context, state);
  const empty = (await readLocalTransactions(context)).flatMap(({ gtid, isEmpty }) => (isEmpty ? gtid : []));
  if (!(await context.flavor.undoEmpty?.(context, state, empty))) return state;
  await sql.query(context.flavor.statements.startApplying);
  // The proof must name the new thread, which is listed only a moment later.
  await context.waitUntil(async () => (await readReplicationState(sql)).threads.sql !== undefined, THREAD_MS);
  const now = await readReplicationState(sql);
  if (wasComplete && now.threads.io === state.threads.io) recordProof(context, now);
  return now;
}

/** A replica beside the running primary, with the GTIDs that it is known to have written as a replica. */
export type Comparison = ServerPair & { readonly local?: readonly string[] };

/**
 * Compares a replica with the primary, after reconciling errant transactions that have changed no data, such as FLUSH
 * PRIVILEGES. Returns undefined if the primary does not respond.
 */
export async function compareWithPrimary(
  context: Context,
  own: ReplicationState,
  source: string,
): Promise<Comparison | undefined> {
  const primary = await readReplicationState(new Sql(context, source)).catch(() => undefined);
  const pair = primary && { own, primary, source };
  if (
    !pair ||
    isAnotherDatabase(own, pair.primary.position) ||
    context.flavor.countErrant(own, pair.primary) === 0n
  )
    return pair;
  // A replica that cannot be rebuilt must not read its binary logs in every monitor.
  const [examined, ...known] = (readRunFile(context, '.errant') ?? '').split('\n');
  if (examined === own.gtid) return { ...pair, local: known };
  let local: string[] = [];
  try {
    const transactions = await readLocalTransactions(context);
    local = transactions.map(({ gtid }) => gtid);
    const empty = transactions.flatMap(({ gtid, isEmpty }) => (isEmpty ? gtid : []));
    const reconciled = await context.flavor.reconcileEmpty(context, pair, empty);
    if (reconciled) return reconciled;
  } catch (error) {
    context.log('warn', `cannot reconcile the errant transactions: ${(error as Error).message}`);
  }
  writeRunFile(context, '.errant', [own.gtid, ...local].join('\n'));
  return { ...pair, local };
}

/**
 * Returns why this server's data must not be mixed with that of the primary, if there is a reason.
 * @param comparison lacks the primary's state if its report rules out errant transactions
 */
export function refusalToFollow(
  { flavor, nodeName = '' }: Context,
  comparison: (Pick<Comparison, 'own'> & Partial<Comparison>) | undefined,
  record: ReplicationRecord | undefined,
): { trouble: string; hasLostCommits?: true } | undefined {
  if (!comparison) return { trouble: 'its transactions cannot be compared with those of the primary' };
  const { own: state, primary: live, local } = comparison;
  const lost = flavor.lostCommits(nodeName, state, record, live, local);
  if (lost > 0n) {
    const trouble =
      `it has ${lost} transactions that the primary lacks, although the promotion was recorded as lossless: ` +
      `save them, then run "holdfast db reinit ${nodeName}"`;
    return { trouble, hasLostCommits: true };
  }
  if (live && isAnotherDatabase(state, live.position)) return { trouble: ANOTHER_DATABASE };
  const errant = live ? flavor.countErrant(state, live) : 0n;
  return errant > 0n ? { trouble: `it has ${errant} transactions that the primary lacks` } : undefined;
}
