import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, SupervisedProcess } from '@holdfast/agent-sdk';
import { directoryState, isBeingCreated } from '../../shared/database/new-database.ts';
import { finishSetAside, setAside } from '../../shared/database/set-aside.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { changeSettings, RECOVERY_SETTINGS } from './auto-conf.ts';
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
import {
  type DivergedWal,
  divergedWal,
  hasReplayedPastFork,
  keepDivergedWal,
  walPastFork,
} from './lost-wal.ts';
import type { Context } from './parameters.ts';
import { type Repair, reconcileStandby, resetStallTimer } from './reconcile-standby.ts';
import { recoveryOf, resetRecoveryProgress } from './recovery-progress.ts';
import { checkRebuild } from './rehearsal-facts.ts';
import { prepareForRewind } from './remote-primary.ts';
import { dropHalfRewound, isHalfRewound, rewindTo, setDataAside, wasShutDownCleanly } from './rewind.ts';
import { endOfServerLog, environmentErrorInLog } from './server-log.ts';
import { becomeStandby, isStandby, readServerStatus } from './server-status.ts';
import { acceptsQueries, logOf, startServer } from './start-server.ts';
import { clearWaiting, offerStoppedPrimary } from './stopped-primary.ts';

/** Polling interval of the bring-up loop. */
const PAUSE_MS = 300;
/** How long a crashed primary stays down so that a standby can take over. */
const TAKEOVER_WAIT_MS = 15_000;
/** A primary that was shut down cleanly stays down for at most this long, waiting to be promoted again. */
const RESUME_MS = 30_000;
/** A recovery that takes longer is reported: it may be waiting for WAL that it cannot get. */
const LONG_RECOVERY_MS = 60_000;
/** Number of attempts before a failure is reported to the cluster. */
const ATTEMPTS = 3;
const RETRY_MS = 5000;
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
  const args = ['--no-warnings', process.argv[1] ?? '', 'bring-up', ...(need ? [need] : [])];
  // Wait in a shell, because starting Node is most of the load that the delay is meant to postpone.
  const delayed = ['-c', `sleep ${delayMs / 1000}; exec "$0" "$@"`, process.execPath, ...args];
  await bringUpProcess(context).start({
    ...(delayMs > 0 ? { command: '/bin/sh', args: delayed } : { command: process.execPath, args }),
    env: environment,
    logFile: join(runFolder, `postgres-${instance}-bring-up.log`),
  });
}

/** Returns once the server is running as a standby. @throws AgentError if that cannot be achieved */
export async function bringUp(context: Context, need: Repair): Promise<void> {
  const startMs = performance.now();
  if (need) await stopPostgres(context, STOP_TIMEOUT_MS);
  let pendingRepair = need === 'restart' ? undefined : need;
  let wasRebuilt = need === 'renew';
  for (let failures = 0; ; ) {
    // The server's role cannot be determined while the cluster is unavailable, so retry.
    const view = await readClusterView(context).catch(() => undefined);
    if (!view) {
      await pause(PAUSE_MS);
      continue;
    }
    try {
      const waitsFor = await nextStep(context, view, {
        need: pendingRepair,
        waitedMs: performance.now() - startMs,
        mayResume: need === undefined,
      });
      if (waitsFor === undefined) break;
      if (waitsFor === 'again') pendingRepair = undefined;
      else if (waitsFor === 'renew') {
        if (wasRebuilt)
          throw new AgentError(`the server exited during startup; see ${logOf(context)} and the server log`);
        wasRebuilt = true;
        pendingRepair = 'renew';
      } else {
        const flag = waitsFor === LOST_COMMITS ? { hasLostCommits: true as const } : {};
        await publishReport(view, {
          role: roleWhileDown(context),
          atMs: Date.now(),
          trouble: waitsFor,
          ...flag,
        });
      }
      await pause(PAUSE_MS);
    } catch (error) {
      failures++;
      context.log('error', error instanceof Error ? error.message : String(error));
      if (failures >= ATTEMPTS) throw error;
      await pause(RETRY_MS);
    }
  }
  await reconcileStandby(context, await readServerStatus(context));
}

