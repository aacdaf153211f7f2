import { existsSync, renameSync, rmSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import type { ReplicationBoard } from '@holdfast/agent-sdk';
import { dataEntries, setAside } from '../database/set-aside.ts';
import { makeEmptyDatabase } from './data-directory.ts';
import { type Context, runFile } from './flavor.ts';
import { compareWithPrimary } from './lineage.ts';
import { findRebuildProblem } from './rehearsal.ts';
import { readReplicationState } from './replication-state.ts';
import { optionValue, readVerbatimOptions, refuseForeignServer, startServer, stopServer } from './server.ts';
import { Sql } from './sql.ts';

/** Returns the path of the file with which a monitor asks the next start to rebuild the replica. */
export function rebuildMarker(context: Context): string {
  return runFile(context, '.renew');
}

/** Returns true if this node's data could be replaced now. The reports name what is in the way. */
export async function canRebuild(
  context: Context,
  board: ReplicationBoard,
  source: string,
): Promise<boolean> {
  const problem = await findRebuildProblem(context, source, await board.reports());
  if (problem !== undefined) context.log('warn', `keeping the data, because ${problem}`);
  return problem === undefined;
}

/** Returns whether this server's data must, and can, be replaced before it replicates from the primary. */
export async function needsRebuild(
  context: Context,
  board: ReplicationBoard,
  source: string,
): Promise<'yes' | 'no' | 'undecided'> {
  const comparison = await compareWithPrimary(context, await readReplicationState(new Sql(context)), source);
  // If the primary is unreachable, do not rebuild. Replication will reveal any divergence later.
  if (!comparison) return 'undecided';
  const { own, primary, local } = comparison;
  const isForeign = own.isOriginal || context.flavor.countErrant(own, primary) > 0n;
  if (!isForeign && !existsSync(rebuildMarker(context))) return 'no';
  // Lost commits suggest that the primary has the wrong data, so the operator decides.
  const [record, reports] = await Promise.all([board.readRecord(), board.reports()]);
  const hasLost = context.flavor.lostCommits(context.nodeName ?? '', own, record, primary, local) > 0n;
  if (hasLost || reports.some(({ hasLostCommits }) => hasLostCommits)) return 'undecided';
  return (await canRebuild(context, board, source)) ? 'yes' : 'undecided';
}

/** Moves the data aside without reading it, since it may be too damaged for the server to start. */
export async function discardData(context: Context, board: ReplicationBoard): Promise<void> {
  const { datadir } = context.parameters;
  if (dataEntries(datadir).length === 0) return;
  refuseForeignServer(context);
  const text = `rebuilding the replica; the old data was moved to ${setAside(datadir)}`;
  await board.noteInHistory(text).catch(logFailure(context));
}

/** Moves the data aside and restarts the server with an empty database. */
export async function resetData(context: Context, board: ReplicationBoard, source: string): Promise<void> {
  const own = await readReplicationState(new Sql(context));
  const other = await readReplicationState(new Sql(context, source));
  const lost = context.flavor.countErrant(own, other);
  await stopServer(context);
  const asidePath = setAside(context.parameters.datadir);
  const text = `moved the old data to ${asidePath}; transactions missing on the primary: ${lost}`;
  await board.noteInHistory(text).catch(logFailure(context));
  await makeEmptyDatabase(context);
  await startServer(context);
  rmSync(rebuildMarker(context), { force: true });
  await recordLoss(context, board, lost, `${context.nodeName}:${asidePath}`);
}

/**
 * Binary logs outside the data directory outlive it, and would lend their GTIDs to a database that lacks the data.
 * A server finds them through their index, and MariaDB also keeps their last GTIDs in a file.
 */
export async function setAsideBinaryLogs(context: Context): Promise<void> {
  const options = await readVerbatimOptions(context);
  const log = optionValue(context, options, 'log_bin');
  const files = { index: optionValue(context, options, 'log_bin_index') || log, state: log };
  for (const [extension, configured] of Object.entries(files)) {
    if (!configured) continue;
    const { dir, name } = parse(resolve(context.parameters.datadir, configured));
    const path = join(dir, `${name}.${extension}`);
    if (existsSync(path)) renameSync(path, `${path}.aside-${Date.now()}`);
  }
}

/** Records how many transactions were lost in the failover that replaced this node as primary. */
export async function recordLoss(
  context: Context,
  board: ReplicationBoard,
  lost: bigint,
  keptIn?: string,
): Promise<void> {
  const record = await board.readRecord();
  const [before, last] = record?.promotions.slice(-2) ?? [];
  if (!record || !last || before?.node !== context.nodeName || last.lost !== undefined) return;
  const { keptIn: _, ...promotion } = last;
  const note = { ...promotion, lost, ...(keptIn === undefined ? {} : { keptIn }) };
  const promotions = [...record.promotions.slice(0, -1), note];
  await board
    .writeRecord(record, { ...record, revision: record.revision + 1, promotions })
    .catch(logFailure(context));
}

/** These notes are informational, so an unavailable cluster must not fail the start. */
function logFailure(context: Context): (error: Error) => void {
  return ({ message }) => context.log('warn', message);
}
