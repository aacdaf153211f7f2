import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, SupervisedProcess } from '@holdfast/agent-sdk';
import {
  ANOTHER_DATABASE,
  DAMAGE,
  type Damage,
  destructionProblem,
  isAnotherDatabase,
} from '../../shared/database/known-damage.ts';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { neverPromotedOf, refreshNeverPromoted } from '../../shared/database/never-promoted.ts';
import { directoryState, isBeingCreated } from '../../shared/database/new-database.ts';
import { identityOf } from '../../shared/database/server-programs.ts';
import { finishSetAside, setAside } from '../../shared/database/set-aside.ts';
import { LONG_RECOVERY_MS } from '../../shared/database/slow-servers.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { reloadedContext, saveParameters } from '../../shared/processes/background-context.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { fetchUnarchivedWal } from './archive-duty.ts';
import { changeSettings } from './auto-conf.ts';
import {
  type ClusterView,
  connectionTo,
  noteInHistory,
  publishReport,
  readClusterView,
  streamSettings,
} from './cluster-view.ts';
import { createReplica } from './create-replica.ts';
import { holdsForeignFiles, pgdataFullReason, readControl, removeForeignEntries } from './data-files.ts';
import { replayInIsolation, STOP_TIMEOUT_MS } from './isolated-replay.ts';
import { isBeingUpgraded } from './jobs.ts';
import { expectLatePrimary } from './late-primary.ts';
import {
  type DivergedWal,
  divergedWal,
  hasReplayedPastFork,
  keepDivergedWal,
  mayRestoreLostWal,
  walPastFork,
} from './lost-wal.ts';
import { isStartedAtBoot, isUnused, startFile, takeFromSystemd } from './packaged-cluster.ts';
import { type Context, isManaged, PARAMETERS } from './parameters.ts';
import { type Repair, reconcileStandby, resetStallTimer } from './reconcile-standby.ts';
import { recoveryOf, resetRecoveryProgress } from './recovery-progress.ts';
import { recoverySettings, unfinishedRecoveryReason } from './recovery-target.ts';
import { checkRebuild, PostponedError } from './rehearsal-facts.ts';
import {
  missingOnPrimary,
  prepareForRewind,
  replicationError,
  requireRewindPrivileges,
} from './remote-primary.ts';
import { followReplacement } from './replaced-data.ts';
import {
  dropHalfRewound,
  isHalfRewound,
  rewindTo,
  setDataAside,
  UnrewindableError,
  wasShutDownCleanly,
} from './rewind.ts';
import { announcePeer, notePeers } from './secure-replication.ts';
import { damageInLog, endOfServerLog, UNTRANSLATED } from './server-log.ts';
import { becomeStandby, isReady, isStandby, readServerStatus } from './server-status.ts';
import { maintainTls } from './server-tls.ts';
import { applyShared, writePassword } from './shared-configuration.ts';
import { answersQueries, configuredValue, logOf, startServer } from './start-server.ts';
import { clearWaiting, offerStoppedPrimary } from './stopped-primary.ts';
import { finishArchiving } from './wal-archive.ts';

/** Polling interval of the bring-up loop. */
const PAUSE_MS = 300;
/** How long a crashed primary stays down so that a standby can take over. */
const TAKEOVER_WAIT_MS = 15_000;
/** A primary that was shut down cleanly stays down for at most this long, waiting to be promoted again. */
const RESUME_MS = 30_000;
/** Number of attempts before a failure is reported to the cluster. */
const ATTEMPTS = 3;
const RETRY_MS = 5000;
const ROLE_WAIT_MS = 1000;
/** The longest pause of a repair that waits for another node. Each attempt scans the WAL. */
const POSTPONED_MS = 30_000;
const LOST_COMMITS =
  'this instance has commits that the primary lacks, although the promotion was recorded as lossless; ' +
  'check the mounts, or move its data aside with `holdfast db reinit`';

