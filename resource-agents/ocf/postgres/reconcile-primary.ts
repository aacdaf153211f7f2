import { replication } from '@holdfast/agent-sdk';
import { synchronousCandidates } from '../../shared/database/never-promoted.ts';
import { obstaclesTo } from '../../shared/database/rehearsal.ts';
import { modeOf, noteReplicas } from '../../shared/database/synchronous-mode.ts';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { changeSettings } from './auto-conf.ts';
import {
  type ClusterView,
  isRecordedPrimary,
  nodeOfStandby,
  publishReport,
  readClusterView,
  reportOf,
  standbyName,
} from './cluster-view.ts';
import { yieldsForRestart } from './curing-restart.ts';
import { pgdataFullReason } from './data-files.ts';
import { freeConnections } from './free-connections.ts';
import { hangingCommits } from './hanging-commits.ts';
import { archiveInheritedWal } from './inherited-wal.ts';
import { recordLagLimit } from './lag-limit.ts';
import { maintainSlots } from './maintain-slots.ts';
import { outsideStandbys } from './outside-standbys.ts';
import type { Context } from './parameters.ts';
import { SCORE_DELAY_MS } from './reconcile-standby.ts';
import { monitoredFacts, withObstacles } from './rehearsal-facts.ts';
import { clearRestoreMark } from './restored-replica.ts';
import {
  asyncCommitHorizon,
  positionOf,
  query,
  readServerStatus,
  type ServerStatus,
} from './server-status.ts';
import { syncConfigLock } from './settings-locks.ts';
import { wantsCheckpoint } from './switchover-facts.ts';
import { voidingSettings } from './voiding-settings.ts';

/** Promotion scores of a primary. With a full or hanging disk it ranks below the safe standbys that have space. */
export const PRIMARY_SCORE = { sound: 1000, full: 10 } as const;
const PRIMARY_ALONE: replication.Acknowledgement = { count: 0, among: [] };
/** Stands for a synchronous standby that is no node. It can acknowledge a commit that no replica has. */
const FOREIGN_STANDBY = '*';
/** Time for all idle server processes to reload their configuration. */
const RELOAD_MS = 500;
/** Time that one monitor waits for standbys to catch up on the commits made before they were synchronous. */
const SETTLE_MS = 2000;
/** Time to wait for standbys to connect to a new primary. After that, later monitors take over. */
const STANDBY_WAIT_MS = 10_000;
const NOT_RELOADED = 'the server did not reload its configuration: check postgresql.conf for errors';
const CHECKPOINT_WAIT_MS = 200;
const WAL_PAGE_BYTES = 8192n;
/** Enough steps for any change of the synchronous standbys, plus a preceding repair of the record. */
const MAX_STEPS = 6;

/** Reports the primary's position, and makes the streaming standbys synchronous. */
export async function reconcilePrimary(
  context: Context,
  found: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const view = await withReplicasNoted(context, found, facts);
  const { board, node, record } = view;
  const report = reportOf(context, facts);
  // A concurrent monitor may have recorded a position since `facts` was read, so confirm a mismatch.
  const isOurs =
    isRecordedPrimary(record, { ...report, node }) ||
    isRecordedPrimary(record, { ...reportOf(context, await readServerStatus(context)), node });
  const intrusion =
    record?.primary === node
      ? 'the server was started outside the cluster, on an old copy or another database; check the mounts'
      : `the server was promoted outside the cluster (primary on record: ${record?.primary ?? 'none'})`;
  // Do not delay a change of the synchronous standbys, which may be what the commits are waiting for.
  const { database, wanted } = requirementsOf(context, view, facts);
  const isChanging =
    !replication.isSameAcknowledgement(database, wanted) && view.own?.trouble !== NOT_RELOADED;
  const hanging = isChanging ? undefined : await hangingCommits(context, facts);
  const rehearsed = withObstacles(
    await monitoredFacts(context, view, facts),
    obstaclesTo('commits', hanging?.reason),
  );
  await publishReport(view, { ...report, ...rehearsed, ...(isOurs ? {} : { trouble: intrusion }) });
  if (!isOurs) await board.setPromotionScore(undefined);
  // Lower the score before clients fail: the server shuts down when it cannot write WAL.
  else if (
    hanging?.needsSwitchover ||
    pgdataFullReason(context) !== undefined ||
    yieldsForRestart(context, view)
  )
    await board.setPromotionScore(PRIMARY_SCORE.full);
  else await board.setPromotionScore(PRIMARY_SCORE.sound, SCORE_DELAY_MS);
  if (!isOurs) return;
  await reconcileSyncStandbys(context, view, facts);
  await recordLagLimit(context, view, facts);
  // Leave the rest to a monitor, because clients may be waiting for the post-promote notification.
  if (context.operation !== 'monitor') return;
  clearRestoreMark(context);
  await freeConnections(context, view, facts);
  await archiveInheritedWal(context, view, facts);
  await maintainSlots(context, view, facts);
  await checkpointForRewind(context, view, facts);
  if (wantsCheckpoint(facts))
    await board.serveCheckpointRequest(
      () => beginCheckpoint(context).then(() => facts.at),
      (at) => Number(facts.slots.redo) >= Number(at),
    );
  await advanceRecord(context, view, facts);
}