/**
 * Performs one bring-up step. Returns a reason to wait, `again` after making progress, `renew` if the server cannot
 * follow on its data, or undefined once it is running.
 */
async function nextStep(
  context: Context,
  view: ClusterView,
  {
    need,
    waitedMs,
    mayResume,
  }: { readonly need: Repair; readonly waitedMs: number; readonly mayResume: boolean },
): Promise<string | undefined> {
  const { record, node, primary } = view;
  const connection = primary && connectionTo(context, view, primary.node);
  const { pgdata } = context.parameters;
  // Only the operator ends this state, by restarting the instance.
  if (view.own?.hasLostCommits) return LOST_COMMITS;
  finishSetAside(pgdata);
  if (isHalfRewound(context)) await checkRebuild(context, view);
  const dropped = dropHalfRewound(context);
  if (dropped) await noteInHistory(context, `moved the partly rewound data directory to ${dropped}`);
  const state = directoryState(pgdata);
  if (state === 'other')
    throw new AgentError(`${pgdata} is not empty and is not a PostgreSQL data directory`);
  if (state !== 'database') {
    if (connection === undefined)
      return 'the data directory has no database, and there is no primary to copy it from';
    // These are the remains of an initdb that the agent did not start, so move them aside instead of deleting them.
    if (state === 'unfinished' && !isBeingCreated(pgdata)) {
      await checkRebuild(context, view);
      await noteInHistory(context, `moved the unfinished data directory to ${setAside(pgdata)}`);
    }
    await view.board.report({ role: 'building', atMs: Date.now(), upstream: primary?.node ?? '' });
    await createReplica(context, connection);
    return 'again';
  }
  if (mayResume && waitedMs < RESUME_MS && (await offerStoppedPrimary(context, view))) return 'again';
  clearWaiting(context);
  const wasPrimary = !isStandby(context);
  const mayDiffer = need !== undefined || (wasPrimary && record !== undefined && record.primary !== node);
  if (mayDiffer) {
    // Stop a server that was started by hand: it would be a second primary, and pg_rewind needs it stopped.
    if (postmasterPid(pgdata) !== undefined) await stopPostgres(context, STOP_TIMEOUT_MS);
    if (!primary?.position || connection === undefined)
      return 'another instance was promoted but is not responding';
    const diverged = await divergedWal(context, view);
    if (diverged?.isUnexplained) return LOST_COMMITS;
    const holder = view.reports.find(({ hasLostCommits }) => hasLostCommits);
    // Pause, because each attempt scans the WAL.
    if (holder)
      return pause(RETRY_MS).then(
        () => `the repair waits, because ${holder.node} has commits that the primary lacks`,
      );
    await view.board.report({ role: 'building', atMs: Date.now(), upstream: primary.node });
    await rejoinPrimary(context, view, connection, { need, diverged });
    return 'again';
  }
  const hasCrashed = wasPrimary && (await readControl(context)).state !== 'shut down';
  // A synchronous standby has every commit, and promoting it is faster than crash recovery.
  const yields = context.parameters.on_crash === 'switch' && (record?.acknowledgement.count ?? 0) > 0;
  if (hasCrashed && yields && waitedMs < TAKEOVER_WAIT_MS)
    return 'the server crashed; waiting for a standby to take over';
  return (await stepIfAhead(context, view)) ?? ((await startStandby(context, view)) ? undefined : 'renew');
}

/** Keeps a standby from serving changes that a promotion has left behind. Returns undefined if it may start. */
async function stepIfAhead(context: Context, view: ClusterView): Promise<string | undefined> {
  const repair = view.primary
    ? 'renew'
    : 'this data and that of the last promotion have diverged; waiting for a primary';
  if (await hasReplayedPastFork(context, view)) return repair;
  const found = await walPastFork(context, view);
  if (found.length === 0) return undefined;
  // Every failover leaves a fork, so unreadable WAL is no sign of commits. It is replayed to find out, never skipped.
  const unread = found.filter(({ range }) => range?.last === undefined);
  const withCommits = found.filter((each) => !unread.includes(each) && each.bytes > 0n);
  if (withCommits.some(({ isUnexplained }) => isUnexplained)) return LOST_COMMITS;
  for (const each of withCommits) await keepDivergedWal(context, view, each);
  markAsStandby(context);
  if (!(await replayInIsolation(context, unread.at(-1)?.range?.timeline))) return 'renew';
  return (await hasReplayedPastFork(context, view)) ? repair : undefined;
}

