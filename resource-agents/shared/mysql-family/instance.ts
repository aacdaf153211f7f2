import { rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError, type AgentState, ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { unfitReasons } from '@holdfast/replication';
import { diskFullReason, hasAmpleSpace } from '../database/disk-space.ts';
import { confirmedLacks } from '../database/lacks.ts';
import { neverPromotedOf, refreshNeverPromoted } from '../database/never-promoted.ts';
import { obstaclesTo } from '../database/rehearsal.ts';
import { dataEntries, finishSetAside } from '../database/set-aside.ts';
import { LONG_RECOVERY_MS, toleranceMs } from '../database/slow-servers.ts';
import { modeOf, noteReplicas } from '../database/synchronous-mode.ts';
import { failWhileRunning } from '../processes/server-processes.ts';
import { Addresses } from './addresses.ts';
import { choosePrimary, refusalText, SCORE } from './choose-primary.ts';
import {
  admitReplicas,
  admitReplicasUnseen,
  closeReservedSessions,
  endLockout,
  reserveSessions,
} from './commit-deadlock.ts';
import { consumeSavedProof, hasProof, saveProofForRestart } from './completeness.ts';
import { hasDatabase, isEmpty, keepIfWritten, makeEmptyDatabase } from './data-directory.ts';
import {
  clearDeferredStart,
  deferralOf,
  deferStart,
  hasDeferralExpired,
  isStartDeferred,
} from './deferred-start.ts';
import { ensureReplicating } from './ensure-replicating.ts';
import { filterReason } from './filters.ts';
import type { Context, SqlClient } from './flavor.ts';
import { findHangingCommits } from './hanging-commits.ts';
import { checkBeforeStart } from './inspect.ts';
import { rememberWritable, wasWritable } from './last-role.ts';
import {
  compareWithPrimary,
  isAnotherDatabase,
  isVerified,
  readRecordFor,
  refusalToFollow,
  wasGivenUp,
} from './lineage.ts';
import { LOST_POSITION, retryOrGiveUp } from './lost-position.ts';
import { missingFilesReason } from './missing-files.ts';
import { findOutsideReplicas, outsideReplicaReason } from './outside-replicas.ts';
import { canRebuild, discardData, needsRebuild, rebuildMarker, recordLoss, resetData } from './rebuild.ts';
import { drainRelayLog, hasLostPosition, isDraining, readReplicationState } from './replication-state.ts';
import { admitPeers } from './replication-user.ts';
import { mirrorEvents } from './scheduled-events.ts';
import { cancelSeeding, continueSeeding, isSeededInTerm, isSeeding, seedingFailure } from './seed-replica.ts';
import { countFollowing, reconcileSemiSync } from './semi-sync.ts';
import {
  hasSpaceToStart,
  isRecovering,
  isServing,
  killIfHung,
  markRecovered,
  recoveringForMs,
  refuseForeignServer,
  serverOn,
  serverProcess,
  startServer,
  stopForeign,
  stopServer,
} from './server.ts';
import { describeServer } from './server-report.ts';
import type { ReplicationState } from './server-state.ts';
import { offeredTls } from './server-tls.ts';
import { applyRelayLog, clientSessions } from './sessions.ts';
import { AnsweredError, RefusedError, Sql, TooManyConnectionsError } from './sql.ts';
import { findStartObstacle } from './start-obstacle.ts';
import { volumesOf } from './volumes.ts';

/** Delay of the promotion score's removal at a stop, so that the transition it triggers does not delay a promotion. */
const STOP_DELAY_MS = 5000;

/** Milliseconds that each monitor waits for a replica to apply its relay log. */
const MONITOR_APPLY_MS = 6000;
/** Milliseconds of the stop timeout reserved for the shutdown, after the relay log is applied. */
const SHUTDOWN_MS = 30_000;
/** Milliseconds for which a server in crash recovery can hold up the promotion of a last primary that has crashed. */
const RECOVERY_MS = 300_000;

/** Milliseconds between two connections to a server that does not respond. */
const RETRY_MS = 100;

const REFUSAL = 'cannot promote any replica: ';

/** A failure that only a restart of the resource can fix, such as data that has diverged from the primary. */
class NeedsRestartError extends AgentError {}

function warningOf(error: unknown): string {
  if (error instanceof TooManyConnectionsError)
    return 'too many connections: the connection reserved for administrators is also in use';
  if (error instanceof RefusedError) return 'the server denies access to admin_user: check admin_password';
  return error instanceof AnsweredError
    ? `the agent cannot read the state of the server: ${error.message}`
    : 'the server is not responding';
}

/** The database instance on this node: its server process and its role in replication. */
export class Instance {
  readonly #context: Context;
  readonly board: ReplicationBoard;
  readonly addresses: Addresses;
  readonly sql: SqlClient;

  constructor(context: Context) {
    this.#context = context;
    this.board = new ReplicationBoard(context);
    this.addresses = new Addresses(context);
    this.sql = new Sql(context);
  }

  /** Returns the instance's state. A recurring monitor also reconciles replication with the other nodes. */
  async monitor(): Promise<AgentState> {
    const context = this.#context;
    const isRecurring = context.operation === 'monitor' && !context.isProbe;
    const isStopping = context.operation === 'demote' || context.operation === 'stop';
    if (await this.#hasForeignServer()) {
      if (isStopping) await stopForeign(context);
      else {
        await this.#bestEffort(() => this.#reportStopped());
        refuseForeignServer(context);
      }
    }
    if (isStartDeferred(context)) {
      if (isRecurring) await this.#resumeDeferredStart();
      return 'running';
    }
    const mayHang = isStopping && !isRecovering(context) && serverProcess(context).find() !== undefined;
    if (mayHang && (await killIfHung(context)) && context.operation === 'stop') await this.#withdraw();
    const awaitsRestart = async () => isRecurring && context.flavor.seeding.resumeAfterExit?.(context);
    if (serverProcess(context).find() === undefined) {
      if (await awaitsRestart()) return 'running';
      // Withdraw the report even in a probe: no other action may follow, and a stale primary report blocks promotions.
      await this.#bestEffort(() => this.#reportStopped());
      // Cancel transfers here: no stop is run for a dead server, and the next start deletes a restore's directory.
      if (!context.isProbe) await this.#cancelTransfers();
      // A dead server accepts no writes, so the demotion has succeeded. A stop follows.
      return context.operation === 'demote' ? 'running' : 'stopped';
    }
    if (isRecovering(context)) {
      // Report `running` during crash recovery, so that others can be promoted. If recovery fails, the server exits.
      if (!isRecurring) return 'running';
      const serves = await isServing(context).catch((error: Error) => error);
      if (serves !== true) {
        if (serves) await this.#bestEffort(() => this.#reportDown(warningOf(serves)));
        else await this.#reportRecovering(recoveringForMs(context));
        return 'running';
      }
      markRecovered(context);
      await this.#join();
      if (isRecovering(context)) return 'running';
    }
    let state: ReplicationState;
    try {
      state = await (isStopping ? readReplicationState(this.sql) : this.#readDespiteStall());
    } catch (error) {
      if (await awaitsRestart()) return 'running';
      const isAlive = error instanceof AnsweredError && dataEntries(context.parameters.datadir).length > 0;
      const warning = warningOf(error);
      // Report even if the monitor fails, or the stale report would count until the stop, which may take long.
      if (isRecurring) await this.#bestEffort(() => this.#reportNoConnection(warning, isAlive));
      // A refusal is not a failure: the next primary would have the same clients, limit and password.
      if (!isAlive) failWhileRunning(error);
      return wasWritable(context) ? 'promoted' : 'running';
    }
    rememberWritable(context, state.isWritable);
    if (isRecurring)
      await this.#bestEffort(() =>
        state.isWritable ? this.#reconcilePrimary(state) : this.#reconcileReplica(state),
      );
    return state.isWritable ? 'promoted' : 'running';
  }

  /**
   * Whether a server that was started by hand uses the cluster's data. It lacks the options that keep it from writing
   * and protect its commits, so it counts as failed. Until the first promotion, it is left alone as a server to be
   * adopted.
   */
  async #hasForeignServer(): Promise<boolean> {
    const context = this.#context;
    if (serverProcess(context).find() !== undefined || serverOn(context.parameters.datadir) === undefined)
      return false;
    return serverProcess(context).strays().length === 0 && (await this.board.readRecord()) !== undefined;
  }

  /** Reads the server's state. A server that stands still for no longer than the tolerance has not failed. */
  async #readDespiteStall(): Promise<ReplicationState> {
    const context = this.#context;
    const endMs = performance.now() + Math.min(toleranceMs(context), context.remainingMs);
    for (;;) {
      try {
        return await readReplicationState(this.sql);
      } catch (error) {
        const isFull = error instanceof TooManyConnectionsError && wasWritable(context);
        if (isFull && (await admitReplicasUnseen(context, await this.board.reports())))
          return readReplicationState(this.sql);
        const isFinal = error instanceof RefusedError || serverProcess(context).find() === undefined;
        if (isFinal) throw error;
        if (wasWritable(context) && (await endLockout(context))) return readReplicationState(this.sql);
        if (performance.now() > endMs) throw error;
        await sleep(RETRY_MS);
      }
    }
  }

  /**
   * Republishes the last report with a warning. An unreachable replica is not complete and not promotable. A failed
   * primary gives up its score as a dead one does, or the cluster would promote it again after its crash recovery.
   */
  async #reportNoConnection(warning: string, isAlive: boolean): Promise<void> {
    const last = (await this.board.reports()).find(({ node }) => node === this.#context.nodeName);
    if (!wasWritable(this.#context) || (!isAlive && (await this.#canReplicaTakeOver())))
      await this.board.setPromotionScore(undefined);
    if (!last) return this.board.report({ role: 'stopped', atMs: Date.now(), trouble: warning });
    const { cutAt: _cut, lagMs: _ms, lagBytes: _bytes, applying: _applying, ...known } = last;
    const unfit = last.role === 'replica' ? ({ incomplete: true, stalled: true } as const) : {};
    await this.board.report({ ...known, ...unfit, trouble: warning });
  }

  /** Starts the server as a replica, replicating from the primary if there is one. */
  async start(): Promise<void> {
    finishSetAside(this.#context.parameters.datadir);
    await checkBeforeStart(this.#context, this.board);
    // The other servers then admit this node while its own starts.
    await this.#bestEffort(async () => void (await this.addresses.announce()));
    if (await this.board.takeReinitRequest(() => this.#canRebuild()))
      await discardData(this.#context, this.board);
    if (!(await this.#canReplicaTakeOver())) return this.#bringUp();
    this.#context.log('info', 'the start is deferred so that a replica with all commits can be promoted');
    deferStart(this.#context);
  }

  async #canRebuild(): Promise<boolean> {
    const source = await this.#primaryAddress();
    return source !== undefined && canRebuild(this.#context, this.board, source, 'requested');
  }

  /** Applies a new password. A failure would restart the server, so the monitors retry and report it instead. */
  async reload(): Promise<void> {
    if (isEmpty(this.#context) || isStartDeferred(this.#context)) return;
    await this.#bestEffort(async () => admitPeers(this.#context, this, await readReplicationState(this.sql)));
  }

  /** Follows a new primary at once, because its commits would otherwise wait for this replica's next monitor. */
  async notify(): Promise<void> {
    const context = this.#context;
    if (context.meta('notify_type') !== 'post' || context.meta('notify_operation') !== 'promote') return;
    if (isStartDeferred(context) || isRecovering(context) || isEmpty(context) || wasWritable(context)) return;
    if (serverProcess(context).find() === undefined) return;
    await this.#bestEffort(async () => {
      const state = await readReplicationState(this.sql);
      if (!state.isWritable) await this.#reconcileReplica(state);
    });
  }

  /** Starts the server, or leaves that to the monitors while something is in the way. */
  async #bringUp(): Promise<void> {
    const context = this.#context;
    const hasPrimary = (await this.#primaryAddress()) !== undefined;
    const obstacle = await findStartObstacle(context, this.board, { hasPrimary });
    if (obstacle !== undefined) {
      if (obstacle !== deferralOf(context)) context.log('warn', `the start is deferred: ${obstacle}`);
      deferStart(context, obstacle);
      return this.#bestEffort(() => this.#reportDown(`the server was not started: ${obstacle}`));
    }
    clearDeferredStart(context);
    await makeEmptyDatabase(context);
    // Unless the primary has every acknowledged commit, this recovery could roll back the only copy of one.
    const mayRollBack =
      context.parameters.synchronous !== 'off' &&
      hasPrimary &&
      !wasGivenUp(context.nodeName ?? '', await this.board.readRecord());
    await this.#reportRecovering(0);
    if (await startServer(context, mayRollBack ? context.flavor.rollbackOptions : [])) await this.#join();
    else {
      context.log('warn', 'the server is not ready yet: another instance may be promoted');
      await this.board.setPromotionScore(undefined);
    }
  }

  /** Whether this node was the primary and a replica with all commits can take over, which is faster than recovery. */
  async #canReplicaTakeOver(): Promise<boolean> {
    const record = await this.board.readRecord();
    if (!record || record.primary !== this.#context.nodeName || record.acknowledgement.count === 0)
      return false;
    const reports = await this.board.reports();
    const replicas = reports.flatMap((each) =>
      each.node === record.primary ? [] : { ...each, cutAt: record.revision },
    );
    return choosePrimary(this.#context, record, replicas).kind === 'chosen';
  }

  /** Completes a deferred start, once a new primary exists or the wait for one has timed out. */
  async #resumeDeferredStart(): Promise<void> {
    const context = this.#context;
    const givesWay = deferralOf(context) === undefined && !hasDeferralExpired(context);
    try {
      if (!givesWay || (await this.#primaryAddress()) !== undefined) await this.#bringUp();
    } catch (error) {
      // Nothing has been started, and an unavailable cluster is not a database failure.
      if (!isStartDeferred(context) || !(error instanceof AgentError)) throw error;
      context.log('warn', error.message);
    }
  }

  /** Completes a deferred start of a former primary that the cluster has decided to promote again. */
  async startIfDeferred(): Promise<void> {
    if (isStartDeferred(this.#context)) await this.#bringUp();
  }

  async stop(): Promise<void> {
    clearDeferredStart(this.#context);
    await this.#cancelTransfers();
    await this.#bestEffort(() => this.#applyRelayLog());
    await closeReservedSessions(this.#context);
    await stopServer(this.#context);
    await this.#withdraw();
  }

  async #cancelTransfers(): Promise<void> {
    await Promise.all([
      cancelSeeding(this.#context),
      this.#context.flavor.seeding.stopServing?.(this.#context),
    ]);
  }

  /** Applies the relay log, which the next start may delete. Waits only briefly if a primary has that data. */
  async #applyRelayLog(): Promise<void> {
    const context = this.#context;
    if (isRecovering(context) || isEmpty(context) || !this.#hasDiskSpace()) return;
    if (serverProcess(context).find() === undefined) return;
    const hasPrimary = (await this.#primaryAddress().catch(() => undefined)) !== undefined;
    const state = await applyRelayLog(
      context,
      this.sql,
      hasPrimary ? MONITOR_APPLY_MS : context.remainingMs - SHUTDOWN_MS,
    );
    if (hasProof(context, state)) saveProofForRestart(context, state);
    await context.flavor.prepareShutdown?.(context, this.sql);
  }

  async #withdraw(): Promise<void> {
    await this.#bestEffort(async () => {
      await this.board.withdraw();
      await this.board.setPromotionScore(undefined, STOP_DELAY_MS);
    });
  }

  /** Joins replication once the server accepts connections. */
  async #join(): Promise<void> {
    const context = this.#context;
    const state = await readReplicationState(this.sql);
    if (!isEmpty(context) && !(await context.flavor.prepareData(context, this, state))) return;
    await this.addresses.publish();
    await this.addresses.announce(offeredTls(context, state));
    const source = await this.#primaryAddress();
    await consumeSavedProof(context, this.sql, { state, hasPrimary: source !== undefined });
    // If the data directory is empty, a requested rebuild has already moved the data aside, so clear the request.
    if (isEmpty(context)) rmSync(rebuildMarker(context), { force: true });
    else if (source !== undefined) {
      const needs = await needsRebuild(context, this.board, source);
      if (needs === 'yes') await resetData(context, this.board, source);
      else if (needs === 'no') await recordLoss(context, this.board, 0n);
    }
    await this.#reconcileReplica(await readReplicationState(this.sql));
  }

  /** Runs the primary's monitor: publishes its position and maintains semi-synchronous replication. */
  async #reconcilePrimary(state: ReplicationState): Promise<void> {
    const found = await readRecordFor(this.#context, this.board, state.position, { mayAdopt: false });
    // Only a promotion creates the record, and replicas acknowledge only while it lists them, so force a restart.
    if (!found) throw new NeedsRestartError('the server is writable, but there is no replication record');
    if (found.primary !== this.#context.nodeName) {
      // The monitor reports `promoted`, so the cluster sees two promoted instances and demotes this one.
      this.#context.log('warn', 'this instance was made writable outside the cluster');
      return;
    }
    const reports = await this.board.reports();
    const following = countFollowing(this.#context, found, state, reports);
    const record = await noteReplicas(this.#context, this.board, found, { following, confirmations: 1 });
    if (!record) return;
    const mode = modeOf(this.#context, record);
    const hang = await findHangingCommits(this.#context, this.sql, state.gtid);
    const outsiders = await findOutsideReplicas(this.#context, this.sql, state, reports);
    const { clients } = await this.sql.query(
      `select count(*) as clients from information_schema.processlist where ${clientSessions(this.#context)}`,
    );
    await this.#report(state, 'primary', {
      switchoverCosts:
        clients === '0' ? [] : [`the switchover ends ${clients} client session${clients === '1' ? '' : 's'}`],
      obstacles: [
        ...obstaclesTo('commits', hang?.reason),
        ...obstaclesTo('failover', outsideReplicaReason(outsiders)),
      ],
    });
    // Lower the score before clients hang: on a full disk the server blocks until there is space.
    await this.board.setPromotionScore(
      this.#hasDiskSpace() && !hang?.needsSwitchover ? SCORE.promoted : SCORE.full,
    );
    // Listing another replica that has not applied the recorded position yet would make the primary unsafe to lose.
    const { count, among } = record.acknowledgement;
    const mayBeListed = ({ node, sync, position = {} }: replication.CopyReport) =>
      count === 0 || sync === 'waits' || among.includes(node) || !replication.isOutdated(position, record);
    await reconcileSemiSync(
      this.#context,
      this,
      { ...state, mode, hasOutsideReplica: outsiders.length > 0 },
      reports.filter(mayBeListed),
    );
    await reserveSessions(this.#context);
    if (mode === 'strict') await admitReplicas(this.#context, state, reports);
    await this.#context.flavor.seeding.serve?.(this.#context);
    const mayFallBack = mode === 'on';
    // A replica that reports this node as its source may be unable to connect.
    const isAlone =
      !reports.some(({ upstream }) => upstream === record.primary) ||
      (mayFallBack && (state.acknowledging === 0 || !state.waits));
    if (!isAlone) return this.board.advanceRecord(record, reports);
    // Read the position again, because this monitor may have just let commits continue without a replica.
    const { position, waits, unsynced } = await readReplicationState(this.sql);
    if (waits || unsynced.length > 0) return;
    if ((await this.#context.flavor.isPositionDurable?.(this.sql)) === false) return;
    if (mayFallBack) await this.board.recordLonePosition(position, reports);
    else await this.board.advanceRecord(record, reports);
  }

  /** Makes a replica replicate from the primary, or seeds it. Without a primary, reports its position. */
  async #reconcileReplica(state: ReplicationState): Promise<void> {
    const context = this.#context;
    keepIfWritten(context, state.gtid);
    const primary = await this.#primaryReport();
    if (primary && context.operation !== 'notify') await refreshNeverPromoted(context);
    const source = primary && (await this.addresses.of(primary.node));
    const term = isEmpty(context) ? (await this.board.readRecord())?.term : undefined;
    const isOutdated = source !== undefined && term !== undefined && !isSeededInTerm(context, term);
    if (isOutdated && isSeeding(context)) await cancelSeeding(context);
    if (isSeeding(context)) {
      await this.#reportBuilding();
    } else if (source === undefined) {
      await this.#awaitPromotion(state);
    } else if (isEmpty(context)) {
      await this.board.setPromotionScore(undefined);
      await this.#reportBuilding();
      if (await continueSeeding(context, { address: source, term }))
        await this.#follow(await readReplicationState(this.sql), source, primary);
    } else if (state.upstream?.isHeld) {
      // Commits must not depend on a replica that will not apply them.
      const leaves = state.acknowledges && !state.upstream.isApplying;
      await this.#report(leaves ? await drainRelayLog(this.sql, 0) : state, 'replica');
      await this.board.setPromotionScore(undefined);
    } else if (isDraining(state) && state.upstream?.address !== source) {
      // A change of the source would wait for the statement that is being applied, and block all queries of the state.
      const now = await applyRelayLog(
        context,
        this.sql,
        context.operation === 'notify' ? RETRY_MS : MONITOR_APPLY_MS,
      );
      await (isDraining(now) ? this.#report(now, 'replica') : this.#follow(now, source, primary));
    } else await this.#follow(state, source, primary);
  }

  async #follow(before: ReplicationState, source: string, primary?: replication.CopyReport): Promise<void> {
    const context = this.#context;
    const isSuspect =
      isAnotherDatabase(before, primary?.position) ||
      context.flavor.mayBeErrant(before, source, primary?.position);
    const comparison = isSuspect ? await compareWithPrimary(context, before, source) : { own: before };
    const state = comparison?.own ?? before;
    const { upstream } = state;
    const record = await this.board.readRecord();
    const refusal = refusalToFollow(context, comparison, record);
    if (refusal) {
      const drained = await drainRelayLog(this.sql, 0);
      const report = () => this.#report(drained, 'replica', { incomplete: true, stalled: true, ...refusal });
      await report();
      await this.board.setPromotionScore(undefined);
      if (context.operation !== 'monitor') return;
      if ((await needsRebuild(context, this.board, source)) !== 'yes') return report();
      throw new NeedsRestartError(`rebuilding the replica: ${refusal.trouble}`);
    }
    const isFiltered = filterReason(context, state, primary) !== undefined;
    const isNamed = record?.acknowledgement.among.includes(context.nodeName ?? '') ?? false;
    if (upstream?.address === source && hasLostPosition(upstream) && this.#hasDiskSpace()) {
      const warning = `${LOST_POSITION}: ${upstream.problem}`;
      await this.#report(state, 'replica', { trouble: warning });
      await this.board.setPromotionScore(undefined);
      const reports = await this.board.reports();
      if (!(await retryOrGiveUp(context, this.sql, { state, source, term: record?.term, reports })))
        return this.#report(state, 'replica', { trouble: warning });
      await this.#reportBuilding();
      writeFileSync(rebuildMarker(context), upstream.problem);
      throw new NeedsRestartError(
        `cannot replicate from the primary; rebuilding the replica: ${upstream.problem}`,
      );
    }
    const isAsync = context.parameters.synchronous === 'off';
    const isSuccessor = !isFiltered && !neverPromotedOf(context).neverPromoted;
    const isFit = !upstream?.isDelayed && (isSuccessor || (await this.#isLastResort()));
    const now = await ensureReplicating(context, this.sql, {
      state,
      source,
      mayAcknowledge: isNamed && !isAsync && isFit,
    });
    // Clear the marker, so that a cancelled rebuild does not wipe a healthy replica at a later start.
    if (hasProof(context, now)) rmSync(rebuildMarker(context), { force: true });
    await this.#report(now, 'replica');
    if (now.acknowledges) await this.#leaveIfOutOfSpace();
    if (!now.upstream?.isApplying || now.upstream.isDelayed || filterReason(context, now))
      await this.board.setPromotionScore(undefined);
    // Leave the score unchanged while disconnected: the primary may be down, and failover needs the score.
    else if (now.upstream.isConnected)
      await this.board.setPromotionScore(
        isAsync || (isNamed && hasProof(context, now)) ? this.#score() : undefined,
      );
    if (now.waits && context.operation === 'monitor')
      await this.sql.query(context.flavor.statements.waitForReplicas(false));
    context.flavor.seeding.noteProgress?.(context, now.gtid);
    if (now.hasEvents && now.upstream?.isConnected) await mirrorEvents(context, this.sql, source);
  }

  /** Returns true if strict commits need this replica, because none that could be promoted acknowledges them. */
  async #isLastResort(): Promise<boolean> {
    const { parameters, nodeName } = this.#context;
    const serves = ({ node, sync, lagMs, incomplete, neverPromoted }: replication.CopyReport) =>
      node !== nodeName && sync === 'waits' && lagMs !== undefined && !incomplete && !neverPromoted;
    return parameters.synchronous === 'strict' && !(await this.board.reports()).some(serves);
  }

  /**
   * A replica without any space would keep every other from being promoted, because it may have acknowledged the last
   * commit. Its restart is deferred until there is space, and the primary drops it from the record meanwhile.
   */
  async #leaveIfOutOfSpace(): Promise<void> {
    const context = this.#context;
    if (context.operation !== 'monitor' || hasSpaceToStart(context)) return;
    const canTakeOver = ({ node, sync, incomplete, stalled }: replication.CopyReport) =>
      node !== context.nodeName && sync === 'waits' && !incomplete && !stalled;
    if ((await this.board.reports()).some(canTakeOver))
      throw new NeedsRestartError(`stopping the replica: ${diskFullReason(...volumesOf(context))}`);
  }

  /** Runs while there is no primary. Stops receiving, and sets a promotion score if this replica is chosen. */
  async #awaitPromotion({ position }: ReplicationState): Promise<void> {
    const context = this.#context;
    const { board } = this;
    const record = await readRecordFor(context, board, position, { mayAdopt: !isEmpty(context) });
    // That read waits out an election, in which the primary's node may have been missing only briefly.
    if (await this.#primaryAddress()) return;
    const cutAt = record?.revision ?? 0;
    const state = isEmpty(context) ? undefined : await applyRelayLog(context, this.sql, MONITOR_APPLY_MS);
    if (state && (state.unapplied > 0n || filterReason(context, state))) {
      // A replica that cannot apply its relay log still shows that the last primary has not returned with an old copy.
      const former = (await board.reports()).find(({ node }) => node === record?.primary)?.shown;
      const isCovered =
        former !== undefined &&
        state.upstream?.isApplying === false &&
        context.flavor.includes([former], state.upstream.received);
      await this.#report(state, 'replica', isCovered ? { cutAt, incomplete: true, stalled: true } : {});
      await board.setPromotionScore(undefined);
      return;
    }
    const last = (await board.reports()).find(({ node }) => node === context.nodeName);
    const cut = state && isVerified(state, record, last) ? ({ cutAt, verified: true } as const) : { cutAt };
    // Keep the last refusal until it is known to be outdated, or the status would show it only intermittently.
    const kept = last?.trouble?.startsWith(REFUSAL) ? { trouble: last.trouble } : {};
    if (state) await this.#report(state, 'replica', { ...cut, ...kept });
    else await board.report({ role: 'empty', atMs: Date.now(), cutAt });
    const reports = await board.reports();
    const chosen = choosePrimary(context, record, reports, record ? [] : await board.expectedNodes(reports));
    // A stale score is harmless, because a promotion queries all other replicas again. Only that shows whether one
    // that is still applying has received anything more, so it is tried once.
    const isWorthTrying = state !== undefined && last?.cutAt !== cutAt;
    // If the replica with the most data must not be promoted or cannot serve, another fetches that data.
    const isSuccessor = ({ node, followers }: { node: string; followers: readonly string[] }) => {
      const allowed = [node, ...followers].flatMap(
        (name) => reports.find((each) => each.node === name && !each.neverPromoted) ?? [],
      );
      const fit = allowed.find((each) => unfitReasons(each).length === 0);
      return [allowed[0]?.node, fit?.node].includes(context.nodeName ?? '');
    };
    if (chosen.kind === 'chosen' ? isSuccessor(chosen) : chosen.why === 'applying' && isWorthTrying)
      await board.setPromotionScore(this.#score());
    const isFinal = reports.every((each) => each.role !== 'replica' || each.cutAt === cutAt || each.stalled);
    const trouble = chosen.kind === 'refused' && isFinal ? REFUSAL + refusalText(chosen, record) : undefined;
    if (state && trouble !== kept.trouble)
      await this.#report(state, 'replica', trouble === undefined ? cut : { ...cut, trouble });
  }

  async #report(
    state: ReplicationState,
    role: 'primary' | 'replica',
    more: Partial<replication.CopyReport> = {},
  ): Promise<void> {
    await this.board.report(await describeServer(this.#context, this, state, { ...more, role }));
  }

  async #reportRecovering(elapsedMs: number): Promise<void> {
    if (isEmpty(this.#context)) return;
    const flags = {
      ...(elapsedMs < RECOVERY_MS && { recovering: true as const }),
      ...(elapsedMs > LONG_RECOVERY_MS && { trouble: 'the server is still starting' }),
    };
    await this.#bestEffort(() => this.board.report({ role: 'stopped', atMs: Date.now(), ...flags }));
  }

  /** Reports an instance without a usable server. The last primary need not wait for one that has no data to show. */
  async #reportDown(trouble: string): Promise<void> {
    await this.board.setPromotionScore(undefined);
    const record =
      hasDatabase(this.#context) || (await this.#primaryAddress())
        ? undefined
        : await this.board.readRecord();
    const state = record
      ? ({ role: 'empty', cutAt: record.revision } as const)
      : ({ role: 'stopped' } as const);
    await this.board.report({ ...state, atMs: Date.now(), trouble });
  }

  async #reportBuilding(): Promise<void> {
    const warning = seedingFailure(this.#context);
    await this.board.report({
      role: 'building',
      atMs: Date.now(),
      ...(warning === undefined ? {} : { trouble: warning }),
    });
  }

  /** Returns this replica's score. A primary with a full disk hands over only to one that is fit and has ample space. */
  #score(): number | undefined {
    if (!this.#hasDiskSpace() || missingFilesReason(this.#context) !== undefined) return undefined;
    const isFit = confirmedLacks(this.#context).length === 0;
    return isFit && hasAmpleSpace(...volumesOf(this.#context)) ? SCORE.replica : SCORE.tight;
  }

  #hasDiskSpace(): boolean {
    return diskFullReason(...volumesOf(this.#context)) === undefined;
  }

  /** Withdraws the report of a dead server, and its score too if a replica with all commits can take over. */
  async #reportStopped(): Promise<void> {
    const canFailOver = this.#context.operation === 'monitor' && (await this.#canReplicaTakeOver());
    if (canFailOver) await this.board.setPromotionScore(undefined);
    await this.board.withdraw();
  }

  /** Runs work that uses the cluster, and only logs errors: an unavailable cluster is not a database failure. */
  async #bestEffort(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (error instanceof NeedsRestartError || !(error instanceof AgentError)) throw error;
      this.#context.log('warn', error.message);
    }
  }

  /** Returns the primary's address, unless this node is the primary. */
  async #primaryAddress(): Promise<string | undefined> {
    const primary = await this.#primaryReport();
    return primary && this.addresses.of(primary.node);
  }

  async #primaryReport(): Promise<replication.CopyReport | undefined> {
    const reports = await this.board.reports();
    return reports.find(({ node, role }) => role === 'primary' && node !== this.#context.nodeName);
  }
}
