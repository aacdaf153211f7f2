import { existsSync, renameSync, rmSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import type { ReplicationBoard } from '@holdfast/agent-sdk';
import { type Damage, destructionProblem } from '../database/known-damage.ts';
import { dataEntries, setAside } from '../database/set-aside.ts';
import { makeEmptyDatabase } from './data-directory.ts';
import { type Context, runFile } from './flavor.ts';
import { compareWithPrimary, isAnotherDatabase } from './lineage.ts';
import { releaseLogs } from './log-owner.ts';
import { binaryLogIndex } from './missing-files.ts';
import { optionValue } from './pending-restart.ts';
import { findRebuildProblem } from './rehearsal.ts';
import { readReplicationState } from './replication-state.ts';
import { readVerbatimOptions, refuseForeignServer, startServer, stopServer } from './server.ts';
import { Sql } from './sql.ts';

/** Returns the path of the file with which a monitor asks the next start to rebuild the replica. */
export function rebuildMarker(context: Context): string {
  return runFile(context, '.renew');
}

/** Returns true if this node's data may be replaced now. After a refusal, the caller must report its role again. */
export async function canRebuild(
  context: Context,
  board: ReplicationBoard,
  source: string,
  damage: Damage,
): Promise<boolean> {
  const problem =
    (await findRebuildProblem(context, source, await board.reports())) ??
    (await destructionProblem(board, { node: context.nodeName ?? '', damage, step: 'rebuild' }));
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
  if (isAnotherDatabase(own, primary.position)) return 'undecided';
  const hasDiverged = context.flavor.countErrant(own, primary) > 0n;
  if (!hasDiverged && !existsSync(rebuildMarker(context))) return 'no';
  // Lost commits suggest that the primary has the wrong data, so the operator decides.
  if (context.flavor.lostCommits(context.nodeName ?? '', own, await board.readRecord(), primary, local) > 0n)
    return 'undecided';
  return (await canRebuild(context, board, source, hasDiverged ? 'diverged' : 'log-removed'))
    ? 'yes'
    : 'undecided';
}

/** Moves the data aside without reading it, since it may be too damaged for the server to start. */
export async function discardData(context: Context, board: ReplicationBoard): Promise<void> {
  const { datadir } = context.parameters;
  refuseForeignServer(context);
  const path = dataEntries(datadir).length > 0 && setAside(datadir);
  await setAsideBinaryLogs(context);
  const text = `rebuilding the replica; the old data was moved to ${path}`;
  if (path) await board.noteInHistory(text).catch(logFailure(context));
}

/** Moves the data aside and restarts the server with an empty database. */
export async function resetData(context: Context, board: ReplicationBoard, source: string): Promise<void> {
  const own = await readReplicationState(new Sql(context));
  const other = await readReplicationState(new Sql(context, source));
  const lost = context.flavor.countErrant(own, other);
  await stopServer(context);
  const asidePath = setAside(context.parameters.datadir);
  await setAsideBinaryLogs(context);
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
  const { dir, name } = parse(resolve(context.parameters.datadir, log ?? ''));
  const index = binaryLogIndex(context, options);
  for (const path of [index, log && join(dir, `${name}.state`)])
    if (path && existsSync(path)) renameSync(path, `${path}.aside-${Date.now()}`);
  releaseLogs(index);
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
