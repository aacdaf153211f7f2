import type { ReplicationBoard, replication } from '@holdfast/agent-sdk';
import type { Context } from './flavor.ts';
import { readReplicationState } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { Sql } from './sql.ts';

type ReplicationRecord = replication.ReplicationRecord;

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

/** Returns why this server's data must not be mixed with that of the primary, if there is a reason. */
export async function refusalToFollow(
  context: Context,
  state: ReplicationState,
  target: {
    readonly source: string;
    readonly primary: replication.CopyReport | undefined;
    readonly record: ReplicationRecord | undefined;
  },
): Promise<{ trouble: string; hasLostCommits?: true } | undefined> {
  const { flavor, nodeName = '' } = context;
  const { source, primary, record } = target;
  let live: ReplicationState | undefined;
  if (flavor.mayBeErrant(state, source, primary?.position)) {
    live = await readReplicationState(new Sql(context, source)).catch(() => undefined);
    if (!live) return { trouble: 'its transactions cannot be compared with those of the primary' };
  }
  const lost = flavor.lostCommits(nodeName, state, record, live);
  if (lost > 0n) {
    const trouble =
      `it has ${lost} transactions that the primary lacks, although the promotion was recorded as lossless: ` +
      `save them, then run "holdfast db reinit ${nodeName}"`;
    return { trouble, hasLostCommits: true };
  }
  if (state.isOriginal) return { trouble: 'its data is not a copy of the primary' };
  const errant = live ? flavor.countErrant(state, live) : 0n;
  return errant > 0n ? { trouble: `it has ${errant} transactions that the primary lacks` } : undefined;
}
