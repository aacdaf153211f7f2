import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, SupervisedProcess } from '@holdfast/agent-sdk';
import { endServer } from '../database/end-server.ts';
import { directoryState, isBeingMade } from '../database/new-database.ts';
import { postmasterPid } from '../database/server-processes.ts';
import { setAside } from '../database/set-aside.ts';
import { type Copies, connectionTo, readCopies, streamSettings, tell } from './copy-board.ts';
import { createReplica } from './create-replica.ts';
import { lackOfSpaceFor, readControl } from './data-care.ts';
import { noteLoss } from './note-loss.ts';
import { changeSettings, RECOVERY_SETTINGS } from './own-settings.ts';
import type { Context } from './parameters.ts';
import { prepareForRewind } from './remote-primary.ts';
import { dropCopy, dropHalfRewound, hasEndedWell, isHalfRewound, rewindTo } from './rewind.ts';
import { askServer, becomeStandby, isStandby } from './server-facts.ts';
import { endOfServerLog, problemAround } from './server-log.ts';
import { answers, logOf, startServer } from './start-server.ts';
import { endWaiting, offerStoppedPrimary } from './stopped-primary.ts';
import { forgetSilence, type Need, tendStandby } from './tend-standby.ts';

/** Between two looks at whether it can go on. */
const PAUSE_MS = 300;
/** So long a server that has crashed lets another copy take over. */
const YIELD_MS = 15_000;
/** A primary that was shut down cleanly stays down for at most this long, waiting to be promoted again. */
const RESUME_MS = 30_000;
/** A recovery that takes longer is reported: it may be waiting for WAL that it cannot get. */
const LONG_RECOVERY_MS = 60_000;
/** Attempts at something that fails, before the cluster is told. */
const ATTEMPTS = 3;
const RETRY_MS = 5000;
/** For the end of a server, however long this process has run already. */
const END_MS = 120_000;

/**
 * The process that makes a running standby of whatever a machine has: nothing, a crashed primary, or a copy with
 * another history than the primary's. It outlives the action that began it, since any of this may take hours.
 */
export function bringUpProcess({ runFolder, instance }: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(runFolder, `postgres-${instance}-bring-up.pid`) });
}

