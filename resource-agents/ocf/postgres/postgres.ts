import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  AgentError,
  ArgumentError,
  defineAgent,
  NotConfiguredError,
  ReplicationBoard,
  type replication,
} from '@holdfast/agent-sdk';
import { isOtherDatabase } from '@holdfast/replication';
import { refreshNeverPromoted } from '../../shared/database/never-promoted.ts';
import { directoryState } from '../../shared/database/new-database.ts';
import { readPeers } from '../../shared/database/peers.ts';
import { obstaclesTo } from '../../shared/database/rehearsal.ts';
import { identityOf, programDirectory } from '../../shared/database/server-programs.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { saveParameters } from '../../shared/processes/background-context.ts';
import { failWhileRunning, postmasterPid, serverProcesses } from '../../shared/processes/server-processes.ts';
import { changeSettings } from './auto-conf.ts';
import { beginBackupIfDue } from './backups.ts';
import { bringUpProcess, failureOfBringUp, startBringUp, stopBringUp } from './bring-up.ts';
import { isRecordedPrimary, publishReport, readClusterView, standbyName } from './cluster-view.ts';
import { readControl, shutdownId } from './data-files.ts';
import { examineFitnessIfDue } from './fitness.ts';
import { IdleServer } from './idle-server.ts';
import { hazardsOf, inspect } from './inspect.ts';
import { stopJobs } from './jobs.ts';
import { mayHaveLocalData } from './local-data.ts';
import { type Context, ownNode, PARAMETERS } from './parameters.ts';
import { promoteStandby } from './promote-standby.ts';
import { publishReadability, withdrawReadability } from './read-attribute.ts';
import { awaitSyncStandby, reconcilePrimary } from './reconcile-primary.ts';
import { reconcileStandby, stopWalReceiver } from './reconcile-standby.ts';
import { recoverySettings } from './recovery-target.ts';
import { rehearseIfDue } from './rehearsal-facts.ts';
import { honorReinitRequest } from './reinit.ts';
import { reloadServer } from './reload-server.ts';
import { runsReplacedData } from './replaced-data.ts';
import { ensureReplicationRole } from './roles.ts';
import { announcePeer, notePeers } from './secure-replication.ts';
import { becomeStandby, isStandby, readServerStatus, refusalIn, type ServerStatus } from './server-status.ts';
import { maintainTls } from './server-tls.ts';
import { setup } from './setup.ts';
import { applyShared } from './shared-configuration.ts';
import { stopPrimary } from './stop-primary.ts';
import { cleanShutdownOf, noteAnswer, wakeStoppedPrimary } from './stopped-primary.ts';

/** Maximum length of an `application_name`. PostgreSQL truncates longer ones. */
const MAX_NAME_LENGTH = 63;
/** Delay before a demoted primary restarts as a standby, so that it does not slow down the promotion. */
const PROMOTION_HEAD_START_MS = 500;

