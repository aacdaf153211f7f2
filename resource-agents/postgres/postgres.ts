import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  AgentError,
  ArgumentError,
  defineAgent,
  NotConfiguredError,
  ReplicationBoard,
} from '@holdfast/agent-sdk';
import { endServer } from '../database/end-server.ts';
import { postmasterPid, serverProcesses } from '../database/server-processes.ts';
import { identityOf, programFolder } from '../database/server-programs.ts';
import { beginBringUp, bringUpProcess, endBringUp, failureOfBringUp } from './bring-up.ts';
import { readCopies, standbyName } from './copy-board.ts';
import { changeSettings } from './own-settings.ts';
import { type Context, PARAMETERS } from './parameters.ts';
import { promoteCopy } from './promote-copy.ts';
import { honorReinitRequest } from './reinit.ts';
import { askServer, becomeStandby, isStandby, type ServerFacts } from './server-facts.ts';
import { cleanShutdownOf, shutdownName, wakeStoppedPrimary } from './stopped-primary.ts';
import { protectSoon, tendPrimary } from './tend-primary.ts';
import { cutStream, tendStandby } from './tend-standby.ts';

/** PostgreSQL cuts off the rest of an `application_name`. */
const LONGEST_NAME = 63;
/** A demoted primary leaves the cluster's daemons to the promotion for this long before it becomes a standby. */
const PROMOTION_HEAD_START_MS = 500;

/** A PostgreSQL server with standbys. */
export const postgres = defineAgent({
  name: 'postgres',
  version: '1.0',
  shortText: 'PostgreSQL with standbys',
  longText:
    'Runs a PostgreSQL server on each machine, one of them as the primary: a clone with promotable=true and notify=true. ' +
    'It makes its standbys itself, has commits wait for them, and promotes only a copy that has every acknowledged commit. ' +
    'A copy whose history differs is put right with pg_rewind, or set aside and made anew, never deleted. PostgreSQL 13 ' +
    'or later.',
  parameters: PARAMETERS,
  pidFile: '${OCF_RESKEY_pgdata}/postmaster.pid',
  prestarted: true,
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
    // Cut off it would be that of nobody, and commits would wait for nobody, or for ever.
    if (name.length > LONGEST_NAME)
      throw new ArgumentError(
        `the primary would know this standby as "${name}", and PostgreSQL takes ${LONGEST_NAME} letters: ` +
          'give the resource a shorter name',
      );
    programFolder(context);
    await identityOf(context);
  },

  async monitor(context) {
    const { pgdata } = context.parameters;
    const isBroughtUp = bringUpProcess(context).find() !== undefined;
    if (isBroughtUp) return 'running';
    if (postmasterPid(pgdata) === undefined) {
      if (isRecurring(context)) await giveWay(context, 'its server has ended by itself');
      // It becomes a standby all the same.
      if (context.operation === 'demote') throw new AgentError('its server has ended by itself');
      const failure = failureOfBringUp(context);
      if (failure !== undefined) throw new AgentError(failure);
      const left = serverProcesses(pgdata);
      if (left.length > 0)
        throw new AgentError(`the server is gone, but processes of it live: ${left.join(' ')}`);
      // No further action need follow, and the last report of a primary would block every promotion.
      if (context.isProbe || context.operation === 'stop')
        await inCluster(context, () => new ReplicationBoard(context).withdraw());
      return 'stopped';
    }
    // Other actions have just done something themselves, and have not the time.
    if (context.operation !== 'monitor') return isStandby(context) ? 'running' : 'promoted';
    const facts = await factsOrFailure(context);
    if (facts && isRecurring(context)) await tend(context, facts);
    return (facts ? facts.recovery : isStandby(context)) ? 'running' : 'promoted';
  },

  async start(context) {
    await honorReinitRequest(context);
    await beginBringUp(context);
  },

  async stop(context) {
    const returns = mayReturn(context);
    await endBringUp(context);
    await endServer(context);
    await inCluster(context, async () => {
      const board = new ReplicationBoard(context);
      await Promise.all([board.withdraw(), returns || board.setPromotionScore(undefined)]);
    });
  },

  promote: promoteCopy,

  async demote(context) {
    await endServer(context);
    await inCluster(context, () => tellEnd(context));
    await beginBringUp(context, undefined, isReplacedByOthers(context) ? PROMOTION_HEAD_START_MS : 0);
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
      if (isStandby(context)) await cutStream(context, { board, record: await board.readRecord() });
      return;
    }
    const facts = await askServer(context);
    if (facts.recovery) await tendStandby(context, facts, promoted);
    else await protectSoon(context);
  },
});

/** The node that this transition promotes, if any. */
function nodeToPromote(context: Context): string | undefined {
  return context.meta('notify_promote_uname')?.trim().split(/\s+/)[0] || undefined;
}

/** True if another node is about to be promoted, and has enough standbys for its commits without this one. */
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
 * Undefined: the server is in order, and has no place for one more connection. @throws AgentError when it does not
 * answer; another copy takes over then
 */
async function factsOrFailure(context: Context): Promise<ServerFacts | undefined> {
  let problem: unknown;
  const ask = () =>
    askServer(context).catch((error: unknown) => {
      problem = error;
      return undefined;
    });
  let facts = await ask();
  if (facts || /too many clients|connection slots/.test(String(problem))) return facts;
  // One that has lost a process recovers by itself.
  if (context.parameters.on_crash === 'restart')
    await context.waitUntil(async () => {
      facts ??= await ask();
      return facts !== undefined;
    }, context.remainingMs / 2);
  if (facts) return facts;
  if (isRecurring(context)) await giveWay(context, 'its server does not answer');
  throw problem;
}

async function tend(context: Context, facts: ServerFacts): Promise<void> {
  await inCluster(context, async () => {
    if (!facts.recovery) return tendPrimary(context, facts);
    const need = await tendStandby(context, facts);
    if (need) await beginBringUp(context, need);
  });
}

/** True for a primary that has crashed and is to start again as the primary. */
function mayReturn(context: Context): boolean {
  const { on_crash: onCrash, pgdata } = context.parameters;
  return onCrash === 'restart' && postmasterPid(pgdata) === undefined && !isStandby(context);
}

/** The server is gone: another copy is promoted, unless this one is to start again. */
async function giveWay(context: Context, trouble: string): Promise<void> {
  await inCluster(context, async () => {
    const board = new ReplicationBoard(context);
    await Promise.all([
      board.report({ role: 'stopped', atMs: Date.now(), trouble }),
      mayReturn(context) || board.setPromotionScore(undefined),
    ]);
  });
}

/** After a clean end: how far it is, so that the next primary is known to have everything. */
async function tellEnd(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  // A crash leaves the lock file. The monitor has reported that, or the next start does.
  const hasCrashed = existsSync(join(pgdata, 'postmaster.pid'));
  const stopped = hasCrashed || isStandby(context) ? undefined : await cleanShutdownOf(context);
  if (!stopped) return;
  const { board, record, node } = await readCopies(context);
  const noted = record?.primary === node && {
    ...record,
    revision: record.revision + 1,
    shutdown: shutdownName(stopped.control),
  };
  const present = noted && (await board.writeRecord(record, noted)) ? noted : record;
  await board.report({ ...stopped.report, cutAt: present?.revision ?? 0 });
  // Now it is a standby, whatever ends the action that was to make it one.
  becomeStandby(pgdata);
  changeSettings(context, { primary_conninfo: '' });
}

/** A cluster that cannot be asked is no failure of the database. */
async function inCluster(context: Context, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    context.log('warn', error instanceof Error ? error.message : String(error));
  }
}
