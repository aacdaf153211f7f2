import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { signalAll } from '../database/server-processes.ts';
import { type Copies, connectionTo, readCopies, reportOf, streamSettings, tell } from './copy-board.ts';
import { hasRoomToTakeOver, lackOfSpaceFor } from './data-care.ts';
import { inTurn } from './in-turn.ts';
import { acceptedLoss } from './lag-limit.ts';
import { maintainSlots } from './maintain-slots.ts';
import { higherValuesNeeded } from './ordered-settings.ts';
import { changeSettings, hasUpstreamInFile } from './own-settings.ts';
import type { Context } from './parameters.ts';
import { lacksLogFrom, refusalOf } from './remote-primary.ts';
import { settleRestore } from './restored-replica.ts';
import { askServer, positionOf, query, type ServerFacts } from './server-facts.ts';
import { changeSettingsLocked, streamLock } from './settings-locks.ts';
import { absentMembers } from './slot-names.ts';
import { isOnOtherTimeline } from './wal-position.ts';

/**
 * Promotion scores: a copy that has every commit, or can get it from the others; one that may lack some; one whose disk
 * is nearly full, to which no primary hands over. A primary that was shut down cleanly comes first.
 */
export const SCORE = { stoppedPrimary: 101, whole: 100, behind: 20, tight: 5 } as const;
/** The cluster plans anew for what only confirms the present state when it has settled. */
export const SCORE_DELAY_MS = 5000;
/** A standby that receives nothing for so long, although there is a primary, does not get over it by itself. */
const PATIENCE_MS = 60_000;
/** Copies that have not told anything by then have none to tell. */
const FIRST_START_MS = 20_000;

type Remark = Pick<replication.CopyReport, 'trouble'>;

/** Treatment of a copy that cannot go on as it is. */
export type Need = 'rewind' | 'renew' | 'restart' | undefined;

/**
 * Has a standby follow the primary, tells the others how far it is, and lets it be promoted if it would lose nothing.
 * `promoted`: the primary, where the cluster has just said so.
 */
export async function tendStandby(context: Context, facts: ServerFacts, promoted?: string): Promise<Need> {
  const copies = await readCopies(context);
  settleRestore(context, BigInt(facts.at));
  const primary = promoted ?? copies.primary?.node;
  if (facts.paused && (await needsHigherSettings(context, facts))) {
    await copies.board.report({
      ...reportOf(context, facts),
      trouble: 'it restarts with the higher settings of the primary',
    });
    await copies.board.setPromotionScore(undefined);
    return 'restart';
  }
  if (primary === undefined) {
    forgetSilence(context);
    await waitForPromotion(context, copies);
    return undefined;
  }
  const connection = connectionTo(context, copies, primary);
  const settings = streamSettings(context, copies, primary);
  const knows = facts.conninfo === settings.primary_conninfo;
  if (!knows)
    await inTurn(streamLock(context), async () => {
      // What it said while nothing could come in is void before anything does: else a promotion would count on it.
      await copies.board.report(reportOf(context, facts));
      changeSettings(context, settings);
    });
  else if (facts.slots.primarySlot !== settings.primary_slot_name)
    await changeSettingsLocked(context, facts, { primary_slot_name: settings.primary_slot_name });
  const follows = facts.receiving && knows;
  const own = positionOf(context, facts);
  const others = copies.primary?.position;
  const hasDiverged = own && others && isOnOtherTimeline(own, others);
  // One that still reads what it has itself does not ask for more, however long that takes.
  const mayBeSilent = follows || !knows || !facts.complete || promoted !== undefined;
  if (mayBeSilent) forgetSilence(context);
  const isStuck = !mayBeSilent && silenceMs(context) > PATIENCE_MS;
  // A new copy would fail for the same reason, and cost the one that there is.
  const refusal = isStuck ? await refusalOf(context, connection) : undefined;
  const silence = knows
    ? `it receives nothing from ${primary}`
    : `its server has not taken over the settings by which it follows ${primary}`;
  const trouble = follows ? undefined : (refusal ?? silence);
  // News of scores would have the cluster plan anew before the address has followed the primary.
  await tellStanding(context, { copies, facts, primary, trouble, isScored: promoted === undefined });
  if (hasDiverged) return 'rewind';
  if (promoted === undefined) await maintainSlots(context, copies, facts);
  return isStuck && refusal === undefined && (await lacksLogFrom(context, connection, facts))
    ? 'renew'
    : undefined;
}

/** True if the replay has stopped at settings of the primary that this server must be restarted with. */
export async function needsHigherSettings(context: Context, { ordered }: ServerFacts): Promise<boolean> {
  return Object.keys(await higherValuesNeeded(context, ordered)).length > 0;
}

/** Ends the stream from any other copy, and says what has come by it. Nothing comes until a copy is promoted. */
export async function cutStream(
  context: Context,
  copies: Pick<Copies, 'board' | 'record'>,
  remark: Remark = {},
): Promise<ServerFacts> {
  let facts: ServerFacts | undefined;
  // A notification and a monitor may want different things at once, and what is told has to be what is.
  await inTurn(streamLock(context), async () => {
    facts = await cut(context, copies, remark);
  });
  if (facts) return facts;
  throw new AgentError('another action takes too long to change what this copy follows');
}