/** Resource agent for PostgreSQL with streaming replication. */
export const postgres = defineAgent({
  name: 'postgres',
  version: '1.0',
  shortText: 'PostgreSQL with streaming replication',
  longText:
    'Manages one PostgreSQL server on each node, one of them as the primary. Configure it as a clone with ' +
    'promotable=true and notify=true. The agent creates the standbys, manages synchronous replication, and ' +
    'promotes only a standby that has every acknowledged commit. An instance whose timeline has diverged is ' +
    'repaired with pg_rewind, or its data is moved aside and it is rebuilt; the data is never deleted. ' +
    'Requires PostgreSQL 13 or later.',
  parameters: PARAMETERS,
  pidFile: '${OCF_RESKEY_pgdata}/postmaster.pid',
  resident: true,
  times: {
    start: { timeoutMs: 60_000 },
    stop: { timeoutMs: 120_000 },
    promote: { timeoutMs: 60_000 },
    demote: { timeoutMs: 120_000 },
    notify: { timeoutMs: 30_000 },
    monitor: { timeoutMs: 30_000, intervalMs: 3000 },
  },

  async validate(context) {
    const { pgdata } = context.parameters;
    if (!pgdata.startsWith('/'))
      throw new NotConfiguredError(`parameter pgdata: "${pgdata}" is not an absolute path`);
    const name = standbyName(context, context.nodeName ?? '');
    // A truncated name would match no standby, so commits would either not wait or wait forever.
    if (name.length > MAX_NAME_LENGTH)
      throw new ArgumentError(
        `the application_name "${name}" of this standby exceeds the limit of ${MAX_NAME_LENGTH} characters: ` +
          'give the resource a shorter name',
      );
    programDirectory(context);
    await identityOf(context);
  },

  async monitor(context) {
    const { pgdata } = context.parameters;
    const idle = isRecurring(context) ? new IdleServer(context) : undefined;
    if (idle?.state) return idle.state;
    const isBringingUp = bringUpProcess(context).find() !== undefined;
    if (isBringingUp && idle) await bestEffort(context, () => publishReadability(context));
    if (isBringingUp) return 'running';
    if (postmasterPid(pgdata) === undefined) {
      const failure = failureOfBringUp(context);
      if (isRecurring(context)) await reportServerDown(context, failure ?? 'the server exited unexpectedly');
      // Throw so that `demote` still runs and turns the dead primary into a standby.
      if (context.operation === 'demote') throw new AgentError('the server exited unexpectedly');
      if (failure !== undefined) throw new AgentError(failure);
      const left = serverProcesses(pgdata);
      if (left.length > 0)
        throw new AgentError(
          `the postmaster has exited, but server processes are still running: ${left.join(' ')}`,
        );
      // Withdraw the report now: no other action may follow, and a stale primary report would block every promotion.
      if (context.isProbe || context.operation === 'stop')
        await bestEffort(context, () => new ReplicationBoard(context).withdraw());
      return 'stopped';
    }
    // A server reads standby.signal only when it starts, so the file does not prove that it has stopped writing.
    if (context.operation === 'demote' && isStandby(context))
      return (await readControl(context)).state === 'in production' ? 'promoted' : 'running';
    // Skip the query when verifying another action, which has just changed the server and has little time.
    if (context.operation !== 'monitor') return isStandby(context) ? 'running' : 'promoted';
    const facts = await statusOrFailure(context);
    noteAnswer(context, true);
    if (typeof facts === 'string') {
      if (isRecurring(context)) await applyShared(context, false);
      if (isRecurring(context)) await reportUnverified(context, facts);
      if (isRecurring(context)) await bestEffort(context, () => publishReadability(context));
      return isStandby(context) ? 'running' : 'promoted';
    }
    if (idle) await bestEffort(context, () => reconcile(context, facts, idle));
    if (idle) await bestEffort(context, () => publishReadability(context));
    return facts.recovery ? 'running' : 'promoted';
  },

  async start(context) {
    await bestEffort(context, () => withdrawReadability(context));
    await honorReinitRequest(context);
    await bestEffort(context, async () => {
      await announcePeer(context, { node: await ownNode(context), peers: await readPeers(context) });
    });
    // Report before the action ends, because a promotion may follow at once.
    if (directoryState(context.parameters.pgdata) === 'database')
      await bestEffort(context, () =>
        new ReplicationBoard(context).report({ role: 'stopped', atMs: Date.now(), recovering: true }),
      );
    await startBringUp(context);
    for (const hazard of await hazardsOf(context)) context.log('warn', hazard);
  },

  inspect,

  actions: { setup },

  // The monitors restart with the new parameters, and apply them.
  reload: async (context) => saveParameters(context),

  reloadService: reloadServer,

  async stop(context) {
    const keepsScore = restartsAsPrimary(context);
    await stopJobs(context);
    await stopBringUp(context);
    await stopPostgres(context);
    await bestEffort(context, async () => {
      const board = new ReplicationBoard(context);
      await Promise.all([board.withdraw(), keepsScore || board.setPromotionScore(undefined)]);
    });
  },

  promote: promoteStandby,

  async demote(context) {
    const isArchiving = await stopPrimary(context);
    await bestEffort(context, () => reportCleanShutdown(context, isArchiving));
    await startBringUp(context, undefined, isReplacedByOthers(context) ? PROMOTION_HEAD_START_MS : 0);
  },

  async notify(context) {
    if (context.meta('notify_operation') !== 'promote') return;
    const promoted = nodeToPromote(context);
    if (bringUpProcess(context).find() !== undefined) {
      if (promoted !== context.nodeName) wakeStoppedPrimary(context);
      return;
    }
    if (context.meta('notify_type') === 'pre') {
      const board = new ReplicationBoard(context);
      if (isStandby(context)) await stopWalReceiver(context, { board, record: await board.readRecord() });
      return;
    }
    const facts = await readServerStatus(context);
    if (facts.recovery) await reconcileStandby(context, await readClusterView(context), facts, promoted);
    else await awaitSyncStandby(context);
  },
});

function nodeToPromote(context: Context): string | undefined {
  return context.meta('notify_promote_uname')?.trim().split(/\s+/)[0] || undefined;
}

/** Returns true if another node is about to be promoted and has enough synchronous standbys without this one. */
function isReplacedByOthers(context: Context): boolean {
  const promoted = nodeToPromote(context);
  const otherStandbys = Number(context.meta('clone_max') ?? 0) - 2;
  return (
    promoted !== undefined &&
    promoted !== context.nodeName &&
    otherStandbys >= context.parameters.confirmations
  );
}

function isRecurring(context: Context): boolean {
  return context.operation === 'monitor' && context.intervalMs > 0;
}

/**
 * Queries the server. Returns the circumstance if it works but refuses the agent. @throws AgentError if it does not
 * respond, which leads to a failover
 */
