import { replication } from '@holdfast/agent-sdk';
import type { Context, ServerPair, SqlClient } from '../../shared/mysql-family/flavor.ts';
import { FIRST_REPLICA_ID, replicaServerId } from '../../shared/mysql-family/server.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { keepBinaryLogs } from './binary-logs.ts';
import { binlogStateAt, countBehind, includes, primaryIdsIn } from './gtid.ts';
import { type MariadbState, readState } from './read-state.ts';

type DataPosition = replication.DataPosition;
type ReplicationRecord = replication.ReplicationRecord;

/**
 * Returns true if a domain ends with a write on a replica that the primary has not reported. The server notices such a
 * write only when the primary uses the same sequence number, and then merely stops applying.
 */
export function mayBeErrant(position: DataPosition, reported: DataPosition = {}): boolean {
  const local = Object.entries(position).filter(
    ([, { branches }]) => Number(branches.at(-1)?.name) >= FIRST_REPLICA_ID,
  );
  return replication.dataBeyond(Object.fromEntries(local), reported) > 0n;
}

/** Returns the states after `undoEmpty`, or undefined if that is not possible. */
export async function reconcileEmpty(
  context: Context,
  pair: ServerPair<MariadbState>,
  gtids: readonly string[],
): Promise<ServerPair<MariadbState> | undefined> {
  return (await undoEmpty(context, pair.own, gtids))
    ? { ...pair, own: await readState(new Sql(context)) }
    : undefined;
}

/**
 * Takes back the sequence numbers of errant transactions, which the primary needs for its own. Only a new binary log
 * can do that. An interruption leaves that log empty, which `prepareAdoptedData` repairs.
 */
export async function undoEmpty(
  context: Context,
  { applied, gtid, binlogState }: MariadbState,
  gtids: readonly string[],
): Promise<boolean> {
  const errant = gtids.filter((each) => !includes(applied, each));
  if (errant.length === 0 || BigInt(errant.length) !== countBehind(applied, gtid)) return false;
  context.log(
    'warn',
    `resetting the binary log: the errant transactions ${errant.join(', ')} have changed no data`,
  );
  const sql = new Sql(context);
  await sql.query('stop slave sql_thread');
  await keepBinaryLogs(context, sql);
  // After a further write, the log stays, and the last statement fails.
  await sql.query(`
    execute immediate if(@@global.gtid_binlog_state = ${quoted(binlogState)}, 'reset master', 'do 0');
    set global gtid_binlog_state=${quoted(binlogStateAt(binlogState, applied))}`);
  return true;
}

/**
 * Returns how many of a node's transactions were left behind by a promotion that is recorded as lossless. Those of the
 * primary that it replaced do not count, because that one may never have acknowledged them.
 */
export function lostCommits(
  node: string,
  position: DataPosition,
  record: ReplicationRecord | undefined,
): bigint {
  const since = record?.since;
  if (!since || !replication.sharesHistory(position, since)) return 0n;
  // Server IDs are consecutive, so they show in which term the newest transaction was written; 0 is before the first.
  const age = Math.max(0, ...primaryIdsIn(since)) - Math.max(0, ...primaryIdsIn(position));
  const term = Math.max(0, record.term - age);
  const [own, next] = [term, term + 1].map((number) =>
    record.promotions.find((each) => each.term === number),
  );
  if (next?.lost !== 0n || own?.node === node) return 0n;
  // Writes on a replica are not those of a former primary.
  const replicated = Object.entries(position).map(([domain, stream]) => {
    const last = stream.branches.at(-1);
    const isLocal = last?.name === String(replicaServerId(node));
    return [domain, isLocal ? { at: last.from, branches: stream.branches.slice(0, -1) } : stream] as const;
  });
  return replication.dataBeyond(Object.fromEntries(replicated), since);
}

/**
 * Prepares data from outside the cluster. A restored backup, or a replica that did not log what it replicated, gets a
 * new binary log. Its own has a gap, and shows another history than the server's position.
 */
export async function prepareAdoptedData(
  context: Context,
  sql: SqlClient,
  state: MariadbState,
): Promise<void> {
  const { position, binlogState, gtid } = state;
  // The server cannot replicate while it remembers a relay log with another name than the agent's.
  if (primaryIdsIn(position).length === 0) await sql.query('reset slave');
  const isLogNeeded = binlogState !== '' && (primaryIdsIn(position).length > 0 || state.isOriginal);
  if (isLogNeeded || includes(binlogState, gtid)) return;
  await keepBinaryLogs(context, sql);
  await sql.query(`reset master; set global gtid_binlog_state=${quoted(binlogStateAt(binlogState, gtid))}`);
}
