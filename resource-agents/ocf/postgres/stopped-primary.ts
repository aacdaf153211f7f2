import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, replication } from '@holdfast/agent-sdk';
import { firstReplicaNote } from '../../shared/database/synchronous-mode.ts';
import { postmasterPid, serverProcesses } from '../../shared/processes/server-processes.ts';
import { changeSettings } from './auto-conf.ts';
import { addressOf, type ClusterView, slotsOf } from './cluster-view.ts';
import { type ControlData, readControl, scanWal, shutdownId } from './data-files.ts';
import type { Context } from './parameters.ts';
import { initialStandbyNames } from './reconcile-primary.ts';
import { SCORE, SCORE_DELAY_MS, scoreForStorage } from './reconcile-standby.ts';
import { recoverySettings } from './recovery-target.ts';
import { endOfServerLog, fatalErrorInLog } from './server-log.ts';
import { answersQueries, logOf, startServer } from './start-server.ts';
import { formatPosition, newestTimelineStart, walPosition } from './wal-position.ts';

/*
 * Starting as a standby empties unlogged tables and cannot lower settings such as max_connections. A cleanly stopped
 * primary therefore stays down until it is promoted, and then starts as a primary on its old timeline. That is safe
 * only for exactly the data left by the last shutdown, or if no other node has data: an older backup would write a
 * second history onto that timeline.
 */

/** Milliseconds after which a server that has not written postmaster.pid is assumed to have exited. */
const LOCK_MS = 3000;

/**
 * Returns the control data and report of a cleanly stopped primary, or undefined in any other state.
 * @param isArchiving the server has only its archiving left to do, which changes no data
 */
export async function cleanShutdownOf(
  context: Context,
  isArchiving = false,
): Promise<
  { readonly control: ControlData; readonly report: Omit<replication.CopyReport, 'node'> } | undefined
> {
  const { pgdata } = context.parameters;
  if (!isArchiving && postmasterPid(pgdata) !== undefined) return undefined;
  const control = await readControl(context);
  if (control.state !== 'shut down') return undefined;
  const { end } = await scanWal(context, { ...control, from: control.checkpoint });
  const position = walPosition(pgdata, control, end);
  const shown = formatPosition(position);
  const where = position && shown ? { position, shown } : {};
  return { control, report: { role: 'replica', atMs: Date.now(), ...where, ...slotsOf(context) } };
}

/** Decides whether a stopped primary may resume. Returns `later` until every instance has reported. */
function mayResume(context: Context, view: ClusterView, control: ControlData): boolean | 'later' {
  const { record, node, reports } = view;
  if (reports.some(({ role }) => role === 'primary')) return false;
  if (record) return record.primary === node && record.shutdown === shutdownId(control);
  if (reports.some(({ role }) => role !== 'empty')) return false;
  return reports.length + 1 >= Number(context.meta('clone_max') ?? 1) || 'later';
}

/** Offers a stopped primary for promotion. Returns false if the server must start as a standby instead. */
export async function offerStoppedPrimary(context: Context, view: ClusterView): Promise<boolean> {
  const { board, record, own, node } = view;
  if (existsSync(wakeFile(context)) || (record && (record.primary !== node || !record.shutdown)))
    return false;
  const stopped = await cleanShutdownOf(context);
  const verdict = stopped !== undefined && mayResume(context, view, stopped.control);
  const score = scoreForStorage(
    context,
    existsSync(failedFile(context)) ? SCORE.tight : SCORE.stoppedPrimary,
  );
  if (!stopped || verdict === false || score === undefined) return false;
  writeFileSync(waitingFile(context), '');
  // Delay the score after a demotion, because an update would abort the transition in progress.
  if (verdict === true)
    await board.setPromotionScore(score, record && own?.cutAt !== undefined ? SCORE_DELAY_MS : 0);
  const cutAt = record?.revision ?? 0;
  // With a record, `mayResume` has matched the data with the recorded shutdown.
  if (own?.cutAt !== cutAt)
    await board.report({ ...stopped.report, cutAt, ...(record ? { verified: true } : {}) });
  return true;
}

/**
 * Notes whether the server answers. One that did not may still shut down cleanly, and must then rank below its
 * standbys: if it were resumed and failed again, none of them could prove any more that it has every commit.
 */
export function noteAnswer(context: Context, hasAnswered: boolean): void {
  if (hasAnswered) rmSync(failedFile(context), { force: true });
  else writeFileSync(failedFile(context), '');
}

/** Returns true while the server is kept stopped, waiting for a promotion. */
export function isWaitingForPromotion(context: Context): boolean {
  return existsSync(waitingFile(context));
}

/** Makes a stopped primary start, as the node being promoted may need its WAL. quick.sh writes the same file. */
export function wakeStoppedPrimary(context: Context): void {
  writeFileSync(wakeFile(context), '');
}

export function clearWaiting(context: Context): void {
  for (const path of [waitingFile(context), wakeFile(context)]) rmSync(path, { force: true });
}

/** Starts a stopped primary as the primary. Returns false, having changed nothing, if that is not safe. */
export async function resumePrimary(context: Context, view: ClusterView): Promise<boolean> {
  const { board, record, node } = view;
  const { pgdata } = context.parameters;
  const stopped = await cleanShutdownOf(context);
  if (!stopped || mayResume(context, view, stopped.control) !== true) return false;
  const since = record?.since ?? newestTimelineStart(pgdata, stopped.control.system);
  const promoted = replication.promotedRecord(record, {
    node,
    atMs: Date.now(),
    lost: 0n,
    ...(since ? { since } : {}),
    ...firstReplicaNote(context, view.reports),
  });
  if (!(await board.writeRecord(record, promoted)))
    throw new AgentError(
      'another instance was promoted at the same time, or the replication record was changed',
    );
  changeSettings(context, {
    ...recoverySettings(context),
    synchronous_standby_names: initialStandbyNames(context, promoted, view.reports),
  });
  for (const signal of ['standby.signal', 'recovery.signal']) rmSync(join(pgdata, signal), { force: true });
  try {
    await startAsPrimary(context);
  } catch (error) {
    // Data that has not left its shutdown has accepted no write, so the command that has staged it can still go back.
    const now =
      record?.unfinished && serverProcesses(pgdata).length === 0 && (await cleanShutdownOf(context));
    if (now && shutdownId(now.control) === record.shutdown)
      await board.writeRecord(promoted, { ...record, revision: promoted.revision + 1 });
    throw error;
  }
  await board.report({ ...stopped.report, role: 'primary', address: addressOf(context, node) });
  return true;
}

/** @throws AgentError if the server exits, or does not answer in time */
async function startAsPrimary(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  const logged = endOfServerLog(logOf(context));
  await startServer(context);
  const lockAtMs = performance.now() + LOCK_MS;
  const isUp = await context.waitUntil(async () => {
    if (postmasterPid(pgdata) !== undefined) return answersQueries(context);
    if (performance.now() < lockAtMs) return false;
    throw new AgentError(
      `the server failed to start: ${fatalErrorInLog(logOf(context), logged) ?? `see ${logOf(context)}`}`,
    );
  });
  if (!isUp) throw new AgentError('the server did not start in time');
}

function waitingFile({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.waits`);
}

function failedFile({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.unresponsive`);
}

function wakeFile({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.wake`);
}
