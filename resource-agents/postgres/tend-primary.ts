import { replication } from '@holdfast/agent-sdk';
import { type Copies, nodeOfStandby, readCopies, reportOf, standbyName, tell } from './copy-board.ts';
import { lackOfSpaceFor } from './data-care.ts';
import { inTurn } from './in-turn.ts';
import { recordLagLimit } from './lag-limit.ts';
import { maintainSlots } from './maintain-slots.ts';
import { changeSettings } from './own-settings.ts';
import type { Context } from './parameters.ts';
import { forgetRestore } from './restored-replica.ts';
import { askServer, positionOf, query, type ServerFacts, writtenWithoutWait } from './server-facts.ts';
import { demandLock } from './settings-locks.ts';
import { SCORE_DELAY_MS } from './tend-standby.ts';

/** Promotion scores; one whose disk is full stays below standbys that are safe and have room, and above all others. */
const SCORE = { sound: 1000, full: 10 } as const;
const PRIMARY_ALONE: replication.Acknowledgement = { count: 0, among: [] };
/** All processes of the server that are not busy have read their settings by then. */
const RELOAD_MS = 500;
/** Standbys that have not got by then what was written before are asked again by the next monitor. */
const SETTLE_MS = 2000;
/** Standbys follow a new primary by then, or the next monitors see to it. */
const PROTECT_MS = 10_000;
const CHECKPOINT_WAIT_MS = 200;
/** From any demand to any other one, and a repair of the record before it. */
const MOST_STEPS = 6;

/** Tells the others how far the primary is, and has commits wait for the standbys that follow. */
export async function tendPrimary(context: Context, facts: ServerFacts): Promise<void> {
  const copies = await readCopies(context);
  const { board, node, record } = copies;
  const isOurs = record?.primary === node;
  const trouble = isOurs
    ? commitTrouble(context, facts)
    : `somebody promoted it by hand: the cluster’s primary is ${record?.primary ?? 'none'}`;
  await tell(copies, { ...reportOf(context, facts), ...(trouble === undefined ? {} : { trouble }) });
  if (!isOurs) await board.setPromotionScore(undefined);
  // Before its clients fail: without room for its log the server ends.
  else if (lackOfSpaceFor(context) !== undefined) await board.setPromotionScore(SCORE.full);
  else await board.setPromotionScore(SCORE.sound, SCORE_DELAY_MS);
  if (!isOurs) return;
  await keepCommitsSafe(context, copies, facts);
  await recordLagLimit(context, copies, facts);
  // The rest can wait for a monitor: clients may be waiting for the notification after a promotion.
  if (context.operation !== 'monitor') return;
  forgetRestore(context);
  await maintainSlots(context, copies, facts);
  await checkpointForRewind(context, copies, facts);
}

/** Hurries the first checkpoint after a promotion if a node waits for it, whose role may not be allowed to ask. */
async function checkpointForRewind(context: Context, { reports }: Copies, facts: ServerFacts): Promise<void> {
  if (!reports.some(({ role }) => role === 'building')) return;
  const timeline = Number(positionOf(context, facts)?.[facts.system]?.branches.at(-1)?.name);
  if (!(facts.checkpointTimeline < timeline)) return;
  // The checkpoint goes on after the statement is canceled, and a monitor must not wait for it.
  await query(context, `set statement_timeout = ${CHECKPOINT_WAIT_MS}; checkpoint`).catch(() => undefined);
}

/** Reason in the server's own settings why commits wait for nobody although they should. */
function commitTrouble({ parameters }: Context, { commits }: ServerFacts): string | undefined {
  if (parameters.synchronous === 'off' || !['off', 'local'].includes(commits)) return undefined;
  return `synchronous_commit is ${commits}, so commits wait for no standby`;
}

/** Has commits wait for standbys as soon as one follows: until then the primary is the only one that has them. */
export async function protectSoon(context: Context): Promise<void> {
  if (context.parameters.synchronous === 'off') return;
  await context.waitUntil(async () => {
    await tendPrimary(context, await askServer(context));
    return ((await readCopies(context)).record?.acknowledgement.count ?? 0) > 0;
  }, PROTECT_MS);
}

/** `synchronous_standby_names` for a server that is about to take writes. */
export function firstDemand(context: Context, others: readonly string[]): string {
  const { synchronous, confirmations: count } = context.parameters;
  return standbyNames(context, synchronous === 'strict' ? { count, among: others } : PRIMARY_ALONE);
}

