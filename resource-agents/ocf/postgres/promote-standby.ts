import { AgentError, ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { deferPromotion } from '../../shared/database/slow-servers.ts';
import { firstReplicaNote } from '../../shared/database/synchronous-mode.ts';
import { serverProcesses } from '../../shared/processes/server-processes.ts';
import { changeSettings } from './auto-conf.ts';
import { bringUpProcess, startBringUp, stopBringUp } from './bring-up.ts';
import { addressOf, type ClusterView, connectionTo, readClusterView, slotsOf } from './cluster-view.ts';
import { pgdataFullReason } from './data-files.ts';
import { chooseAmong, type Election, hasPendingReports, isBroken, refusalText } from './election.ts';
import { nextTimeline, prepareTimeline, withReserved } from './new-timeline.ts';
import { type Context, ownNode } from './parameters.ts';
import { initialStandbyNames, PRIMARY_SCORE } from './reconcile-primary.ts';
import { stopWalReceiver } from './reconcile-standby.ts';
import { awaitReplay } from './replay-backlog.ts';
import { isStandby, positionOf, query, readServerStatus, type ServerStatus } from './server-status.ts';
import { isWaitingForPromotion, resumePrimary } from './stopped-primary.ts';
import { formatPosition, newestTimeline, newestTimelineStart } from './wal-position.ts';

type WonElection = Election & { readonly choice: { readonly kind: 'chosen' } };

/** Time to wait for the reports of the other nodes. */
const REPORT_WAIT_MS = 5000;
/** Longer wait for the reports of nodes known to be alive, since failing the promotion would cost more time. */
const LATE_REPORT_WAIT_MS = 20_000;
/** Timeout for streaming the missing WAL from a standby that is further ahead. */
const FETCH_MS = 20_000;
/** Time allowed for the processes of a failed server to exit. */
const EXIT_MS = 5000;
/** A failover waits this long for the replay. After that, the monitors wait and show its progress. */
const REPLAY_WAIT_MS = 5000;
/** The part of the remaining time for which a promotion waits for a server that is starting. */
const START_SHARE = 0.75;

/**
 * Promotes this standby if the reports show that it has every acknowledged commit, first fetching WAL from any standby
 * that is further ahead. @throws AgentError if commits might be missing
 */
export async function promoteStandby(context: Context): Promise<void> {
  // If the server is still being brought up, wait for it before promoting.
  const isUp = () => bringUpProcess(context).find() === undefined;
  await context.waitUntil(() => isUp() || isWaitingForPromotion(context), context.remainingMs * START_SHARE);
  if (!isUp() && isWaitingForPromotion(context)) {
    await stopBringUp(context);
    if (await resumePrimary(context, await readClusterView(context))) return;
    await startBringUp(context, 'restart');
    await context.waitUntil(isUp, context.remainingMs * START_SHARE);
  }
  const board = new ReplicationBoard(context);
  if (!isUp()) await deferPromotion(board, 'the server is still in recovery');
  const node = await ownNode(context);
  const diskError = missingFilesReason(context.parameters.pgdata) ?? pgdataFullReason(context);
  if (diskError !== undefined) {
    await board.setPromotionScore(undefined);
    throw new AgentError(`cannot promote this standby: ${diskError}`);
  }
  const before = { board, record: await board.readRecord() };
  const facts = await stopWalReceiver(context, before);
  if (facts.paused) {
    await board.setPromotionScore(undefined);
    throw new AgentError(
      'cannot promote this standby: it must first restart with the higher settings of the primary',
    );
  }
  await finishReplay(context, before, facts);
  const election = await electAndCatchUp(context, board, node);
  const { record, choice } = election;
  const { pgdata } = context.parameters;
  const known = [record?.since, ...election.reports.map(({ position }) => position)];
  const timeline = nextTimeline(newestTimeline(pgdata), facts.system, known);
  const since = withReserved(reachedPosition(election, choice.node), timeline);
  // Without a record, slots reveal an earlier primary whose position is unknown, so commits may be lost.
  const mayLose = choice.mayLose || (!record && election.reports.some(({ slots }) => slots !== undefined));
  const promotion = { node, atMs: Date.now(), since, ...(mayLose ? {} : { lost: 0n }) };
  const others = election.reports.filter((each) => each.node !== node);
  const promoted = replication.promotedRecord(record, { ...promotion, ...firstReplicaNote(context, others) });
  // Writing the record invalidates all earlier reports, so no other node can be promoted based on them.
  if (!(await board.writeRecord(record, promoted)))
    throw new AgentError(
      'another instance was promoted at the same time, or the replication record was changed',
    );
  try {
    changeSettings(context, {
      primary_conninfo: '',
      synchronous_standby_names: initialStandbyNames(context, promoted, others),
    });
    await prepareTimeline(context, timeline);
    const seconds = Math.max(1, Math.floor(context.remainingMs / 1000));
    if ((await query(context, `select pg_promote(true, ${seconds})`, context.remainingMs)) !== 't')
      throw new AgentError('timed out waiting for the server to be promoted');
  } catch (error) {
    if (record && (await diedAsStandby(context))) {
      // Restore the replication record but keep the timeline ID reserved: the failed promotion may have used it.
      const reserved = withReserved(record.since, timeline);
      await board.writeRecord(promoted, { ...record, revision: promoted.revision + 1, since: reserved });
    }
    throw error;
  }
  const timelineStart = newestTimelineStart(pgdata, facts.system);
  const shown = formatPosition(timelineStart);
  // A demoted primary keeps its score until it follows this one, and would win the role back in the next transition.
  // After a failure the score can wait for a monitor, and so does not abort the transition before the virtual IP moves.
  await Promise.all([
    record?.shutdown !== undefined && board.setPromotionScore(PRIMARY_SCORE.sound),
    board.report({
      role: 'primary',
      address: addressOf(context, node),
      atMs: Date.now(),
      ...slotsOf(context),
      ...(timelineStart && shown ? { position: timelineStart, shown } : {}),
    }),
    timelineStart &&
      board.writeRecord(promoted, { ...promoted, revision: promoted.revision + 1, since: timelineStart }),
  ]);
}

/**
 * Brings this standby level with the instance that is furthest ahead. If that one fails meanwhile, the choice is made
 * again without it, so that the usual rule decides whether its WAL is needed. @throws AgentError
 */
async function electAndCatchUp(
  context: Context,
  board: ReplicationBoard,
  node: string,
): Promise<WonElection> {
  for (let hasLostSource = false; ; hasLostSource = true) {
    const election = await elect(context, board, node);
    const { record, choice } = election;
    if (choice.kind === 'refused') {
      // The failure of another instance must not count against this one.
      const awaitsRepair = hasLostSource || election.reports.some((each) => each.position && isBroken(each));
      if (choice.why === 'recovering' || awaitsRepair)
        await deferPromotion(board, replication.refusalReason(choice));
      await board.setPromotionScore(undefined);
      throw new AgentError(refusalText(election) ?? '');
    }
    if (choice.node === node) return { ...election, choice };
    const hasFetched = await fetchFrom(context, await readClusterView(context), { ...election, choice });
    const facts = await (hasFetched
      ? readServerStatus(context)
      : stopWalReceiver(context, { board, record }));
    await finishReplay(context, { board, record }, facts);
    if (hasFetched) return { ...election, choice };
  }
}

/** Defers the promotion if the replay takes long. Once `pg_promote` has been called, it can only succeed or fail. */
async function finishReplay(
  context: Context,
  view: Pick<ClusterView, 'board' | 'record'>,
  facts: ServerStatus,
): Promise<void> {
  // A switchover waits longer, because deferring it gives the role back to the former primary.
  const waitMs = view.record?.shutdown === undefined ? REPLAY_WAIT_MS : context.remainingMs / 2;
  const progress = await awaitReplay(context, facts, waitMs);
  if (!progress) return;
  await stopWalReceiver(context, view, progress);
  await deferPromotion(view.board, 'the standby is still replaying its WAL');
}

/** Returns the position to record until the new timeline has begun. The chosen data must not be behind it. */
function reachedPosition({ record, reports }: Election, chosen: string): replication.DataPosition {
  const position = reports.find(({ node }) => node === chosen)?.position ?? {};
  if (record?.since && replication.dataBeyond(record.since, position) === 0n) return record.since;
  // Use the start of its timeline, because its WAL may end with a partial record, which a promotion drops.
  const starts = Object.entries(position).map(([system, { branches }]) => [
    system,
    { at: branches.at(-1)?.from ?? 0n, branches },
  ]);
  return Object.fromEntries(starts);
}

/**
 * Returns true if the server exited while still in recovery, so that the promotion never happened and can be rolled
 * back. PostgreSQL removes `standby.signal` before it accepts the first write.
 */
async function diedAsStandby(context: Context): Promise<boolean> {
  const isGone = () => serverProcesses(context.parameters.pgdata).length === 0;
  return (await context.waitUntil(isGone, Math.min(EXIT_MS, context.remainingMs))) && isStandby(context);
}

/** Repeats the choice of a primary until enough nodes have reported or the wait times out. */
async function elect(context: Context, board: ReplicationBoard, node: string): Promise<Election> {
  const startMs = performance.now();
  let election = await chooseAmong(context, board, [node]);
  await context.waitUntil(async () => {
    const { choice, record, reports } = election;
    if (isSettled(election)) return true;
    const isLate =
      choice.kind === 'refused' && (choice.why === 'primary-lives' || hasPendingReports(election));
    if (!isLate && performance.now() - startMs > REPORT_WAIT_MS) return true;
    // Report again if the record has changed, as the old primary may have done just before it stopped.
    const own = reports.find((each) => each.node === node);
    if (own?.cutAt !== (record?.revision ?? 0)) await stopWalReceiver(context, { board, record });
    election = await chooseAmong(context, board, [node]);
    return isSettled(election);
  }, LATE_REPORT_WAIT_MS);
  return election;
}

/**
 * Returns true if no further report is worth waiting for. A running standby that a lossless promotion does not need may
 * still be ahead by unacknowledged commits, which would later be taken for lost ones.
 */
function isSettled(election: Election): boolean {
  const { choice, reports } = election;
  if (choice.kind === 'refused') return false;
  const hasLastPrimary = reports.some((each) => each.verified && !isBroken(each));
  return choice.mayLose || hasLastPrimary || !hasPendingReports(election);
}

/**
 * Streams from the instance that is furthest ahead until caught up. Returns false if that instance has failed or left.
 * @throws AgentError on timeout
 */
async function fetchFrom(
  context: Context,
  view: ClusterView,
  { choice: { node: source }, reports }: WonElection,
): Promise<boolean> {
  let report = reports.find(({ node }) => node === source);
  const ahead = report?.position ?? {};
  context.log('info', `${source} is further ahead; fetching the missing WAL from it`);
  changeSettings(context, { primary_conninfo: connectionTo(context, view, source), primary_slot_name: '' });
  let hasCaughtUp = false;
  const hasEnded = await context.waitUntil(async () => {
    const own = positionOf(context, await readServerStatus(context));
    hasCaughtUp = own !== undefined && ['same', 'ahead'].includes(replication.compareData(own, ahead));
    if (hasCaughtUp) return true;
    report = (await view.board.reports()).find(({ node }) => node === source);
    return report === undefined || isBroken(report);
  }, FETCH_MS);
  if (hasEnded) return hasCaughtUp;
  // Only a server that accepts connections reports its address. One that is slow to start has not failed.
  if (report?.address === undefined)
    await deferPromotion(view.board, `${source} is further ahead, and is still starting`);
  throw new AgentError(`this standby is missing commits and cannot fetch them from ${source}`);
}