async function withReplicasNoted(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<ClusterView> {
  if (view.record?.primary !== view.node) return view;
  const following = streamingMembers(context, view, facts).length;
  const { confirmations } = context.parameters;
  const record = await noteReplicas(context, view.board, view.record, { following, confirmations });
  return record ? { ...view, record } : readClusterView(context);
}

async function advanceRecord(context: Context, view: ClusterView, facts: ServerStatus): Promise<void> {
  const { board, node, record, own } = view;
  if (!record) return;
  const reports = [own ?? [], view.reports].flat().map(withoutPartialRecord);
  if (modeOf(context, record) !== 'on' || streamingNodes(context, facts).length > 0)
    return board.advanceRecord(record, reports);
  // Read the position again, because this monitor may have just let commits continue without a standby.
  const { position } = withoutPartialRecord({ ...reportOf(context, await readServerStatus(context)), node });
  if (position && facts.fsync !== 'off') await board.recordLonePosition(position, reports);
}

/** Drops a position at a page boundary. It may be inside a record, and then no server reaches it after a crash. */
function withoutPartialRecord(report: replication.CopyReport): replication.CopyReport {
  const { position = {}, ...rest } = report;
  return Object.values(position).some(({ at }) => at % WAL_PAGE_BYTES === 0n) ? rest : report;
}

/** Forces the first checkpoint after a promotion. A node that rewinds needs it, but may lack the privilege. */
async function checkpointForRewind(
  context: Context,
  { reports }: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  if (!reports.some(({ role }) => role === 'building')) return;
  const timeline = Number(positionOf(context, facts)?.[facts.system]?.branches.at(-1)?.name);
  if (!(facts.checkpointTimeline < timeline)) return;
  await beginCheckpoint(context);
}

/** The checkpoint continues after the statement is canceled, so the monitor need not wait for it. */
async function beginCheckpoint(context: Context): Promise<void> {
  await query(context, `set statement_timeout = ${CHECKPOINT_WAIT_MS}; checkpoint`).catch(() => undefined);
}

/** Enables synchronous replication as soon as a standby connects. Until then commits exist on one node only. */
export async function awaitSyncStandby(context: Context): Promise<void> {
  if (context.parameters.synchronous === 'off') return;
  await context.waitUntil(async () => {
    const facts = await readServerStatus(context);
    await reconcilePrimary(context, await readClusterView(context), facts);
    if (voidingSettings(context, facts).length > 0) return true;
    return ((await readClusterView(context)).record?.acknowledgement.count ?? 0) > 0;
  }, STANDBY_WAIT_MS);
}

/** Returns `synchronous_standby_names` for a server that is about to become the primary. */
export function initialStandbyNames(
  context: Context,
  record: replication.ReplicationRecord,
  others: readonly replication.CopyReport[],
): string {
  const { confirmations: count } = context.parameters;
  const mode = modeOf(context, record);
  const among = synchronousCandidates(
    others.map(({ node }) => node),
    others,
    { mode, count },
  );
  return standbyNames(context, mode === 'strict' ? { count, among } : PRIMARY_ALONE);
}

/** Formats an acknowledgement requirement as `synchronous_standby_names`. */
function standbyNames(context: Context, { count, among }: replication.Acknowledgement): string {
  if (count === 0) return '';
  // Use a dummy name so that commits block. With an empty list PostgreSQL would not wait.
  const names = among.length === 0 ? ['nobody'] : among.map((node) => standbyName(context, node));
  return `ANY ${count} (${names.map((name) => `"${name}"`).join(', ')})`;
}

/** Adjusts the server's synchronous standbys to match those that are streaming. */
async function reconcileSyncStandbys(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const { record } = view;
  const between = requirementsOf(context, view, facts);
  if (!record || nextStep(record, between, false).kind === 'done') return;
  // Lock, because a notify and monitors run concurrently after a promotion. Otherwise one could raise the requirement
  // in the record just as another makes the server wait for fewer standbys.
  await withFileLock(syncConfigLock(context), async () =>
    applySyncSteps(context, await readClusterView(context), await readServerStatus(context)),
  );
}

/** Changes the synchronous standbys step by step, so that the record never promises more than the server enforces. */
async function applySyncSteps(context: Context, view: ClusterView, facts: ServerStatus): Promise<void> {
  let { record } = view;
  let { database, wanted, isVoided } = requirementsOf(context, view, facts);
  for (let steps = 0; record?.primary === view.node && steps < MAX_STEPS; steps++) {
    let step = nextStep(record, { database, wanted, isVoided }, false);
    if (step.kind === 'wait' && (await isSettled(context, database)))
      step = nextStep(record, { database, wanted, isVoided }, true);
    if (step.kind === 'database') {
      changeSettings(context, { synchronous_standby_names: standbyNames(context, step.to) });
      await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
      const now = await readServerStatus(context);
      database = parseStandbyNames(context, now.names);
      if (!replication.isSameAcknowledgement(database, step.to)) {
        // The server ignores a reload if its configuration has an error anywhere.
        await view.board.report({ ...view.own, ...reportOf(context, now), trouble: NOT_RELOADED });
        return;
      }
    } else if (step.kind === 'record') {
      const next: replication.ReplicationRecord = {
        ...record,
        revision: record.revision + 1,
        acknowledgement: step.to,
      };
      record = (await view.board.writeRecord(record, next)) ? next : undefined;
    } else return;
  }
}

interface SyncRequirements {
  /** The requirement currently in effect on the server. */
  readonly database: replication.Acknowledgement;
  readonly wanted: replication.Acknowledgement;
  /** Whether a setting or an outside standby lets commits be acknowledged although they do not meet the requirement. */
  readonly isVoided: boolean;
}

function nextStep(
  { acknowledgement: record }: replication.ReplicationRecord,
  requirements: SyncRequirements,
  isSettled: boolean,
): replication.AcknowledgementStep {
  const step = replication.nextAcknowledgementStep({ record, ...requirements, isSettled });
  if (!requirements.isVoided) return step;
  // The record promises nothing, but the sessions that the setting does not affect still wait for standbys.
  if (record.count > 0) return { kind: 'record', to: PRIMARY_ALONE };
  return step.kind === 'database' ? step : { kind: 'done' };
}

function requirementsOf(context: Context, view: ClusterView, facts: ServerStatus): SyncRequirements {
  const { record, reports } = view;
  const { confirmations: count } = context.parameters;
  const mode = modeOf(context, record);
  const database = parseStandbyNames(context, facts.names);
  const following = synchronousCandidates(streamingMembers(context, view, facts), reports, { mode, count });
  const present = { ...database, among: database.among.filter((each) => each !== FOREIGN_STANDBY) };
  return {
    database,
    wanted: replication.wantedAcknowledgement({ mode, count, following, present }),
    isVoided: [...voidingSettings(context, facts), ...outsideStandbys(context, facts, reports)].length > 0,
  };
}

/** Parses `synchronous_standby_names`. A value that the agent did not write guarantees nothing. */
function parseStandbyNames(context: Context, names: string): replication.Acknowledgement {
  const [, count, list = ''] = /^ANY (\d+) \((.*)\)$/.exec(names) ?? [];
  if (count === undefined) return PRIMARY_ALONE;
  const among = [...list.matchAll(/"([^"]*)"|[^\s,]+/g)]
    .filter(([, name]) => name !== 'nobody')
    .map(([, name = '']) => nodeOfStandby(context, name) ?? FOREIGN_STANDBY);
  return { count: Number(count), among };
}

function streamingMembers(context: Context, { reports }: ClusterView, facts: ServerStatus): string[] {
  return streamingNodes(context, facts).filter((each) => reports.some(({ node }) => node === each));
}

function streamingNodes(context: Context, { standbys }: ServerStatus): string[] {
  const streaming = (standbys ?? []).filter(({ state }) => state === 'streaming');
  return [...new Set(streaming.flatMap(({ name }) => nodeOfStandby(context, name) ?? []))];
}

/** Returns true once enough standbys have flushed all WAL written before commits started waiting for them. */
async function isSettled(context: Context, { count, among }: replication.Acknowledgement): Promise<boolean> {
  let end: bigint | undefined;
  return context.waitUntil(async () => {
    end ??= await asyncCommitHorizon(context);
    if (end === undefined) return false;
    const { standbys } = await readServerStatus(context);
    const caughtUp = (standbys ?? []).filter(({ name, flushed }) => {
      const node = nodeOfStandby(context, name);
      return node !== undefined && among.includes(node) && BigInt(flushed) >= end!;
    });
    return caughtUp.length >= count;
  }, SETTLE_MS);
}