/** `synchronous_standby_names` for a demand. */
export function standbyNames(context: Context, { count, among }: replication.Acknowledgement): string {
  if (count === 0) return '';
  // With nobody to wait for, PostgreSQL would wait for nobody.
  const names = among.length === 0 ? ['nobody'] : among.map((node) => standbyName(context, node));
  return `ANY ${count} (${names.map((name) => `"${name}"`).join(', ')})`;
}

/** Brings the demand of the server to the one that fits the standbys. */
async function keepCommitsSafe(context: Context, copies: Copies, facts: ServerFacts): Promise<void> {
  const { record } = copies;
  const between = demandsOf(context, copies, facts);
  if (!record || nextStep(record, between, false).kind === 'done') return;
  // After a promotion a notification and monitors come here at once: one could raise the record while another one has
  // just lowered it and is about to have the server wait for fewer.
  await inTurn(demandLock(context), async () =>
    walk(context, await readCopies(context), await askServer(context)),
  );
}

/** Walks there in steps, the record always ahead of a loss. */
async function walk(context: Context, copies: Copies, facts: ServerFacts): Promise<void> {
  let { record } = copies;
  let { database, wanted } = demandsOf(context, copies, facts);
  for (let steps = 0; record?.primary === copies.node && steps < MOST_STEPS; steps++) {
    let step = nextStep(record, { database, wanted }, false);
    if (step.kind === 'wait' && (await isSettled(context, database)))
      step = nextStep(record, { database, wanted }, true);
    if (step.kind === 'database') {
      changeSettings(context, { synchronous_standby_names: standbyNames(context, step.to) });
      await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
      const now = await askServer(context);
      database = demandOf(context, now.names);
      if (!replication.isSameAcknowledgement(database, step.to)) {
        // With a mistake anywhere in its settings the server takes over none of them.
        const trouble = 'its server takes over no settings: look for a mistake in postgresql.conf';
        await copies.board.report({ ...reportOf(context, now), trouble });
        return;
      }
    } else if (step.kind === 'record') {
      const next: replication.ReplicationRecord = {
        ...record,
        revision: record.revision + 1,
        acknowledgement: step.to,
      };
      record = (await copies.board.writeRecord(record, next)) ? next : undefined;
    } else return;
  }
}

interface Demands {
  /** That of the server. */
  readonly database: replication.Acknowledgement;
  readonly wanted: replication.Acknowledgement;
}

function nextStep(
  { acknowledgement: record }: replication.ReplicationRecord,
  demands: Demands,
  isSettled: boolean,
): replication.AcknowledgementStep {
  return replication.nextAcknowledgementStep({ record, ...demands, isSettled });
}

function demandsOf(context: Context, { reports }: Copies, facts: ServerFacts): Demands {
  const { synchronous, confirmations: count } = context.parameters;
  const mode = commitTrouble(context, facts) === undefined ? synchronous : 'off';
  const database = demandOf(context, facts.names);
  const following = followersOf(context, facts).filter((each) => reports.some(({ node }) => node === each));
  return {
    database,
    wanted: replication.wantedAcknowledgement({ mode, count, following, present: database }),
  };
}

/** The reverse of `standbyNames`. A demand that is not ours vouches for nothing. */
function demandOf(context: Context, names: string): replication.Acknowledgement {
  const [, count, list = ''] = /^ANY (\d+) \((.*)\)$/.exec(names) ?? [];
  const among = [...list.matchAll(/"([^"]*)"/g)].map(([, name = '']) => nodeOfStandby(context, name));
  if (count === undefined) return PRIMARY_ALONE;
  return { count: Number(count), among: among.filter((each) => each !== undefined) };
}

function followersOf(context: Context, { standbys }: ServerFacts): string[] {
  const streaming = (standbys ?? []).filter(({ state }) => state === 'streaming');
  return streaming.flatMap(({ name }) => nodeOfStandby(context, name) ?? []);
}

/** True once as many standbys as demanded have everything that was written before the server waited for them. */
async function isSettled(context: Context, { count, among }: replication.Acknowledgement): Promise<boolean> {
  let end: bigint | undefined;
  return context.waitUntil(async () => {
    end ??= await writtenWithoutWait(context);
    if (end === undefined) return false;
    const { standbys } = await askServer(context);
    const having = (standbys ?? []).filter(({ name, flushed }) => {
      const node = nodeOfStandby(context, name);
      return node !== undefined && among.includes(node) && BigInt(flushed) >= end!;
    });
    return having.length >= count;
  }, SETTLE_MS);
}
