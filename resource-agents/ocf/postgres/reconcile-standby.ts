import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { confirmedLacks } from '../../shared/database/lacks.ts';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { signalAll } from '../../shared/processes/server-processes.ts';
import { noteArchiveEnd } from './archive-duty.ts';
import { changeSettings, hasUpstreamInFile } from './auto-conf.ts';
import {
  type ClusterView,
  connectionTo,
  noteInHistory,
  publishReport,
  reportOf,
  streamSettings,
} from './cluster-view.ts';
import {
  isHeldUpByReplay,
  isTurnToRestart,
  mayStopServer,
  needsNewProgram,
  takeRestartForStream,
  wouldStartAgain,
} from './curing-restart.ts';
import { hasSpaceToTakeOver, pgdataFullReason, readControl, shutdownId } from './data-files.ts';
import { chooseAmong, hasPendingReports, refusalText } from './election.ts';
import { higherValuesNeeded } from './hot-standby-limits.ts';
import { acceptedLoss } from './lag-limit.ts';
import { forgetLatePrimary, latePrimaryReason } from './late-primary.ts';
import { maintainSlots } from './maintain-slots.ts';
import type { Context } from './parameters.ts';
import { listensOnlyLocally } from './peer-connections.ts';
import { recoveryOf } from './recovery-progress.ts';
import { monitoredFacts } from './rehearsal-facts.ts';
import { hasRemovedWal, replicationError } from './remote-primary.ts';
import { awaitReplay } from './replay-backlog.ts';
import { clearRestoreIfCaughtUp } from './restored-replica.ts';
import { positionOf, query, readServerStatus, type ServerStatus } from './server-status.ts';
import { changeSettingsLocked, streamLock } from './settings-locks.ts';
import { isOnOtherTimeline } from './wal-position.ts';

/**
 * Promotion scores. A cleanly stopped primary ranks first, unless it had failed. A `whole` standby has or can fetch every commit, and one
 * that is `behind` may lack some. A `tight` one has a nearly full disk or cannot serve the clients, so it comes last.
 */
export const SCORE = { stoppedPrimary: 101, whole: 100, behind: 20, tight: 5 } as const;
/** Dampening for score updates that only confirm the current state, so that they abort no transition. */
export const SCORE_DELAY_MS = 5000;
/** A standby that receives no WAL from a running primary for this long is considered stuck. */
const STALL_TIMEOUT_MS = 60_000;
/** A standby that needs no restart connects to a new primary within this time. */
const CONNECT_MS = 6000;
/** Time that one monitor waits for the replay of a standby without a primary. */
const REPLAY_WAIT_MS = 2000;

type ReportWarning = Pick<replication.CopyReport, 'trouble' | 'applying' | 'lag'>;

/** The repair that a standby requires: pg_rewind, a rebuild (`renew`), or a restart. */
export type Repair = 'rewind' | 'renew' | 'restart' | undefined;

/**
 * Makes a standby stream from the primary, reports its position, and sets its promotion score. `promoted` is the new
 * primary when called from a notification.
 */
