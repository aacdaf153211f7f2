import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { ROTATE_LOG } from './commit-deadlock.ts';
import { hasProof, recordProof } from './completeness.ts';
import type { SqlClient } from './flavor.ts';
import { type Context, runFile } from './flavor.ts';
import { canRebuild } from './rebuild.ts';
import { isAtDamagedEvent, readReplicationState } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { Sql } from './sql.ts';

/** Prefix of the error that a replica reports on losing its position. Other replicas match on this text. */
export const LOST_POSITION = 'it cannot continue from the binary log of the primary';
/** Milliseconds to wait for a missing report, since a replica has none between its stop and its rebuild. */
const RESTART_MS = 60_000;

/** A replica that has lost its position in the binary log of the primary. */
export interface LostReplica {
  readonly state: ReplicationState;
  /** Address of the primary. */
  readonly source: string;
  readonly term: number | undefined;
  readonly reports: readonly replication.CopyReport[];
}

/**
 * Returns true if the replica must be rebuilt now. The first call always returns false, so that other replicas have
 * time to report the same error. At a damaged event, replication is first restarted at the applied position, which
 * skips the truncated end of a crashed server's log. No data is discarded unless the primary is reachable and writable,
 * which shows that it has every acknowledged commit.
 */
export async function retryOrGiveUp(
  context: Context,
  sql: SqlClient,
  replica: LostReplica,
): Promise<boolean> {
  const { state, source, term, reports } = replica;
  if (state.upstream?.isApplying && state.unapplied > 0n) return false;
  const primary = new Sql(context, source);
  if (!(await readReplicationState(primary).catch(() => undefined))?.isWritable) return false;
  // Do not retry at an incident event: a restart could skip it, and with it the unlogged changes.
  const mayRetry = state.upstream !== undefined && isAtDamagedEvent(state.upstream);
  const attempt = `${term} ${mayRetry ? state.gtid : ''}`;
  const path = attemptFile(context);
  if (!existsSync(path) || readFileSync(path, 'utf8') !== attempt) {
    if (mayRetry) {
      const wasComplete = hasProof(context, state) && state.unapplied === 0n;
      await context.flavor.replicateFrom(context, sql, { address: source, acknowledges: false });
      if (wasComplete) recordProof(context, await readReplicationState(sql));
    }
    writeFileSync(path, attempt);
    return false;
  }
  if (
    !isNext(context, reports) ||
    !(await canRebuild(context, new ReplicationBoard(context), source, 'log-removed'))
  )
    return false;
  // Rotate the binary log, so that the rebuilt replica starts in a short file: the server scans a file from its start.
  await primary.query(ROTATE_LOG);
  rmSync(path);
  return true;
}

/** Whether this replica may be rebuilt now. Replicas go one at a time, in name order, so that one keeps its data. */
function isNext(context: Context, reports: readonly replication.CopyReport[]): boolean {
  const self = context.nodeName ?? '';
  const path = attemptFile(context);
  const { toRebuild } = replication.rehearse(reports);
  const goesFirst = ({ node, role, trouble, recovering, hasLostCommits }: replication.CopyReport) =>
    role === 'building' ||
    recovering ||
    hasLostCommits ||
    (node < self && trouble?.startsWith(LOST_POSITION) && toRebuild(node).length === 0);
  if (reports.some((each) => each.node !== self && goesFirst(each))) {
    utimesSync(path, new Date(), new Date());
    return false;
  }
  const isAnyMissing = reports.length < Number(context.meta('clone_max') ?? 0);
  return !isAnyMissing || Date.now() - statSync(path).mtimeMs > RESTART_MS;
}

/** Returns the file with the last retry's term and position. Its mtime is when this replica last waited its turn. */
function attemptFile(context: Context): string {
  return runFile(context, '.retried');
}
