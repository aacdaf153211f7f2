import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type AgentState, ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { hasAmpleSpace, lackOfSpace } from '../database/disk-space.ts';
import { setAside } from '../database/set-aside.ts';
import { Addresses } from './addresses.ts';
import { startSenders, stopSenders } from './backup-sender.ts';
import { choose, refusalText, SCORE } from './choice.ts';
import { hasProof, keepProofOverRestart, proofOf, takeProofOfLastStop } from './completeness.ts';
import { type CopyState, cutStream, hasLostItsPlace, hasUnapplied, readCopy } from './copy-state.ts';
import { continueCopy, copyFailure, endCopy, isCopying, isCopyOf } from './copying.ts';
import { settleRestore } from './create-replica.ts';
import { isEmpty, makeEmptyDatabase } from './data-directory.ts';
import { mirrorEvents } from './events.ts';
import { keepFollowing } from './following.ts';
import { giveWay, isGivingWay, isLeftAlone, tookBack } from './giving-way.ts';
import { rememberWritable, wasWritable } from './last-role.ts';
import { LOST_POSITION, retryOrGiveUp } from './lost-position.ts';
import type { Context } from './parameters.ts';
import { pendingOptions } from './pending-restart.ts';
import { protect } from './protection.ts';
import {
  configured,
  hasSpaceToStart,
  isRecovering,
  isServing,
  killIfHung,
  OUTRUN,
  recovered,
  refuseForeignServer,
  serverProcess,
  startServer,
  stopServer,
} from './server.ts';
import { Sql, TooManyConnectionsError } from './sql.ts';

/** Dampening of the score removal at a stop, so that a new transition does not delay a promotion. */
const STOP_DELAY_MS = 5000;

/** Milliseconds that each monitor waits for a replica to apply its relay log. */
const MONITOR_APPLY_MS = 6000;
/** Milliseconds of the stop timeout reserved for the shutdown, after the relay log is applied. */
const SHUTDOWN_MS = 30_000;

/** A failure that only a restart of the resource can fix, such as data that has diverged from the primary. */
class StrayError extends AgentError {}

/** The MariaDB instance on this node: its server process and its role in replication. */
export class Copy {
  readonly #context: Context;
  readonly board: ReplicationBoard;
  readonly addresses: Addresses;
  readonly sql: Sql;

  constructor(context: Context) {
    this.#context = context;
    this.board = new ReplicationBoard(context);
    this.addresses = new Addresses(context);
    this.sql = new Sql(context);
  }

  /** Returns the instance's state. A recurring monitor also reconciles replication with the other nodes. */
  async look(): Promise<AgentState> {
    const context = this.#context;
    const isRecurring = context.operation === 'monitor' && !context.isProbe;
    if (isGivingWay(context)) {
      if (isRecurring) await this.#return();
      return 'running';
    }
    const isEnding = context.operation === 'demote' || context.operation === 'stop';
    const mayHang = isEnding && !isRecovering(context) && serverProcess(context).find() !== undefined;
    if (mayHang && (await killIfHung(context)) && context.operation === 'stop') await this.#withdraw();
    if (serverProcess(context).find() === undefined) {
      // Withdraw even in a probe: no other action may follow, and a stale primary report blocks all promotions.
      await this.#inCluster(() => this.#tellEnd());
      // No stop is run for a dead server, and the next start deletes the directory that a restore writes to.
      if (!context.isProbe) await Promise.all([endCopy(context), stopSenders(context)]);
      // A dead server accepts no writes, so the demotion has succeeded. A stop follows.
      return context.operation === 'demote' ? 'running' : 'stopped';
    }
    if (isRecovering(context)) {
      // Other nodes can be promoted during crash recovery. A server that cannot recover exits by itself.
      if (!isRecurring || !(await isServing(context))) return 'running';
      recovered(context);
      await this.#join();
    }
    let state: CopyState;
    try {
      state = await readCopy(this.sql);
    } catch (error) {
      const isFull = error instanceof TooManyConnectionsError;
      const trouble = isFull
        ? 'too many connections: the one reserved for administrators is in use too'
        : 'its server does not answer';
      // Report even when failing, or the stale report would count until the stop, which may take long.
      if (isRecurring) await this.#inCluster(() => this.#reportNoConnection(trouble));
      // A failover would only move the same clients to a server with the same limit.
      if (!isFull) throw error;
      return wasWritable(context) ? 'promoted' : 'running';
    }
    rememberWritable(context, state.isWritable);
    if (isRecurring)
      await this.#inCluster(() => (state.isWritable ? this.#lead(state) : this.#settle(state)));
    return state.isWritable ? 'promoted' : 'running';
  }