export async function reconcileStandby(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
  promoted?: string,
): Promise<Repair> {
  clearRestoreIfCaughtUp(context, BigInt(facts.at));
  const primary = promoted ?? view.primary?.node;
  if (facts.paused && mayStopServer(context) && (await needsHigherSettings(context, facts))) {
    await view.board.report({
      ...reportOf(context, facts),
      trouble: 'the standby is restarting to apply the higher settings of the primary',
    });
    await view.board.setPromotionScore(undefined);
    return 'restart';
  }
  if (primary === undefined) {
    resetStallTimer(context);
    await waitForPromotion(context, view);
    return undefined;
  }
  forgetLatePrimary(context);
  const connection = connectionTo(context, view, primary);
  const settings = streamSettings(context, view, primary);
  const isConfigured = facts.conninfo === settings.primary_conninfo;
  if (!isConfigured)
    await withFileLock(streamLock(context), async () => {
      // Retract the final position before streaming resumes, or a promotion could rely on it.
      await view.board.report(reportOf(context, facts));
      changeSettings(context, settings);
    });
  else if (facts.slots.primarySlot !== settings.primary_slot_name)
    await changeSettingsLocked(context, facts, { primary_slot_name: settings.primary_slot_name });
  const follows = facts.receiving && isConfigured;
  const own = positionOf(context, facts);
  const others = view.primary?.position;
  const hasDiverged = own && others && isOnOtherTimeline(own, others);
  // Silence is no stall while the standby is still replaying local WAL, since it requests none until then.
  const mayBeSilent = follows || !isConfigured || !facts.complete || promoted !== undefined;
  if (mayBeSilent) resetStallTimer(context);
  const isStuck = !mayBeSilent && stalledMs(context) > STALL_TIMEOUT_MS;
  // If the primary refuses connections, a rebuild would fail too and would lose the existing data.
  const refusal = isStuck ? await replicationError(context, connection) : undefined;
  const silence = isConfigured
    ? `the standby is not receiving WAL from ${primary}`
    : `the server has not yet loaded the settings for streaming from ${primary}`;
  const streamTrouble = follows ? undefined : (refusal ?? silence);
  const trouble = hasDiverged ? `the standby has diverged from ${primary}` : streamTrouble;
  // Do not update scores in a notification: that would abort the transition before the virtual IP moves.
  await reportStandby(context, { view, facts, primary, trouble, isScored: promoted === undefined });
  if (hasDiverged) return mayStopServer(context) ? 'rewind' : undefined;
  try {
    noteArchiveEnd(context, facts, view.primary);
  } catch (error) {
    // On a full disk, the slots must still be maintained.
    context.log('warn', `cannot note the end of the WAL archive: ${(error as Error).message}`);
  }
  if (promoted === undefined) await maintainSlots(context, view, facts);
  if (!mayStopServer(context)) return undefined;
  const isAdmitted = isStuck && refusal === undefined;
  if (isAdmitted && (await hasRemovedWal(context, connection, facts))) return 'renew';
  if (context.operation !== 'monitor' || facts.paused) return undefined;
  const isOutdated = follows
    ? isTurnToRestart(context, view)
    : !mayBeSilent && needsNewProgram(context) && stalledMs(context) > CONNECT_MS;
  const isSilent = isAdmitted && !isHeldUpByReplay(facts);
  if (!(isOutdated || isSilent) || !(await wouldStartAgain(context))) return undefined;
  if (!isOutdated && !takeRestartForStream(context)) return undefined;
  const purpose = isOutdated ? 'to run the installed program' : 'because it does not receive WAL';
  await view.board.report({ ...reportOf(context, facts), trouble: `the standby is restarting ${purpose}` });
  await view.board.setPromotionScore(undefined);
  await noteInHistory(context, `restarted the replica ${purpose}`);
  return 'restart';
}

/** Returns true if replay has paused because this server needs a restart with the primary's higher settings. */
async function needsHigherSettings(context: Context, { ordered }: ServerStatus): Promise<boolean> {
  return Object.keys(await higherValuesNeeded(context, ordered)).length > 0;
}

/** Stops the WAL receiver and reports the final position. Streaming stays off until a node is promoted. */
export async function stopWalReceiver(
  context: Context,
  view: Pick<ClusterView, 'board' | 'record'>,
  warning: ReportWarning = {},
): Promise<ServerStatus> {
  let facts: ServerStatus | undefined;
  // Lock, because a notify and a monitor may conflict, and the report must match the actual state.
  await withFileLock(streamLock(context), async () => {
    facts = await stopWalReceiverLocked(context, view, warning);
  });
  if (facts) return facts;
  throw new AgentError('timed out waiting for another action to change primary_conninfo of this standby');
}

async function stopWalReceiverLocked(
  context: Context,
  { board, record }: Pick<ClusterView, 'board' | 'record'>,
  warning: ReportWarning,
): Promise<ServerStatus> {
  // Change the setting first, so that one query usually confirms the stop while clients are waiting.
  if (hasUpstreamInFile(context)) changeSettings(context, { primary_conninfo: '' });
  let facts = await readServerStatus(context);
  // Resume a paused replay, which would block failover. If a setting is too low, resuming would stop the server.
  if (facts.paused && !(await needsHigherSettings(context, facts))) {
    await query(context, 'select pg_wal_replay_resume()');
    facts = await readServerStatus(context);
  }
  if (facts.conninfo !== '') {
    changeSettings(context, { primary_conninfo: '' });
    facts = await readServerStatus(context);
  }
  // Stop the slot sync worker. A promotion waits for it, and it may be waiting for the failed primary.
  if (facts.slots.worker > 0) signalAll([facts.slots.worker], 'SIGTERM');
  // Also check the setting, because a server that has not reloaded it would start streaming again.
  const isStopped = () => facts.receiver === 0 && facts.complete && facts.conninfo === '';
  await context.waitUntil(async () => {
    // Terminate the WAL receiver, because the standby would stop it only after replaying its backlog.
    if (facts.receiver > 0) signalAll([facts.receiver], 'SIGTERM');
    if (isStopped()) return true;
    facts = await readServerStatus(context);
    return isStopped();
  }, 5000);
  // A demoted primary keeps its shutdown checkpoint until it follows another primary.
  const wasDemoted = record?.shutdown !== undefined && record.primary === context.nodeName;
  const verified =
    wasDemoted && record.shutdown === shutdownId(await readControl(context))
      ? { verified: true as const }
      : {};
  if (isStopped())
    await board.report({
      ...warning,
      ...reportOf(context, facts),
      cutAt: record?.revision ?? 0,
      ...verified,
    });
  // The end of the local WAL is unknown until the server has replayed it.
  else if (!facts.complete) await board.report({ role: 'replica', atMs: Date.now(), ...recoveryOf(context) });
  return facts;
}