async function statusOrFailure(context: Context): Promise<ServerStatus | string> {
  let problem: unknown;
  const tryQuery = () =>
    readServerStatus(context).catch((error: unknown) => {
      problem = error;
      return undefined;
    });
  let facts = await tryQuery();
  const answer = facts ?? (await refusalIn(context, problem));
  if (answer !== undefined) return answer;
  // With `on_crash=restart`, wait, because the postmaster recovers from a backend crash by itself.
  if (context.parameters.on_crash === 'restart')
    await context.waitUntil(async () => {
      facts ??= await tryQuery();
      return facts !== undefined;
    }, context.remainingMs / 2);
  if (facts) return facts;
  if (isRecurring(context)) await reportServerDown(context, 'the server is not responding');
  await bestEffort(context, async () => noteAnswer(context, false));
  failWhileRunning(problem);
}

async function reconcile(context: Context, found: ServerStatus, idle: IdleServer): Promise<void> {
  const view = await readClusterView(context);
  if (runsReplacedData(context, view, found)) return startBringUp(context);
  // Without a primary, a promotion is waiting for this monitor's report.
  const hasTime = !found.recovery || view.primary !== undefined;
  if (hasTime) await bestEffort(context, () => notePeers(context, view, found));
  const hasWritten = hasTime && (await applyShared(context, true));
  if (hasTime) await bestEffort(context, () => maintainTls(context, found));
  // `db restart` orders its steps by the pending settings in the next report.
  const { restartSettings } = hasWritten ? await readServerStatus(context).catch(() => found) : found;
  const facts = { ...found, restartSettings };
  await bestEffort(context, () => ensureReplicationRole(context, view, facts));
  const need = await (facts.recovery
    ? reconcileStandby(context, view, facts)
    : reconcilePrimary(context, view, facts));
  if (need) return startBringUp(context, need);
  const [rehearsed, isExamined] = await Promise.all([
    rehearseIfDue(context, view, facts),
    examineFitnessIfDue(context, view, facts),
    facts.recovery && refreshNeverPromoted(context),
  ]);
  await beginBackupIfDue(context, view, facts, rehearsed);
  if (isExamined) idle.remember(view, facts, rehearsed);
}

/** Withdraws the claims of the last report that need a connection to the server. */
async function reportUnverified(context: Context, circumstance: string): Promise<void> {
  await bestEffort(context, async () => {
    const view = await readClusterView(context);
    const own: Omit<replication.CopyReport, 'node'> = view.own ?? { role: 'stopped', atMs: Date.now() };
    const { upstream: _upstream, lag: _lag, lagMs: _lagMs, recovering: _recovering, ...last } = own;
    const reason = `the agent cannot verify or change anything ${circumstance}`;
    const steps = isStandby(context) ? (['promotion'] as const) : (['failover', 'copy'] as const);
    await publishReport(view, { ...last, obstacles: steps.flatMap((step) => obstaclesTo(step, reason)) });
  });
}

/** Returns true for a crashed primary that is to be restarted as the primary (`on_crash=restart`). */
function restartsAsPrimary(context: Context): boolean {
  const { on_crash: onCrash, pgdata } = context.parameters;
  return onCrash === 'restart' && postmasterPid(pgdata) === undefined && !isStandby(context);
}

/** Reports the server as down and clears its promotion score, unless it is to be restarted as the primary. */
async function reportServerDown(context: Context, reason: string): Promise<void> {
  await bestEffort(context, async () => {
    const board = new ReplicationBoard(context);
    await Promise.all([
      board.report({ role: 'stopped', atMs: Date.now(), trouble: reason }),
      restartsAsPrimary(context) || board.setPromotionScore(undefined),
    ]);
  });
}

/** Reports the final LSN after a clean shutdown, so that the next primary can be shown to have everything. */
async function reportCleanShutdown(context: Context, isArchiving: boolean): Promise<void> {
  const { pgdata } = context.parameters;
  // A crash leaves postmaster.pid behind. The monitor has reported that crash, or the next start will.
  const hasCrashed = !isArchiving && existsSync(join(pgdata, 'postmaster.pid'));
  const stopped = hasCrashed || isStandby(context) ? undefined : await cleanShutdownOf(context, isArchiving);
  if (!stopped) return;
  const { board, record, node } = await readClusterView(context);
  // The database of a new installation must stay as it is, or it could not be shown to be unused.
  if (record && stopped.report.position && isOtherDatabase(stopped.report.position, record)) return;
  const noted = record &&
    isRecordedPrimary(record, { ...stopped.report, node }) && {
      ...record,
      revision: record.revision + 1,
      shutdown: shutdownId(stopped.control),
      // Only a cluster that has recorded its replicas has no agent that would fail at this key.
      ...(record.hasHadReplica && mayHaveLocalData(context) && { hasLocalData: true as const }),
    };
  const present = noted && (await board.writeRecord(record, noted)) ? noted : record;
  const verified = noted && present === noted ? { verified: true as const } : {};
  await board.report({
    ...stopped.report,
    cutAt: present?.revision ?? 0,
    ...verified,
    ...(isArchiving && { archiving: true }),
  });
  // Mark it as a standby now, in case the rest of the demotion is interrupted.
  becomeStandby(pgdata);
  changeSettings(context, recoverySettings(context));
}

/** Runs work that uses the cluster, and only logs errors: an unavailable cluster is not a database failure. */
async function bestEffort(context: Context, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    context.log('warn', error instanceof Error ? error.message : String(error));
  }
}