  /** Republishes the last report with a warning. An unreachable replica is not complete and not promotable. */
  async #reportNoConnection(trouble: string): Promise<void> {
    const last = (await this.board.reports()).find(({ node }) => node === this.#context.nodeName);
    if (!wasWritable(this.#context)) await this.board.setPromotionScore(undefined);
    if (!last) return;
    const { cutAt: _, ...known } = last;
    const unfit = last.role === 'replica' ? ({ incomplete: true, stalled: true } as const) : {};
    await this.board.report({ ...known, ...unfit, trouble });
  }

  /** Starts the server as a replica, replicating from the primary if there is one. */
  async start(): Promise<void> {
    if (await this.board.takeReinitRequest()) this.#discard();
    if (!hasSpaceToStart(this.#context)) this.#context.log('warn', 'the start waits for disk space');
    else if (await this.#hasHeirs())
      this.#context.log('info', 'another copy has every commit and is promoted meanwhile');
    else return this.#bringUp();
    giveWay(this.#context);
  }

  /** Moves the data aside without reading it, since it may be too damaged for the server to start. */
  #discard(): void {
    const context = this.#context;
    const { datadir } = context.parameters;
    if (!existsSync(datadir) || readdirSync(datadir).length === 0) return;
    refuseForeignServer(datadir);
    context.log('warn', `the replica is built again; its old data are kept in ${setAside(datadir)}`);
  }

  async #bringUp(): Promise<void> {
    const context = this.#context;
    await makeEmptyDatabase(context);
    const isOutrun = (await this.#source()) !== undefined;
    if (await startServer(context, isOutrun ? OUTRUN : [])) await this.#join();
    else {
      context.log('warn', 'the server recovers for long: another copy may be promoted');
      await this.board.setPromotionScore(undefined);
    }
  }

  /**
   * Returns true if this node was the primary and a replica has all acknowledged commits. That replica can take over
   * faster than this server can recover.
   */
  async #hasHeirs(): Promise<boolean> {
    const record = await this.board.readRecord();
    if (!record || record.primary !== this.#context.nodeName || record.acknowledgement.count === 0)
      return false;
    const reports = await this.board.reports();
    const replicas = reports.flatMap((each) =>
      each.node === record.primary ? [] : { ...each, cutAt: record.revision },
    );
    return choose(this.#context, record, replicas).kind === 'chosen';
  }

  /** Completes a deferred start, once a new primary exists or the wait for one has timed out. */
  async #return(): Promise<void> {
    if (!hasSpaceToStart(this.#context)) return this.#inCluster(() => this.#reportNoSpace());
    if ((await this.#source()) === undefined && !isLeftAlone(this.#context)) return;
    tookBack(this.#context);
    await this.#bringUp();
  }

  /** Completes a deferred start of a former primary that the cluster has decided to promote again. */
  async startIfGivingWay(): Promise<void> {
    if (!isGivingWay(this.#context)) return;
    tookBack(this.#context);
    await this.#bringUp();
  }

  async stop(): Promise<void> {
    tookBack(this.#context);
    await endCopy(this.#context);
    await stopSenders(this.#context);
    await this.#inCluster(() => this.#applyRelayLog());
    await stopServer(this.#context);
    await this.#withdraw();
  }

  /** Applies the relay log, which the next start deletes. Waits only briefly if a primary has that data. */
  async #applyRelayLog(): Promise<void> {
    const context = this.#context;
    if (isRecovering(context) || isEmpty(context) || !this.#hasRoom()) return;
    if (serverProcess(context).find() === undefined) return;
    const hasPrimary = (await this.#source().catch(() => undefined)) !== undefined;
    const state = await cutStream(
      this.sql,
      hasPrimary ? MONITOR_APPLY_MS : context.remainingMs - SHUTDOWN_MS,
    );
    if (hasProof(context, state) && !hasUnapplied(state)) keepProofOverRestart(context, state);
  }

  async #withdraw(): Promise<void> {
    await this.#inCluster(async () => {
      await this.board.withdraw();
      await this.board.setPromotionScore(undefined, STOP_DELAY_MS);
    });
  }

  /** Joins replication once the server accepts connections. */
  async #join(): Promise<void> {
    const context = this.#context;
    takeProofOfLastStop(context, await readCopy(this.sql));
    await this.addresses.publish();
    const source = await this.#source();
    // The data is already empty, so an interrupted earlier action must have moved it aside.
    if (isEmpty(context)) rmSync(renewal(context), { force: true });
    else if (source !== undefined) {
      if (await this.#isStray(source)) await this.#renew(source);
      else await this.#noteLoss(0n);
    }
    await this.#settle(await readCopy(this.sql));
  }

  /** Runs the primary's monitor: publishes its position and maintains semi-synchronous replication. */
  async #lead(state: CopyState): Promise<void> {
    const record = await this.board.readRecord();
    // Replicas acknowledge only while the replication record lists them, and only a promotion creates it.
    if (!record) throw new StrayError('it takes writes, but there is no replication record');
    if (record.primary !== this.#context.nodeName) {
      // The cluster now sees two promoted instances and demotes this one.
      this.#context.log('warn', 'somebody has let this copy take writes, beside the cluster');
      return;
    }
    await this.#report(state, 'primary');
    // Lower the score before clients hang: on a full disk the server blocks until there is space.
    await this.board.setPromotionScore(this.#hasRoom() ? SCORE.promoted : SCORE.full);
    await protect(this.#context, this, state);
    await startSenders(this.#context);
  }

  /** Makes a replica replicate from the primary, or seeds it. Without a primary, reports its position. */
  async #settle(state: CopyState): Promise<void> {
    const context = this.#context;
    const source = await this.#source();
    const term = isEmpty(context) ? (await this.board.readRecord())?.term : undefined;
    const isOutdated = source !== undefined && term !== undefined && !isCopyOf(context, term);
    if (isOutdated && isCopying(context)) await endCopy(context);
    if (isCopying(context)) {
      await this.#reportBuilding();
    } else if (source === undefined) {
      await this.#wait();
    } else if (isEmpty(context)) {
      await this.board.setPromotionScore(undefined);
      await this.#reportBuilding();
      if (await continueCopy(context, { address: source, term }))
        await this.#follow(await readCopy(this.sql), source);
    } else await this.#follow(state, source);
  }

  async #follow(state: CopyState, source: string): Promise<void> {
    const context = this.#context;
    const { upstream } = state;
    const record = await this.board.readRecord();
    const isNamed = record?.acknowledgement.among.includes(context.nodeName ?? '') ?? false;
    if (upstream?.address === source && hasLostItsPlace(upstream) && this.#hasRoom()) {
      const trouble = `${LOST_POSITION}: ${upstream.problem}`;
      await this.#report(state, 'replica', { trouble });
      await this.board.setPromotionScore(undefined);
      const reports = await this.board.reports();
      if (!(await retryOrGiveUp(context, this.sql, { state, source, term: record?.term, reports }))) return;
      await this.#reportBuilding();
      writeFileSync(renewal(context), upstream.problem);
      throw new StrayError(`it cannot follow the promoted copy, and begins anew: ${upstream.problem}`);
    }
    const isAsync = context.parameters.synchronous === 'off';
    const now = await keepFollowing(context, this.sql, {
      state,
      source,
      mayAcknowledge: isNamed && !isAsync,
    });
    // Clear the marker, so that a cancelled rebuild does not wipe a healthy replica at a later start.
    if (hasProof(context, now)) rmSync(renewal(context), { force: true });
    await this.#report(now, 'replica');
    if (!now.upstream?.isApplying) await this.board.setPromotionScore(undefined);
    // Leave the score unchanged while disconnected: the primary may be down, and failover needs the score.
    else if (now.upstream.isConnected)
      await this.board.setPromotionScore(
        isAsync || (isNamed && hasProof(context, now)) ? this.#score() : undefined,
      );
    settleRestore(context, now.gtid);
    if (now.hasEvents && now.upstream?.isConnected) await mirrorEvents(context, this.sql, source);
  }

  /** Runs while there is no primary. Stops receiving, and sets a promotion score if this replica is chosen. */
  async #wait(): Promise<void> {
    const context = this.#context;
    const { board } = this;
    const record = await board.readRecord();
    const cutAt = record?.revision ?? 0;
    const state = isEmpty(context) ? undefined : await cutStream(this.sql, MONITOR_APPLY_MS);
    if (state && hasUnapplied(state)) {
      await this.#report(state, 'replica');
      // A promotion would fail, and the restart that follows would delete the relay log.
      await board.setPromotionScore(undefined);
      return;
    }
    if (state) await this.#report(state, 'replica', { cutAt });
    else await board.report({ role: 'empty', atMs: Date.now(), cutAt });
    const reports = await board.reports();
    const chosen = choose(context, record, reports);
    // A stale score is harmless, because a promotion queries all other replicas again.
    if (chosen.kind === 'chosen' && chosen.node === context.nodeName)
      await board.setPromotionScore(this.#score());
    const isFinal = reports.every((each) => each.role !== 'replica' || each.cutAt === cutAt || each.stalled);
    if (chosen.kind === 'refused' && state && isFinal)
      await this.#report(state, 'replica', {
        cutAt,
        trouble: `no replica is promoted: ${refusalText(chosen)}`,
      });
  }

  async #report(
    state: CopyState,
    role: 'primary' | 'replica',
    more: Pick<replication.CopyReport, 'cutAt' | 'trouble'> = {},
  ): Promise<void> {
    const context = this.#context;
    const { upstream, position, gtid, acknowledges } = state;
    const isCut = more.cutAt !== undefined;
    const node = upstream && !isCut ? await this.addresses.nodeAt(upstream.address) : undefined;
    const trouble =
      lackOfSpace(context.parameters.datadir) ?? (upstream?.error ? upstream.problem : undefined);
    const isStalled = upstream !== undefined && !upstream.isApplying && (!isCut || hasUnapplied(state));
    const session = proofOf(context, state);
    const pendingRestart = pendingOptions(context, await configured(context));
    await this.board.report({
      role,
      position,
      shown: gtid,
      unit: 'transactions',
      atMs: Date.now(),
      ...(node === undefined ? {} : { upstream: node }),
      ...(upstream?.lagMs === undefined ? {} : { lagMs: upstream.lagMs }),
      ...(role === 'replica' ? { sync: acknowledges ? 'waits' : 'follows' } : {}),
      ...(role === 'replica' && session !== undefined ? { session } : {}),
      ...(role === 'replica' && (session === undefined || isStalled) ? { incomplete: true } : {}),
      ...(role === 'replica' && isStalled ? { stalled: true } : {}),
      ...(pendingRestart.length === 0 ? {} : { pendingRestart }),
      ...(trouble === undefined ? {} : { trouble }),
      ...more,
    });
  }

  async #reportNoSpace(): Promise<void> {
    const trouble = `its server is not started: ${lackOfSpace(this.#context.parameters.datadir)}`;
    await this.board.setPromotionScore(undefined);
    await this.board.report({ role: 'stopped', atMs: Date.now(), trouble });
  }

  async #reportBuilding(): Promise<void> {
    const trouble = copyFailure(this.#context);
    await this.board.report({
      role: 'building',
      atMs: Date.now(),
      ...(trouble === undefined ? {} : { trouble }),
    });
  }

  /** Returns this replica's score. A primary with a full disk hands over only to one with ample space. */
  #score(): number | undefined {
    if (!this.#hasRoom()) return undefined;
    return hasAmpleSpace(this.#context.parameters.datadir) ? SCORE.replica : SCORE.tight;
  }

  /** Checks for free disk space. On a full disk the server blocks, and so do its clients. */
  #hasRoom(): boolean {
    return lackOfSpace(this.#context.parameters.datadir) === undefined;
  }

  /** Withdraws the report of a dead server, and its score too if a replica with all commits can take over. */
  async #tellEnd(): Promise<void> {
    const hasHeirs = this.#context.operation === 'monitor' && (await this.#hasHeirs());
    if (hasHeirs) await this.board.setPromotionScore(undefined);
    await this.board.withdraw();
  }

  /** Runs work that uses the cluster, and only logs errors: an unavailable cluster is not a database failure. */
  async #inCluster(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (error instanceof StrayError || !(error instanceof AgentError)) throw error;
      this.#context.log('warn', error.message);
    }
  }

  /** Returns the primary's address, unless this node is the primary. */
  async #source(): Promise<string | undefined> {
    const reports = await this.board.reports();
    const primary = reports.find(({ node, role }) => role === 'primary' && node !== this.#context.nodeName);
    return primary && this.addresses.of(primary.node);
  }

  /** Returns true if this server's data can no longer be used to replicate from the primary. */
  async #isStray(source: string): Promise<boolean> {
    const own = await readCopy(this.sql);
    // The primary may be unreachable for now. Replication will then reveal any divergence.
    const other = await readCopy(new Sql(this.#context, source)).catch(() => undefined);
    if (!other) return false;
    const relation = replication.compareData(own.position, other.position);
    // Data without any GTID does not come from this cluster.
    const isForeign = own.gtid === '' || relation === 'ahead' || relation === 'diverged';
    return isForeign || existsSync(renewal(this.#context));
  }

  /** Moves the data aside and restarts the server with an empty database. */
  async #renew(source: string): Promise<void> {
    const context = this.#context;
    const { position } = await readCopy(this.sql);
    const other = await readCopy(new Sql(context, source));
    const lost = replication.dataBeyond(position, other.position);
    await stopServer(context);
    const place = setAside(context.parameters.datadir);
    context.log('warn', `${lost} transactions that the promoted copy lacks are kept in ${place}`);
    await makeEmptyDatabase(context);
    await startServer(context);
    rmSync(renewal(context), { force: true });
    await this.#noteLoss(lost, `${context.nodeName}:${place}`);
  }

  /** Records how many transactions were lost in the failover that replaced this node as primary. */
  async #noteLoss(lost: bigint, keptIn?: string): Promise<void> {
    const record = await this.board.readRecord();
    const [before, last] = record?.promotions.slice(-2) ?? [];
    if (!record || !last || before?.node !== this.#context.nodeName || last.lost !== undefined) return;
    const note = { ...last, lost, ...(keptIn === undefined ? {} : { keptIn }) };
    const promotions = [...record.promotions.slice(0, -1), note];
    // The loss is informational, so neither a concurrent write nor a leader change may fail the start.
    await this.#inCluster(async () => {
      await this.board.writeRecord(record, { ...record, revision: record.revision + 1, promotions });
    });
  }
}

/** Returns the path of the marker file that requests a rebuild of this replica. */
function renewal({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.renew`);
}