async function waitForPromotion(context: Context, view: ClusterView): Promise<void> {
  const { board, node, record, own } = view;
  // Explain a refusal only from the second monitor on, so that it neither delays nor accompanies an ordinary failover.
  const isWaiting = own?.cutAt === (record?.revision ?? 0);
  const late = latePrimaryReason(context, view);
  const trouble = late ?? (isWaiting ? refusalText(await chooseAmong(context, board)) : undefined);
  const warning = trouble === undefined ? {} : { trouble };
  const last = own?.applying && { applying: own.applying, lag: own.lag ?? 0n };
  const facts = await stopWalReceiver(context, view, last ?? warning);
  const progress = await awaitReplay(context, facts, REPLAY_WAIT_MS);
  if (progress || last) {
    // Another standby may have been promoted during the wait, and this one may be following it.
    if ((await board.readRecord())?.revision !== record?.revision) return;
    await stopWalReceiver(context, view, progress ?? warning);
  }
  if (progress || late) return board.setPromotionScore(undefined);
  const election = await chooseAmong(context, board);
  const { choice } = election;
  if (choice.kind === 'chosen') {
    const isStalled = election.reports.some((each) => each.node === node && each.stalled);
    const isGood = !isStalled && (choice.node === node || choice.followers.includes(node));
    // Prefer nodes with ample disk space, or a full primary would hand over to one that soon fills up too.
    await board.setPromotionScore(scoreForServer(context, facts, isGood ? SCORE.whole : undefined));
    return;
  }
  if (!hasPendingReports(election)) await board.setPromotionScore(undefined);
}

async function reportStandby(
  context: Context,
  standby: {
    readonly view: ClusterView;
    readonly facts: ServerStatus;
    readonly primary: string;
    /** Why the standby is not streaming from the primary; undefined if it is. */
    readonly trouble: string | undefined;
    readonly isScored: boolean;
  },
): Promise<void> {
  const { view, facts, primary, trouble, isScored } = standby;
  const follows = trouble === undefined;
  const { count = 0, among = [] } = view.record?.acknowledgement ?? {};
  const waits = count > 0 && among.includes(view.node);
  const lag = BigInt(facts.lag);
  await publishReport(view, {
    ...reportOf(context, facts),
    ...(await monitoredFacts(context, view, facts)),
    ...(follows ? { upstream: primary, lag, lagMs: lag === 0n ? 0 : facts.ageMs } : {}),
    sync: waits ? 'waits' : 'follows',
    ...(follows ? {} : { trouble }),
  });
  if (!isScored) return;
  const loss = acceptedLoss(context);
  const isNearEnough = loss === 'within-lag-limit' ? view.record?.withinLagLimit?.includes(view.node) : loss;
  const isAsync = isNearEnough && follows;
  const byData = waits ? SCORE.whole : isAsync ? SCORE.behind : undefined;
  const score = facts.paused ? undefined : scoreForServer(context, facts, byData);
  // Delay clearing the score, which would abort the move of the virtual IP. After a promotion it returns shortly.
  await view.board.setPromotionScore(score, score === undefined ? SCORE_DELAY_MS : 0);
}

/** Ranks a standby that no other host can reach, or that cannot serve the database, below its equals. */
function scoreForServer(
  context: Context,
  facts: ServerStatus,
  score: number | undefined,
): number | undefined {
  const own = scoreForStorage(context, score);
  const isUnfit = listensOnlyLocally(context, facts) || confirmedLacks(context).length > 0;
  return own !== undefined && isUnfit ? Math.min(own, SCORE.tight) : own;
}

/** Lowers or clears a promotion score according to the volumes and their free space. */
export function scoreForStorage(context: Context, score: number | undefined): number | undefined {
  if (score === undefined || pgdataFullReason(context) !== undefined) return undefined;
  if (missingFilesReason(context.parameters.pgdata) !== undefined) return undefined;
  return hasSpaceToTakeOver(context) ? score : SCORE.tight;
}

function stalledMs(context: Context): number {
  const mark = stallMarker(context);
  if (!existsSync(mark)) writeFileSync(mark, '');
  return Date.now() - statSync(mark).mtimeMs;
}

/** Resets the stall timer, for example when there is no primary or the server has just started. */
export function resetStallTimer(context: Context): void {
  rmSync(stallMarker(context), { force: true });
}

function stallMarker({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.alone`);
}