/**
 * Returns the background process that turns an empty, crashed or diverged data directory into a running standby. The
 * process outlives the action that started it, since the work can take hours.
 */
export function bringUpProcess({ runFolder, instance }: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(runFolder, `postgres-${instance}-bring-up.pid`) });
}

/** Returns why the last bring-up process failed, or undefined if it did not. */
export function failureOfBringUp(context: Context): string | undefined {
  const path = failurePath(context);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/** Saves a bring-up failure for the next monitor, and reports it to the other nodes. */
export async function recordFailure(context: Context, reason: string): Promise<void> {
  writeFileSync(failurePath(context), reason);
  context.log('error', reason);
  const { board } = await readClusterView(context);
  await board.report({ role: roleWhileDown(context), atMs: Date.now(), trouble: reason });
}

/** Stops the bring-up process and clears its state. */
export async function stopBringUp(context: Context): Promise<void> {
  await bringUpProcess(context).stop({ graceMs: 1000 });
  clearWaiting(context);
  rmSync(failurePath(context), { force: true });
}

/** Starts the bring-up process in the background. `need` is the repair that a running server requires. */
export async function startBringUp(context: Context, need?: Repair, delayMs = 0): Promise<void> {
  const { environment, runFolder, instance } = context;
  rmSync(failurePath(context), { force: true });
  resetStallTimer(context);
  clearWaiting(context);
  saveParameters(context);
  const args = ['--no-warnings', process.argv[1] ?? '', 'bring-up', ...(need ? [need] : [])];
  // Wait in a shell, because starting Node is most of the load that the delay is meant to postpone.
  const delayed = ['-c', `sleep ${delayMs / 1000}; exec "$0" "$@"`, process.execPath, ...args];
  await bringUpProcess(context).start({
    ...(delayMs > 0 ? { command: '/bin/sh', args: delayed } : { command: process.execPath, args }),
    env: environment,
    logFile: join(runFolder, `postgres-${instance}-bring-up.log`),
  });
}

/** The outcome of a bring-up step. */
type Step =
  | { readonly kind: 'running' | 'again' }
  | { readonly kind: 'waiting'; readonly reason: string; readonly pauseMs: number }
  /** The server cannot follow on its data. */
  | { readonly kind: 'damaged'; readonly damage: Damage };

/** A repair that is due. With `mustChange`, the data is rebuilt if it needs no rewind. */
interface PendingRepair {
  readonly damage: Damage;
  readonly mustChange: boolean;
}

const REPAIRS: Partial<Record<NonNullable<Repair>, PendingRepair>> = {
  rewind: { damage: 'diverged', mustChange: false },
  renew: { damage: 'log-removed', mustChange: true },
};

/** Returns once the server is running as a standby. @throws AgentError if that cannot be achieved */
export async function bringUp(first: Context, need: Repair): Promise<void> {
  let context = first;
  await (need ? stopPostgres(context, STOP_TIMEOUT_MS) : finishArchiving(context));
  const startMs = performance.now();
  let repair = need && REPAIRS[need];
  let wasRebuilt = need === 'renew';
  for (let failures = 0, postponements = 0; ;) {
    context = reloadedContext(PARAMETERS, context);
    // The server's role cannot be determined while the cluster is unavailable, so retry.
    const view = await readClusterView(context).catch(() => undefined);
    if (!view) {
      await pause(PAUSE_MS);
      continue;
    }
    try {
      const progress = { repair, waitedMs: performance.now() - startMs, mayResume: need === undefined };
      const step = await nextStep(context, view, progress).catch((error): Step => {
        if (!(error instanceof PostponedError)) throw error;
        // The pauses differ, so that two nodes that wait for each other do not try again together.
        const pauseMs = Math.min(POSTPONED_MS, RETRY_MS * ++postponements) * (0.5 + Math.random());
        return waiting(error.message, pauseMs);
      });
      if (step.kind === 'running') break;
      if (step.kind === 'waiting') await reportWaiting(context, view, step);
      else if (step.kind !== 'damaged') repair = undefined;
      else if (wasRebuilt)
        throw new AgentError(`the server exited during startup; see ${logOf(context)} and the server log`);
      else [wasRebuilt, repair] = [true, { damage: step.damage, mustChange: true }];
      await pause(step.kind === 'waiting' ? step.pauseMs : PAUSE_MS);
    } catch (error) {
      failures++;
      context.log('error', error instanceof Error ? error.message : String(error));
      if (failures >= ATTEMPTS) throw error;
      await pause(RETRY_MS);
    }
  }
  // The monitors report a server that refuses the agent.
  const facts = await readServerStatus(context).catch(() => undefined);
  await refreshNeverPromoted(context);
  if (!facts) return;
  await applyShared(context, true);
  const view = await readClusterView(context);
  // The monitors leave this out while there is no primary, and this server may be the next one.
  await Promise.all([announcePeer(context, view, facts), maintainTls(context, facts)]).catch(
    ({ message }: Error) => context.log('warn', message),
  );
  await reconcileStandby(context, view, facts);
}

function waiting(reason: string, pauseMs = PAUSE_MS): Step {
  return { kind: 'waiting', reason, pauseMs };
}

async function reportWaiting(
  context: Context,
  view: ClusterView,
  { reason: trouble, pauseMs }: Extract<Step, { kind: 'waiting' }>,
): Promise<void> {
  await refreshNeverPromoted(context);
  // A postponed repair has replaced the report that the view shows.
  await publishReport(pauseMs === PAUSE_MS ? view : await readClusterView(context), {
    role: roleWhileDown(context),
    atMs: Date.now(),
    trouble,
    ...neverPromotedOf(context),
    ...(trouble === LOST_COMMITS && { hasLostCommits: true }),
  });
}

/** Performs one bring-up step. @throws PostponedError, AgentError */
async function nextStep(
  context: Context,
  view: ClusterView,
  {
    repair,
    waitedMs,
    mayResume,
  }: { readonly repair: PendingRepair | undefined; readonly waitedMs: number; readonly mayResume: boolean },
): Promise<Step> {
  const { record, node, primary } = view;
  const { pgdata } = context.parameters;
  const replacement = await followReplacement(context, view);
  if (replacement) return replacement.wait === undefined ? { kind: 'again' } : waiting(replacement.wait);
  // Only the operator ends this state, by restarting the instance.
  if (view.own?.hasLostCommits) return waiting(LOST_COMMITS);
  finishSetAside(pgdata);
  if (isHalfRewound(context) && directoryState(pgdata) !== 'empty')
    await checkRebuild(context, view, 'unfinished');
  const dropped = dropHalfRewound(context);
  if (dropped) await noteInHistory(context, `moved the partly rewound data directory to ${dropped}`);
  if (isManaged(context)) await takeOverHost(context, view);
  const hasDatabase = directoryState(pgdata) === 'database';
  // A full disk must not keep the server from starting with its present rules.
  await (hasDatabase ? notePeers : announcePeer)(context, view).catch(({ message }: Error) =>
    context.log('warn', message),
  );
  if (!hasDatabase) return fillDirectory(context, view);
  const obstacle = await startObstacle(context, view);
  if (obstacle !== undefined) {
    // A server that was started by hand must not stay a second primary.
    if (primary && !isStandby(context)) await stopPostgres(context, STOP_TIMEOUT_MS);
    await view.board.setPromotionScore(undefined);
    return waiting(obstacle, RETRY_MS);
  }
  const isAwaited = waitedMs < RESUME_MS || record?.unfinished !== undefined || isBeingUpgraded(context);
  if (mayResume && isAwaited && (await offerStoppedPrimary(context, view))) return { kind: 'again' };
  clearWaiting(context);
  const wasPrimary = !isStandby(context);
  if (repair || (wasPrimary && record !== undefined && record.primary !== node)) {
    // Stop a server that was started by hand: it would be a second primary, and pg_rewind needs it stopped.
    if (postmasterPid(pgdata) !== undefined) await stopPostgres(context, STOP_TIMEOUT_MS);
    if (!primary?.position) return waiting('another instance was promoted but is not responding');
    const diverged = await divergedWal(context, view);
    if (diverged?.isUnexplained) return waiting(LOST_COMMITS);
    const refusal = await admissionProblem(context, connectionTo(context, view, primary.node));
    if (refusal !== undefined) return waiting(refusal, ROLE_WAIT_MS);
    const due = repair ?? { damage: 'diverged', mustChange: false };
    await rejoinPrimary(context, view, primary.node, { ...due, diverged });
    return { kind: 'again' };
  }
  const hasCrashed = wasPrimary && (await readControl(context)).state !== 'shut down';
  // A synchronous standby has every commit, and promoting it is faster than crash recovery.
  const yields = context.parameters.on_crash === 'switch' && (record?.acknowledgement.count ?? 0) > 0;
  if (hasCrashed && yields && waitedMs < TAKEOVER_WAIT_MS)
    return waiting('the server crashed; waiting for a standby to take over');
  return (await stepIfAhead(context, view)) ?? startStandby(context, view);
}

/** Prepares a host that may be newly installed, and moves the unused database of its package aside. */
async function takeOverHost(context: Context, { record }: ClusterView): Promise<void> {
  const { pgdata } = context.parameters;
  const { uid = process.getuid?.() ?? 0, gid = process.getgid?.() ?? 0 } = await identityOf(context);
  await writePassword(context, { uid, gid });
  if (startFile(context) !== undefined && isStartedAtBoot(context)) await takeFromSystemd(context);
  if (!record?.since || directoryState(pgdata) !== 'database' || missingFilesReason(pgdata)) return;
  if ((await readControl(context)).system in record.since || !(await isUnused(context))) return;
  await stopPostgres(context, STOP_TIMEOUT_MS);
  await noteInHistory(context, `moved the unused database of a new installation to ${setAside(pgdata)}`);
}

/** Builds a replica in a directory that holds no database. */
async function fillDirectory(context: Context, view: ClusterView): Promise<Step> {
  const { pgdata } = context.parameters;
  const { board, primary } = view;
  const state = directoryState(pgdata);
  if (state === 'other')
    throw new AgentError(`${pgdata} is not empty and is not a PostgreSQL data directory`);
  if (!primary) return waiting('the data directory has no database, and there is no primary to copy it from');
  if (primary.incomplete) return waiting(`the data of ${primary.node} is incomplete, and is not copied`);
  // These are the remains of an initdb that the agent did not start, so move them aside instead of deleting them.
  if (state === 'unfinished' && !isBeingCreated(pgdata)) {
    await checkRebuild(context, view, 'unfinished');
    await noteInHistory(context, `moved the unfinished data directory to ${setAside(pgdata)}`);
  }
  const connection = connectionTo(context, view, primary.node);
  const refusal = await admissionProblem(context, connection);
  if (refusal !== undefined) return waiting(refusal, ROLE_WAIT_MS);
  await board.report({ role: 'building', atMs: Date.now(), upstream: primary.node });
  await createReplica(context, connection);
  markAsStandby(context);
  return { kind: 'again' };
}

/** A refusal is no failure where the primary's monitor creates the role and admits the nodes. */
async function admissionProblem(context: Context, connection: string): Promise<string | undefined> {
  return isManaged(context) ? replicationError(context, connection) : undefined;
}

/** Returns why the data must be neither started nor changed until an operator has acted. */
async function startObstacle(context: Context, { primary }: ClusterView): Promise<string | undefined> {
  const missing = missingFilesReason(context.parameters.pgdata);
  if (missing !== undefined) return missing;
  if (primary?.position) {
    const own = { [(await readControl(context)).system]: { at: 0n, branches: [] } };
    if (isAnotherDatabase(own, primary)) return ANOTHER_DATABASE;
  }
  return unfinishedRecoveryReason(context);
}

/** Keeps a standby from serving changes that a promotion has left behind. Returns undefined if it may start. */
async function stepIfAhead(context: Context, view: ClusterView): Promise<Step | undefined> {
  const repair: Step = view.primary
    ? { kind: 'damaged', damage: 'diverged' }
    : waiting('this data and that of the last promotion have diverged; waiting for a primary');
  if (await hasReplayedPastFork(context, view)) return repair;
  const found = await walPastFork(context, view);
  if (found.length === 0 && !(await mayRestoreLostWal(context, view))) return undefined;
  // Every failover leaves a fork, so unreadable WAL is no sign of commits. It is replayed to find out, never skipped.
  const unread = found.filter(({ range }) => range?.last === undefined);
  const withCommits = found.filter((each) => !unread.includes(each) && each.bytes > 0n);
  if (withCommits.some(({ isUnexplained }) => isUnexplained)) return waiting(LOST_COMMITS);
  for (const each of withCommits) await keepDivergedWal(context, view, each);
  markAsStandby(context);
  const damage = await replayInIsolation(context, unread.at(-1)?.range?.timeline);
  if (damage) return { kind: 'damaged', damage };
  return (await hasReplayedPastFork(context, view)) ? repair : undefined;
}

/** Rewinds or rebuilds the data to follow the primary's timeline, saving and reporting any lost WAL. */
async function rejoinPrimary(
  context: Context,
  view: ClusterView,
  primary: string,
  { damage, mustChange, diverged }: PendingRepair & { readonly diverged: DivergedWal | undefined },
): Promise<void> {
  const connection = connectionTo(context, view, primary);
  const { board, node } = view;
  const guard = async (verifySource = async (): Promise<string | undefined> => undefined) => {
    const problem = await destructionProblem(board, { node, damage, step: 'rewind', verifySource });
    if (problem !== undefined) throw new PostponedError(`the repair waits, because ${problem}`);
  };
  await guard();
  await board.report({ role: 'building', atMs: Date.now(), upstream: primary });
  // Fail early on a full disk, where the rewind would fail and the data would be discarded needlessly.
  const diskError = pgdataFullReason(context);
  if (diskError !== undefined) throw new AgentError(diskError);
  await requireRewindPrivileges(context, connection);
  await guard(() => missingOnPrimary(context, connection));
  await prepareForRewind(context, connection);
  // Without a known fork, a rewind could discard anything.
  if (diverged && diverged.range === undefined) return rebuild(context, view, connection, damage);
  if (diverged) await keepDivergedWal(context, view, diverged);
  // pg_rewind would delete them, because the primary does not have them.
  if (holdsForeignFiles(context)) return rebuild(context, view, connection, damage);
  if (isStandby(context) && !(await wasShutDownCleanly(context))) {
    // A crashed standby must be recovered as a standby, so that it replays its WAL without writing any.
    markAsStandby(context);
    const found = await replayInIsolation(context, (await readControl(context)).timeline);
    if (found === 'corrupt') return rebuild(context, view, connection, found);
  }
  try {
    const isRewound = await rewindTo(context, connection);
    removeForeignEntries(context.parameters.pgdata);
    if (isRewound) await fetchUnarchivedWal(context, connection);
    if (isRewound) await noteInHistory(context, `rewound the data to follow ${primary}`);
    if (isRewound || !mustChange) return markAsStandby(context);
  } catch (error) {
    // Any other failure has modified nothing, and the rewind is tried again.
    if (!isHalfRewound(context) && !(error instanceof UnrewindableError)) throw error;
    context.log('warn', `${(error as Error).message}; rebuilding the standby`);
  }
  await rebuild(context, view, connection, isHalfRewound(context) ? 'unfinished' : damage);
}

async function rebuild(
  context: Context,
  view: ClusterView,
  connection: string,
  damage: Damage,
): Promise<void> {
  await checkRebuild(context, view, damage);
  await noteInHistory(
    context,
    `moved the old data directory to ${setDataAside(context)} to rebuild the replica, because ${DAMAGE[damage]}`,
  );
  await createReplica(context, connection);
  markAsStandby(context);
}

/** Starts the standby. @throws AgentError if it exits for any cause but known damage */
async function startStandby(
  context: Context,
  view: ClusterView,
  overrides: readonly string[] = [],
): Promise<Step> {
  const { pgdata } = context.parameters;
  const log = logOf(context);
  const logged = endOfServerLog(log);
  markAsStandby(context);
  expectLatePrimary(context, view);
  let followed = followWhileDown(context, view, '');
  const startMs = performance.now();
  resetRecoveryProgress(context);
  if (postmasterPid(pgdata) === undefined) await startServer(context, overrides);
  for (let missing = 0; missing < 10; await pause(PAUSE_MS)) {
    const wasReady = isReady(context);
    if (await answersQueries(context)) return { kind: 'running' };
    // Wait as long as the server lives: recovery may take long, and may need WAL that the primary has written since.
    missing = postmasterPid(pgdata) === undefined ? missing + 1 : 0;
    const now = await readClusterView(context).catch(() => view);
    followed = followWhileDown(reloadedContext(PARAMETERS, context), now, followed);
    if (now !== view && wasReady && missing === 0) {
      await reportNoSessions(context, now).catch(() => undefined);
      continue;
    }
    const isLong = performance.now() - startMs > LONG_RECOVERY_MS;
    // Keep the final position that a demotion has reported, because a promotion may be relying on it.
    if (now === view || (now.own?.cutAt !== undefined && !isLong)) continue;
    const trouble = `the server is still in recovery and does not accept connections; see ${log}`;
    const report = { atMs: Date.now(), ...recoveryOf(context), ...(isLong ? { trouble } : {}) };
    await publishReport(now, { role: 'stopped', ...report }).catch(() => undefined);
  }
  if (overrides.length === 0 && !/^(C|POSIX|en)?([._]|$)/.test(await configuredValue(context, 'lc_messages')))
    return startStandby(context, view, [UNTRANSLATED]);
  return { kind: 'damaged', damage: damageInLog(log, logged) };
}

/** Tells a standby that is waiting for this server's WAL that none will come. */
async function reportNoSessions(context: Context, view: ClusterView): Promise<void> {
  const { position, shown, cutAt, verified } = view.own ?? {};
  // Until the next promotion, the final position of a demotion can still prove that a standby has every commit.
  const isFinal = position && shown && cutAt !== undefined && cutAt === view.record?.revision;
  await view.board.setPromotionScore(undefined);
  await publishReport(view, {
    role: 'stopped',
    atMs: Date.now(),
    trouble: `the server has started, but opens no session; see ${logOf(context)}`,
    ...(isFinal && { position, shown, cutAt, stalled: true, ...(verified && { verified }) }),
  });
}

/** Points a server that is still in recovery at the primary. Returns the current settings as JSON. */
function followWhileDown(context: Context, view: ClusterView, present: string): string {
  if (!view.primary) return present;
  const settings = streamSettings(context, view, view.primary.node);
  const wanted = JSON.stringify(settings);
  if (wanted !== present) changeSettings(context, settings);
  return wanted;
}

/** Configures the data directory as a standby that has no upstream yet and can be rewound. */
function markAsStandby(context: Context): void {
  becomeStandby(context.parameters.pgdata);
  changeSettings(context, recoverySettings(context));
}

function failurePath({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.failure`);
}

function roleWhileDown({ parameters }: Context): 'empty' | 'stopped' {
  return directoryState(parameters.pgdata) === 'empty' ? 'empty' : 'stopped';
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