/** Rewinds or rebuilds the data to follow the primary's timeline, saving and reporting any lost WAL. */
async function rejoinPrimary(
  context: Context,
  view: ClusterView,
  connection: string,
  { need, diverged }: { readonly need: Repair; readonly diverged: DivergedWal | undefined },
): Promise<void> {
  // Fail early on a full disk, where the rewind would fail and the data would be discarded needlessly.
  const diskError = pgdataFullReason(context);
  if (diskError !== undefined) throw new AgentError(diskError);
  await prepareForRewind(context, connection);
  // Without a known fork, a rewind could discard anything.
  if (diverged && diverged.range === undefined) return rebuild(context, view, connection);
  if (diverged) await keepDivergedWal(context, view, diverged);
  // pg_rewind would delete them, because the primary does not have them.
  if (holdsForeignFiles(context)) return rebuild(context, view, connection);
  if (isStandby(context) && !(await wasShutDownCleanly(context))) {
    // A crashed standby must be recovered as a standby, so that it replays its WAL without writing any.
    markAsStandby(context);
    await replayInIsolation(context, (await readControl(context)).timeline);
  }
  try {
    // With `renew`, rebuild even if no rewind was needed, because the primary lacks the required WAL.
    const isRewound = await rewindTo(context, connection);
    removeForeignEntries(context.parameters.pgdata);
    if (isRewound) await noteInHistory(context, `rewound the data to follow ${view.primary?.node}`);
    if (isRewound || need !== 'renew') {
      markAsStandby(context);
      return;
    }
  } catch (error) {
    // If the rewind has modified nothing yet, rethrow so that it is retried. Otherwise rebuild.
    if (!isHalfRewound(context)) throw error;
    context.log('warn', `${(error as Error).message}; rebuilding the standby`);
  }
  await rebuild(context, view, connection);
}

async function rebuild(context: Context, view: ClusterView, connection: string): Promise<void> {
  await checkRebuild(context, view);
  await noteInHistory(
    context,
    `moved the old data directory to ${setDataAside(context)} to rebuild the replica`,
  );
  await createReplica(context, connection);
  markAsStandby(context);
}

/** Starts the standby. Returns false if it exits because of its data. @throws AgentError for any other cause */
async function startStandby(context: Context, view: ClusterView): Promise<boolean> {
  const { pgdata } = context.parameters;
  const log = logOf(context);
  const logged = endOfServerLog(log);
  markAsStandby(context);
  let followed = followWhileDown(context, view, '');
  const startMs = performance.now();
  resetRecoveryProgress(context);
  if (postmasterPid(pgdata) === undefined) await startServer(context);
  for (let missing = 0; missing < 10; await pause(PAUSE_MS)) {
    if (await acceptsQueries(context)) return true;
    // Wait as long as the server lives: recovery may take long, and may need WAL that the primary has written since.
    missing = postmasterPid(pgdata) === undefined ? missing + 1 : 0;
    const now = await readClusterView(context).catch(() => view);
    followed = followWhileDown(context, now, followed);
    const isLong = performance.now() - startMs > LONG_RECOVERY_MS;
    // Keep the final position that a demotion has reported, because a promotion may be relying on it.
    if (now === view || (now.own?.cutAt !== undefined && !isLong)) continue;
    const trouble = `the server is still in recovery and does not accept connections; see ${log}`;
    const report = { atMs: Date.now(), ...recoveryOf(context), ...(isLong ? { trouble } : {}) };
    await publishReport(now, { role: 'stopped', ...report }).catch(() => undefined);
  }
  const problem = environmentErrorInLog(log, logged);
  if (problem !== undefined) throw new AgentError(`the server failed to start: ${problem}`);
  return false;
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
  changeSettings(context, RECOVERY_SETTINGS);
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