/** Reason why the last one has failed. Undefined: it has not. */
export function failureOfBringUp(context: Context): string | undefined {
  const path = failurePath(context);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/** Leaves the reason for the next monitor, and for the other copies. */
export async function noteFailure(context: Context, reason: string): Promise<void> {
  writeFileSync(failurePath(context), reason);
  context.log('error', reason);
  const { board } = await readCopies(context);
  await board.report({ role: roleWhileDown(context), atMs: Date.now(), trouble: reason });
}

/** Ends it, and forgets how it went. */
export async function endBringUp(context: Context): Promise<void> {
  await bringUpProcess(context).stop({ graceMs: 1000 });
  endWaiting(context);
  rmSync(failurePath(context), { force: true });
}

/** Begins it in the background. `need`: what a copy that runs has to go through. */
export async function beginBringUp(context: Context, need?: Need, delayMs = 0): Promise<void> {
  const { environment, runFolder, instance } = context;
  rmSync(failurePath(context), { force: true });
  forgetSilence(context);
  endWaiting(context);
  const args = ['--no-warnings', process.argv[1] ?? '', 'bring-up', ...(need ? [need] : [])];
  // A shell does the waiting, because the start of Node is most of the work that is put off.
  const delayed = ['-c', `sleep ${delayMs / 1000}; exec "$0" "$@"`, process.execPath, ...args];
  await bringUpProcess(context).start({
    ...(delayMs > 0 ? { command: '/bin/sh', args: delayed } : { command: process.execPath, args }),
    env: environment,
    logFile: join(runFolder, `postgres-${instance}-bring-up.log`),
  });
}

/** Ends when the server runs as a standby. @throws AgentError when it cannot be brought to that */
export async function bringUp(context: Context, need: Need): Promise<void> {
  const beganMs = performance.now();
  if (need) await endServer(context, END_MS);
  let left = need === 'restart' ? undefined : need;
  let wasRenewed = need === 'renew';
  for (let failures = 0; ; ) {
    // Without an answer of the cluster nobody can say what the copy has to become.
    const copies = await readCopies(context).catch(() => undefined);
    if (!copies) {
      await pause(PAUSE_MS);
      continue;
    }
    try {
      const waitsFor = await nextStep(context, copies, {
        need: left,
        waitedMs: performance.now() - beganMs,
        mayResume: need === undefined,
      });
      if (waitsFor === undefined) break;
      if (waitsFor === 'again') left = undefined;
      else if (waitsFor === 'renew') {
        if (wasRenewed)
          throw new AgentError(`the server ends at once; see ${logOf(context)} and its own log`);
        wasRenewed = true;
        left = 'renew';
      } else await tell(copies, { role: roleWhileDown(context), atMs: Date.now(), trouble: waitsFor });
      await pause(PAUSE_MS);
    } catch (error) {
      failures++;
      context.log('error', error instanceof Error ? error.message : String(error));
      if (failures >= ATTEMPTS) throw error;
      await pause(RETRY_MS);
    }
  }
  await tendStandby(context, await askServer(context));
}

/**
 * One step. Gives the reason to wait, `again` after one that leads on, or `renew` for a copy that does not start;
 * undefined: the server runs.
 */
async function nextStep(
  context: Context,
  copies: Copies,
  {
    need,
    waitedMs,
    mayResume,
  }: { readonly need: Need; readonly waitedMs: number; readonly mayResume: boolean },
): Promise<string | undefined> {
  const { record, node, primary } = copies;
  const connection = primary && connectionTo(context, copies, primary.node);
  const { pgdata } = context.parameters;
  dropHalfRewound(context);
  const state = directoryState(pgdata);
  if (state === 'other') throw new AgentError(`${pgdata} has something that is no database`);
  if (state !== 'database') {
    if (connection === undefined) return 'it has no data, and there is no primary to get it from';
    // Somebody else has begun it.
    if (state === 'unfinished' && !isBeingMade(pgdata)) setAside(pgdata);
    await copies.board.report({ role: 'building', atMs: Date.now(), upstream: primary?.node ?? '' });
    await createReplica(context, connection);
    return 'again';
  }
  if (mayResume && waitedMs < RESUME_MS && (await offerStoppedPrimary(context, copies))) return 'again';
  endWaiting(context);
  const wasPrimary = !isStandby(context);
  const mayDiffer = need !== undefined || (wasPrimary && record !== undefined && record.primary !== node);
  if (mayDiffer) {
    // Whoever started it meanwhile, it would take writes beside the primary, and nothing can be put right below it.
    if (postmasterPid(pgdata) !== undefined) await endServer(context, END_MS);
    if (!primary || connection === undefined) return 'another copy was promoted, and does not answer';
    await copies.board.report({ role: 'building', atMs: Date.now(), upstream: primary.node });
    await joinHistory(context, copies, connection, need);
    return 'again';
  }
  const hasCrashed = wasPrimary && (await readControl(context)).state !== 'shut down';
  // Others have everything as well: they are faster than a recovery.
  const yields = context.parameters.on_crash === 'switch' && (record?.acknowledgement.count ?? 0) > 0;
  if (hasCrashed && yields && waitedMs < YIELD_MS) return 'its server has crashed: another copy takes over';
  return (await startStandby(context, copies)) ? undefined : 'renew';
}

/** Gives a copy the history of the primary: what it has beyond that is kept, and told. */
async function joinHistory(context: Context, copies: Copies, connection: string, need: Need): Promise<void> {
  // None of this could succeed then, and the copy would be given up for it.
  const lack = lackOfSpaceFor(context);
  if (lack !== undefined) throw new AgentError(lack);
  await prepareForRewind(context, connection);
  await noteLoss(context, copies);
  if (isStandby(context) && !(await hasEndedWell(context))) {
    // Only by itself can a standby read its log to the end without adding to it.
    await startStandby(context, copies);
    await endServer(context, END_MS);
  }
  try {
    // One that was renewed receives nothing although its history is the same: the primary has not kept what it needs.
    if ((await rewindTo(context, connection)) || need !== 'renew') {
      markAsStandby(context);
      return;
    }
  } catch (error) {
    // Nothing was changed yet: it is tried again.
    if (!isHalfRewound(context)) throw error;
    context.log('warn', `${(error as Error).message}: the copy is made anew`);
  }
  context.log('info', `the old copy is in ${dropCopy(context)}`);
  await createReplica(context, connection);
  markAsStandby(context);
}

/** Returns when the server answers; false: it has ended. @throws AgentError when that is not for its data */
async function startStandby(context: Context, copies: Copies): Promise<boolean> {
  const { pgdata } = context.parameters;
  const log = logOf(context);
  const logged = endOfServerLog(log);
  markAsStandby(context);
  let followed = followWhileDown(context, copies, '');
  const beganMs = performance.now();
  if (postmasterPid(pgdata) === undefined) await startServer(context);
  for (let missing = 0; missing < 10; await pause(PAUSE_MS)) {
    if (await answers(context)) return true;
    // Its recovery may take as long as it needs, and needs what the primary has written meanwhile.
    missing = postmasterPid(pgdata) === undefined ? missing + 1 : 0;
    const now = await readCopies(context).catch(() => copies);
    followed = followWhileDown(context, now, followed);
    if (now !== copies && performance.now() - beganMs > LONG_RECOVERY_MS) {
      const trouble = `its server is still in recovery and accepts no connections; see ${log}`;
      await tell(now, { role: 'stopped', atMs: Date.now(), trouble }).catch(() => undefined);
    }
  }
  const problem = problemAround(log, logged);
  if (problem !== undefined) throw new AgentError(`the server does not start: ${problem}`);
  return false;
}

/** Has a server that does not answer yet follow the primary. Returns the settings that it has now, as text. */
function followWhileDown(context: Context, copies: Copies, present: string): string {
  if (!copies.primary) return present;
  const settings = streamSettings(context, copies, copies.primary.node);
  const wanted = JSON.stringify(settings);
  if (wanted !== present) changeSettings(context, settings);
  return wanted;
}

/** A standby that follows nobody yet, and that can be rewound. */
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
