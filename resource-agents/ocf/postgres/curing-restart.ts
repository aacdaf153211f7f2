import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type CopyReport, runsReplacedProgram, unfitReasons } from '@holdfast/replication';
import { confirmedLacks } from '../../shared/database/lacks.ts';
import { replacedProgram } from '../../shared/database/replaced-program.ts';
import { modeOf } from '../../shared/database/synchronous-mode.ts';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import type { ClusterView } from './cluster-view.ts';
import { mainFile } from './configuration-files.ts';
import { pgdataFullReason } from './data-files.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { startProblem } from './trial-start.ts';

/*
 * A server loads its libraries when a session or the stream needs them. After a package upgrade, the new ones may not
 * fit the old process, which only a restart cures.
 */

/** A package manager may still be replacing the other files for this long after the program. */
const INSTALLATION_MS = 15_000;
/** A stream that ends again after a restart has a cause that no restart cures, and each one ends the replica's sessions. */
const RESTART_PAUSE_MS = 24 * 3_600_000;
/** Waits of the startup process in which it asks for more WAL. */
const WANTS_WAL = /:(Recovery(WalStream|RetrieveRetryInterval)|RestoreCommand)$/;

/** Returns false while the resource is unmanaged. Its monitors then go on, but must not stop the server (rule 21). */
export function mayStopServer(context: Context): boolean {
  return context.meta('hands_off') !== 'true';
}

/** Returns true if a library loads only into the installed program, and the installation has had time to finish. */
export function needsNewProgram(context: Context): boolean {
  const path = replacedProgram(postmasterPid(context.parameters.pgdata));
  const installed = path === undefined ? undefined : statSync(path, { throwIfNoEntry: false });
  const isInstalled = installed !== undefined && Math.abs(Date.now() - installed.ctimeMs) > INSTALLATION_MS;
  return isInstalled && confirmedLacks(context).some(({ isCertain }) => isCertain);
}

/** Returns true if a streaming standby needs its new program, and the commits can do without it for the restart. */
export function isTurnToRestart(context: Context, { node, own, reports, record }: ClusterView): boolean {
  // The others wait for this standby only once they have seen its need in a report.
  if (!needsNewProgram(context) || unfitReasons(own ?? {}).length === 0) return false;
  const others = reports.filter(({ role }) => role !== 'primary');
  const goesFirst = (each: CopyReport) =>
    each.node < node && runsReplacedProgram(each) && unfitReasons(each).length > 0;
  const needed = modeOf(context, record) === 'off' ? 0 : context.parameters.confirmations;
  return (
    others.every((each) => isStreaming(each) && !goesFirst(each)) &&
    others.filter(({ sync }) => sync === 'waits').length >= needed
  );
}

/** Returns true if a primary needs its new program, all replicas have theirs, and a switchover would lose nothing. */
export function yieldsForRestart(context: Context, { own, reports }: ClusterView): boolean {
  if (!needsNewProgram(context) || own?.localData) return false;
  const keys = confirmedLacks(context).map(({ key }) => key);
  const isBetter = (each: CopyReport) =>
    unfitReasons(each).length === 0 && keys.some((key) => each.lacks?.includes(key) === false);
  return reports.every((each) => isStreaming(each) && !runsReplacedProgram(each)) && reports.some(isBetter);
}

/** Returns true if a standby is expected to come back from a restart. Until then, it at least has its WAL to offer. */
export async function wouldStartAgain(context: Context): Promise<boolean> {
  return (
    pgdataFullReason(context) === undefined && (await startProblem(context, mainFile(context))) === undefined
  );
}

/** Returns true if a standby that is not streaming has WAL left to replay. It reconnects by itself after that. */
export function isHeldUpByReplay({ at, replayed, replayWait }: ServerStatus): boolean {
  return BigInt(at) > BigInt(replayed) && !WANTS_WAL.test(replayWait ?? '');
}

/** Returns true at most once in `RESTART_PAUSE_MS`. */
export function takeRestartForStream(context: Context): boolean {
  const lastMs = statSync(restartMark(context), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (Math.abs(Date.now() - lastMs) < RESTART_PAUSE_MS) return false;
  writeRunFile(restartMark(context), '');
  return true;
}

function isStreaming({ role, upstream, trouble }: CopyReport): boolean {
  return role === 'replica' && upstream !== undefined && trouble === undefined;
}

function restartMark({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.restarted`);
}
