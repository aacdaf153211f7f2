import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { binlogStateAt, includes, primaryIdsIn, withActualDomain } from './gtid.ts';
import type { ReplicationState } from './replication-state.ts';
import { replicaServerId } from './server.ts';
import { quoted, type Sql } from './sql.ts';

type DataPosition = replication.DataPosition;
type ReplicationRecord = replication.ReplicationRecord;

/**
 * Returns true if the server wrote its data itself, outside the cluster. Its GTIDs, if it has any, then do not show
 * that it is a copy of another server.
 */
export function isOriginal({ position, gtid, applied }: ReplicationState): boolean {
  return primaryIdsIn(position).length === 0 && (gtid === '' || !includes(applied, gtid));
}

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
  if (!record) return isOriginal(state);
  const isUnchanged = last?.verified && last.cutAt === record.revision && last.shown === state.gtid;
  return isUnchanged || record.shutdown === state.gtid;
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

/** Reads the record, after correcting its domain or taking over that of a deleted resource with this data. */
export async function readRecordFor(
  board: ReplicationBoard,
  position: DataPosition,
  { mayAdopt }: { readonly mayAdopt: boolean },
): Promise<ReplicationRecord | undefined> {
  const record = (await board.readRecord()) ?? (mayAdopt ? await board.adoptRecord(position) : undefined);
  const since = record?.since && withActualDomain(record.since, position);
  if (!since) return record;
  await board.writeRecord(record, { ...record, revision: record.revision + 1, since });
  return board.readRecord();
}

/**
 * Prepares data from outside the cluster. A restored backup, or a replica that did not log what it replicated, gets a
 * new binary log. Its own has a gap, and shows another history than the server's position.
 */
export async function prepareAdoptedData(sql: Sql, state: ReplicationState): Promise<void> {
  const { position, binlogState, gtid } = state;
  // The server cannot replicate while it remembers a relay log with another name than the agent's.
  if (primaryIdsIn(position).length === 0) await sql.query('reset slave');
  const isLogNeeded = binlogState !== '' && (primaryIdsIn(position).length > 0 || isOriginal(state));
  if (isLogNeeded || includes(binlogState, gtid)) return;
  await sql.query(`reset master; set global gtid_binlog_state=${quoted(binlogStateAt(binlogState, gtid))}`);
}
