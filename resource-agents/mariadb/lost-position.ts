import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import { hasProof, recordProof } from './completeness.ts';
import { type CopyState, follow, hasUnapplied, isAtDamagedEvent, readCopy } from './copy-state.ts';
import type { Context } from './parameters.ts';
import { Sql } from './sql.ts';

/** Begins the trouble that such a replica reports. The other replicas recognize it by this text. */
export const LOST_POSITION = 'it cannot continue from the binary log of the primary';
/** A replica reports nothing between its stop and the beginning of its rebuild. Milliseconds. */
const RESTART_MS = 60_000;

/** A replica that has lost its position in the binary log of the primary. */
export interface LostReplica {
  readonly state: CopyState;
  /** Address of the primary. */
  readonly source: string;
  readonly term: number | undefined;
  readonly reports: readonly replication.CopyReport[];
}

/**
 * Returns true if the replica is to be rebuilt now. That is never at the first call, because the others need time to
 * report the same error. At a damaged event, replication is first restarted at the applied position, which passes the
 * incomplete end of a crashed server's log. Nothing is discarded unless the primary answers and takes writes: only
 * then is it known to have every acknowledged commit.
 */
export async function retryOrGiveUp(context: Context, sql: Sql, replica: LostReplica): Promise<boolean> {
  const { state, source, term, reports } = replica;
  if (state.upstream?.isApplying && hasUnapplied(state)) return false;
  const primary = new Sql(context, source);
  if (!(await readCopy(primary).catch(() => undefined))?.isWritable) return false;
  // A restart could also pass an incident event, and with it changes that the log lacks.
  const mayRetry = state.upstream !== undefined && isAtDamagedEvent(state.upstream);
  const attempt = `${term} ${mayRetry ? state.gtid : ''}`;
  const path = attemptFile(context);
  if (!existsSync(path) || readFileSync(path, 'utf8') !== attempt) {
    if (mayRetry) {
      const wasComplete = hasProof(context, state) && !hasUnapplied(state);
      await follow(context, sql, { address: source, acknowledges: false });
      if (wasComplete) recordProof(context, await readCopy(sql));
    }
    writeFileSync(path, attempt);
    return false;
  }
  if (!isNext(context, reports)) return false;
  // The server reads a log file from its beginning to find a position, so the new replica must begin in a new file.
  await primary.ask('flush binary logs');
  rmSync(path);
  return true;
}

/** Replicas are rebuilt one at a time, in the order of their names, so that one keeps its data meanwhile. */
function isNext(context: Context, reports: readonly replication.CopyReport[]): boolean {
  const self = context.nodeName ?? '';
  const path = attemptFile(context);
  const goesFirst = ({ node, role, trouble }: replication.CopyReport) =>
    role === 'building' || (node < self && trouble?.startsWith(LOST_POSITION));
  if (reports.some((each) => each.node !== self && goesFirst(each))) {
    utimesSync(path, new Date(), new Date());
    return false;
  }
  const isAnyMissing = reports.length < Number(context.meta('clone_max') ?? 0);
  return !isAnyMissing || Date.now() - statSync(path).mtimeMs > RESTART_MS;
}

/** Holds the term and the position of the last retry. Its time is when this replica last had a reason to wait. */
function attemptFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.retried`);
}
