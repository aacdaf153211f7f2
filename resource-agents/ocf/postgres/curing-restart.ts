import { existsSync, rmSync, statSync } from 'node:fs';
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
import { startProblem } from './trial-start.ts';

/*
 * A server loads its libraries when a session or the stream needs them. After a package upgrade, the new ones may not
 * fit the old process, which only a restart cures.
 */

/** A package manager may still be replacing the other files for this long after the program. */
const INSTALLATION_MS = 15_000;

/** Returns true if a standby's program has been replaced, and the installation has had time to finish. */
export function hasNewProgram({ parameters }: Context): boolean {
  const path = replacedProgram(postmasterPid(parameters.pgdata));
  const installed = path === undefined ? undefined : statSync(path, { throwIfNoEntry: false });
  return installed !== undefined && Math.abs(Date.now() - installed.ctimeMs) > INSTALLATION_MS;
}

/** Returns true if a streaming standby needs its new program, and the commits can do without it for the restart. */
export function isTurnToRestart(context: Context, { node, reports, record }: ClusterView): boolean {
  if (!needsNewProgram(context)) return false;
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

/** Returns true once for each time that a standby has stopped streaming. A second restart would cure no more. */
export function takeRestartForStream(context: Context): boolean {
  if (existsSync(restartMark(context))) return false;
  writeRunFile(restartMark(context), '');
  return true;
}

export function noteStreaming(context: Context): void {
  rmSync(restartMark(context), { force: true });
}

function needsNewProgram(context: Context): boolean {
  return hasNewProgram(context) && confirmedLacks(context).some(({ isCertain }) => isCertain);
}

function isStreaming({ role, upstream, trouble }: CopyReport): boolean {
  return role === 'replica' && upstream !== undefined && trouble === undefined;
}

function restartMark({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.restarted`);
}
