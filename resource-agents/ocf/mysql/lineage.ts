import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import type { Context, ServerPair } from '../../shared/mysql-family/flavor.ts';
import { startServer, stopServer } from '../../shared/mysql-family/server.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { countMissing, positionOf, unionOf, writerOf } from './gtid-set.ts';
import type { MysqlState } from './read-state.ts';

/*
 * MySQL replicates without an error even if the replica has transactions that its source lacks, so the agent compares
 * the GTID sets. The transactions that the primary writes itself are left out: a replica can apply one before the
 * primary has committed it, and the server does refuse a replica that is ahead of its binary log.
 */

type DataPosition = replication.DataPosition;
type ReplicationRecord = replication.ReplicationRecord;

/** Milliseconds to wait for the commit of an empty transaction. */
const COMMIT_MS = 3000;

/** Returns how many of a server's transactions the primary lacks. */
export function countErrant(own: MysqlState, primary: MysqlState): bigint {
  return countMissing(own.gtid, [primary.gtid], [primary.uuid]);
}

/** Commits an empty transaction on the primary for each errant one, so that all servers have the same GTIDs again. */
export async function reconcileEmpty(
  context: Context,
  pair: ServerPair<MysqlState>,
  gtids: readonly string[],
): Promise<ServerPair<MysqlState> | undefined> {
  const missing = gtids.filter((each) => countMissing(each, [pair.primary.gtid]) > 0n);
  const primary = { ...pair.primary, gtid: [pair.primary.gtid, ...missing].join(',') };
  if (countErrant(pair.own, primary) > 0n) return undefined;
  const statements = missing.map((each) => `set gtid_next=${quoted(each)}; begin; commit`);
  context.log('info', `the errant transactions ${missing.join(', ')} have changed no data`);
  // The commit may be waiting for this very replica, which must therefore go on. The next monitor tries again.
  if (primary.isWritable)
    await new Sql(context, pair.source)
      .query(statements.join('; '), COMMIT_MS)
      .catch((error: Error) => context.log('warn', error.message));
  return { ...pair, primary };
}

/** Returns the position that a server would have after `reconcileEmpty`. */
export function positionWithEmpty({ gtid, uuid }: MysqlState, gtids: readonly string[]): DataPosition {
  return positionOf(unionOf([gtid, ...gtids]), uuid);
}

/** Returns true if a replica has more than the primary has reported, apart from what the primary is writing. */
export function mayBeErrant(own: MysqlState, source: string, reported: DataPosition = {}): boolean {
  const writer = own.upstream?.address === source && own.upstream.isConnected ? own.sourceUuid : undefined;
  const others = Object.entries(own.position).filter(([stream]) => writerOf(stream) !== writer);
  return replication.dataBeyond(Object.fromEntries(others), reported) > 0n;
}

/** Returns how many of a node's transactions were left behind by a promotion that is recorded as lossless. */
export function lostCommits(
  node: string,
  own: MysqlState,
  record: ReplicationRecord | undefined,
  primary: MysqlState | undefined,
  local: readonly string[] = [],
): bigint {
  const since = record?.since;
  if (!primary || !since || record.promotions.at(-1)?.lost !== 0n) return 0n;
  if (!replication.sharesHistory(own.position, since)) return 0n;
  // What a server wrote itself is a write on a replica, or may never have been acknowledged, unless the server was the
  // primary before the cluster took over.
  const wasAdopted = own.uuid in since && !record.promotions.some((each) => each.node === node);
  return countMissing(
    own.gtid,
    [primary.gtid, ...local],
    wasAdopted ? [primary.uuid] : [primary.uuid, own.uuid],
  );
}

/**
 * Returns the position to record for a new primary. Its first transaction is recorded in advance only if it begins a
 * stream, because otherwise a failure before that transaction would make the data look outdated.
 */
export function positionAtPromotion({ position, uuid }: MysqlState): DataPosition {
  if (position[uuid]?.at) return position;
  return { ...position, [uuid]: { at: 1n, branches: [{ name: '1', from: 0n }] } };
}

/**
 * Returns true if the next transaction that the server writes might get a GTID that another one has had. The server
 * uses the lowest number that it does not know, so it would fill a gap, or repeat what an old copy of its data lacks.
 */
export function mayReuseGtids(
  node: string,
  { position, uuid, gtid }: MysqlState,
  record: ReplicationRecord | undefined,
  reports: readonly replication.CopyReport[],
): boolean {
  const { at = 0n, branches = [] } = position[uuid] ?? {};
  if (branches.some(({ name }) => name !== '1')) return true;
  if (at > 0n && record?.primary === node && record.shutdown !== gtid) return true;
  const recorded = record?.since?.[uuid]?.at ?? 0n;
  return (recorded > at && recorded > 1n) || reports.some((each) => (each.position?.[uuid]?.at ?? 0n) > at);
}

/** Restarts the server with a new UUID if it might reuse GTIDs. Returns false if it is still starting. */
export async function ensureUniqueGtids(
  context: Context,
  { board }: { board: ReplicationBoard },
  state: MysqlState,
): Promise<boolean> {
  const [record, reports] = await Promise.all([board.readRecord(), board.reports()]);
  if (!mayReuseGtids(context.nodeName ?? '', state, record, reports)) return true;
  context.log('info', 'restarting the server with a new server_uuid, so that no GTID is used twice');
  await stopServer(context);
  rmSync(join(context.parameters.datadir, 'auto.cnf'), { force: true });
  return startServer(context);
}