async function cut(
  context: Context,
  { board, record }: Pick<Copies, 'board' | 'record'>,
  remark: Remark,
): Promise<ServerFacts> {
  // Clients are waiting: with the setting changed first, one query usually confirms that the stream has ended.
  if (hasUpstreamInFile(context)) changeSettings(context, { primary_conninfo: '' });
  let facts = await askServer(context);
  // Without a primary a pause would keep the database down. Resuming at too low a setting would shut the server down.
  if (facts.paused && !(await needsHigherSettings(context, facts))) {
    await query(context, 'select pg_wal_replay_resume()');
    facts = await askServer(context);
  }
  if (facts.conninfo !== '') {
    changeSettings(context, { primary_conninfo: '' });
    facts = await askServer(context);
  }
  // A promotion waits for this worker, which may itself be waiting for a primary that is gone.
  if (facts.slots.worker > 0) signalAll([facts.slots.worker], 'SIGTERM');
  // A server that has not taken over the setting would begin to receive again.
  const isCut = () => facts.receiver === 0 && facts.complete && facts.conninfo === '';
  await context.waitUntil(async () => {
    // One that has much to apply would end its receiver only afterwards.
    if (facts.receiver > 0) signalAll([facts.receiver], 'SIGTERM');
    if (isCut()) return true;
    facts = await askServer(context);
    return isCut();
  }, 5000);
  if (isCut()) await board.report({ ...remark, ...reportOf(context, facts), cutAt: record?.revision ?? 0 });
  return facts;
}

/** A choice with the record it rests on. */
export interface Election {
  readonly record: replication.ReplicationRecord | undefined;
  readonly reports: readonly replication.CopyReport[];
  readonly choice: replication.ChosenCopy;
}

/** The choice among all copies, as one of them sees it. */
export async function chooseAmong(
  context: Context,
  board: ReplicationBoard,
  preferred: readonly string[] = [],
): Promise<Election> {
  const [record, reports] = await Promise.all([board.readRecord(), board.reports()]);
  const isEarly = record === undefined && Date.now() - startedAtMs(context) < FIRST_START_MS;
  const present = isEarly ? await board.members() : reports.map((each) => each.node);
  const choice = replication.chooseCopy({
    record,
    reports,
    // If the record was deleted, only the slots show that another node has a server, which may have been the primary.
    expected: [...present, ...absentMembers(reports)],
    acceptsLoss: acceptedLoss(context),
    preferred,
  });
  return { record, reports, choice };
}

async function waitForPromotion(context: Context, copies: Copies): Promise<void> {
  const { board, node, record, own, reports } = copies;
  const absent = record || acceptedLoss(context) ? [] : absentMembers([own ?? { node }, ...reports]);
  const trouble = `there is no replication record, and ${absent.join(', ')} may have newer commits`;
  await cutStream(context, copies, absent.length > 0 ? { trouble } : {});
  const election = await chooseAmong(context, board);
  const { choice } = election;
  if (choice.kind === 'chosen') {
    const isStalled = election.reports.some((each) => each.node === node && each.stalled);
    const isGood = !isStalled && (choice.node === node || choice.followers.includes(node));
    // One with much room comes first here too, or a primary without would hand over to one that soon does the same.
    await board.setPromotionScore(scoreWithin(context, isGood ? SCORE.whole : undefined));
    return;
  }
  if (!mayStillTell(election)) await board.setPromotionScore(undefined);
}

/** Others may not know yet that the primary is gone: what they say then may let this one be promoted. */
export function mayStillTell({ record, reports }: Election): boolean {
  return reports.some(({ role, cutAt }) => role === 'replica' && cutAt !== (record?.revision ?? 0));
}

async function tellStanding(
  context: Context,
  standing: {
    readonly copies: Copies;
    readonly facts: ServerFacts;
    readonly primary: string;
    /** Undefined: it follows the primary. */
    readonly trouble: string | undefined;
    readonly isScored: boolean;
  },
): Promise<void> {
  const { copies, facts, primary, trouble, isScored } = standing;
  const follows = trouble === undefined;
  const { count = 0, among = [] } = copies.record?.acknowledgement ?? {};
  const waits = count > 0 && among.includes(copies.node);
  const lag = BigInt(facts.lag);
  await tell(copies, {
    ...reportOf(context, facts),
    ...(follows ? { upstream: primary, lag, lagMs: lag === 0n ? 0 : facts.ageMs } : {}),
    sync: waits ? 'waits' : 'follows',
    ...(follows ? {} : { trouble }),
  });
  if (!isScored) return;
  const loss = acceptedLoss(context);
  const isNearEnough =
    loss === 'within-lag-limit' ? copies.record?.withinLagLimit?.includes(copies.node) : loss;
  const isAsync = isNearEnough && follows;
  const byData = waits ? SCORE.whole : isAsync ? SCORE.behind : undefined;
  const score = facts.paused ? undefined : scoreWithin(context, byData);
  // After a promotion it has a score again in a moment, and the address is still on its way.
  await copies.board.setPromotionScore(score, score === undefined ? SCORE_DELAY_MS : 0);
}

/** Promotion score with the room that there is on the disk, from the one by the data. */
export function scoreWithin(context: Context, score: number | undefined): number | undefined {
  // Without room for its log it could not be promoted.
  if (score === undefined || lackOfSpaceFor(context) !== undefined) return undefined;
  return hasRoomToTakeOver(context) ? score : SCORE.tight;
}

/** Time for which it has received nothing although it could. */
function silenceMs(context: Context): number {
  const mark = silenceMark(context);
  if (!existsSync(mark)) writeFileSync(mark, '');
  return Date.now() - statSync(mark).mtimeMs;
}

/** The time begins anew: there is nobody to receive from, or the server has just been started. */
export function forgetSilence(context: Context): void {
  rmSync(silenceMark(context), { force: true });
}

function silenceMark({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.alone`);
}

function startedAtMs({ parameters }: Context): number {
  return (
    statSync(join(parameters.pgdata, 'postmaster.pid'), { throwIfNoEntry: false })?.ctimeMs ?? Date.now()
  );
}
