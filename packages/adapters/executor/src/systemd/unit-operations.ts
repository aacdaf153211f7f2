import { OCF } from '@holdfast/model';
import { LAST_ATTEMPT_MS, problemToReport } from '../host/service-checks.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import { reloadSoon } from './daemon-reload.ts';
import { hasLoadedDropIn, removeDropIn, writeDropIn } from './drop-in.ts';
import { isBeingInstalled, isPackageManagerRunning } from './package-manager.ts';
import { isEmptyScriptUnit, verdictOfDeadDaemon } from './script-daemon.ts';
import { delayOf, isUnfinished, restoreRefusals, STOP, urgeStop } from './stop-jobs.ts';
import {
  elapsedMsOf,
  hasUnitsTimeout,
  KILL_RESERVE_MS,
  PATIENCE_MS,
  prolongStop,
  StopLimit,
} from './stop-limit.ts';
import { Interruption } from './systemctl-session.ts';
import { cancelUnrecordedRun, catchUpRecord, handOverRuns, takeOverRuns } from './timer-runs.ts';
import { invalidUnitCheck, unansweredCheck } from './unit-checks.ts';
import { guardedNames } from './unit-guard.ts';
import { isPastHalfTime, type UnitOperation } from './unit-operation.ts';
import {
  activeForMs,
  hasJob,
  isDown,
  isEnding,
  startedNames,
  stopTimeoutMsOf,
  type UnitProperties,
  unitsIn,
} from './unit-properties.ts';
import {
  isStopped,
  leftoversOf,
  probeVerdictOf,
  servingUnits,
  type UnitTree,
  type UnitVerdict,
  unitsOf,
  verdictOf,
  watchedProcessOf,
} from './unit-verdict.ts';
import { type WantedUnits, wantedUnits } from './wanted-units.ts';
import { isActivator, isTimer } from './wrapper-unit.ts';

/** The result of an operation, with what is needed to explain a failure. */
export interface UnitOutcome extends Partial<UnitVerdict> {
  readonly rcCode: number;
  /** The error output of systemctl. */
  readonly stderr?: string;
  readonly mainPid?: number;
  /** What the operator should know of a success. */
  readonly remark?: string;
}

/**
 * The operations that units support. The unit's state decides the result: systemctl only reports that a job has ended.
 */
export const UNIT_OPERATIONS: Readonly<Record<string, (operation: UnitOperation) => Promise<UnitOutcome>>> = {
  start,
  stop: insistOnStop,
  monitor,
  restart: (operation) => activate(operation, 'restart'),
  reload,
  'reload-agent': reload,
};

/** Exit code of systemctl for an unknown unit, as defined by the LSB. */
const NO_SUCH_UNIT = 5;
/** How long a monitor waits for the final result of a service that has exited. The status is clean meanwhile. */
const ENDING_MS = 500;
const INSTALLATION_POLL_MS = 1000;
/** How long a stop without a configured timeout lets the processes that a unit has left exit by themselves. */
const LEFTOVERS_MS = 10_000;

async function start(operation: UnitOperation): Promise<UnitOutcome> {
  const { name, unitDirectory, session, context } = operation;
  const invalid = invalidUnitCheck(operation.run);
  if (invalid !== undefined) return { rcCode: OCF.notConfigured, problem: invalid };
  const readUnits = async () => unitsOf(await session.read(name, { hasCommands: true }));
  while (isPackageManagerRunning() && (await isBeingInstalled(await readUnits(), context)))
    await session.pause(`a package manager has not finished installing ${name}`, INSTALLATION_POLL_MS);
  const isControlled = writeDropIn(unitDirectory, name);
  let tree = await session.read(name);
  const own = ownNames(tree);
  // An alias gets a permit too, because a guard may have been written for it before the unit existed.
  operation.permits.set([name, ...own], 'cluster', true);
  operation.permits.set(dependentNames(tree), `for-${tree.unit.name}`, true);
  await permitWanted(operation, tree, true);
  if (isControlled) {
    const [, ...written] = own;
    for (const part of written) writeDropIn(unitDirectory, part);
    if (written.length > 0) tree = await session.read(name);
    const controlled = unitsOf(tree).filter((each) => own.includes(each.name));
    if (!controlled.every(hasLoadedDropIn)) await reloadSoon(operation);
    if (isTimer(tree.unit)) await prepareTimer(operation, tree);
  }
  const outcome = await activate(operation, 'start');
  return outcome.rcCode === OCF.ok ? awaitAnswer(operation, outcome) : outcome;
}

/** Returns the guarded units that start and fail with a resource. */
function ownNames({ unit, parts }: UnitTree): string[] {
  return guardedNames(unit, isActivator(unit) ? [] : parts);
}

/**
 * Returns the other units that need a permit for a resource, and which may be resources themselves. A socket
 * fails at the first connection if its service is skipped, and cannot be started once the service runs without it.
 */
function dependentNames({ unit, parts }: UnitTree): string[] {
  if (isActivator(unit)) return guardedNames(unit, parts).slice(1);
  return unitsIn(unit.TriggeredBy).filter(
    (each) => each.endsWith('.socket') && startedNames(unit).includes(each),
  );
}

/** Grants or revokes the permits of the units that a resource only wants, and returns those units. */
async function permitWanted(
  { session, permits, configuration }: UnitOperation,
  tree: UnitTree,
  isGranted: boolean,
): Promise<WantedUnits> {
  const wanted = await wantedUnits(unitsOf(tree), (names) => session.show(names), configuration);
  permits.set(wanted.permitted, `for-${tree.unit.name}`, isGranted);
  return wanted;
}

/** Makes the permits follow what a monitor has found. */
function adjustPermits({ run, name, permits }: UnitOperation, tree: UnitTree, isRunning: boolean): void {
  // A recurring monitor must not undo the stop of a service that is a resource itself.
  const others = dependentNames(tree).filter((each) => run.intervalMs === 0 || !permits.isKnown(each));
  permits.set(others, `for-${tree.unit.name}`, isRunning);
  permits.set([name, ...ownNames(tree)], 'cluster', isRunning);
}

/** Leaves out a unit that is started on demand if another resource runs it here. */
function withoutOthers({ permits }: UnitOperation, tree: UnitTree): UnitTree {
  const { unit, parts } = tree;
  if (!isActivator(unit)) return tree;
  return { unit, parts: parts.filter(({ name }) => !permits.isHeld(name, `for-${unit.name}`)) };
}

async function prepareTimer(operation: UnitOperation, tree: UnitTree): Promise<void> {
  await takeOverRuns(operation, tree);
  // A failure of the job on this host is outdated.
  const failed = tree.parts.filter(({ ActiveState }) => ActiveState === 'failed');
  if (failed.length > 0) await operation.session.request(['reset-failed'], ...namesOf(failed));
}

/** Waits until a started service passes its checks, or has ended. */
async function awaitAnswer(operation: UnitOperation, started: UnitOutcome): Promise<UnitOutcome> {
  const { name, session, context } = operation;
  let problem: string | undefined;
  for (let outcome = started; ;) {
    const availableMs = context.remainingMs();
    const latest = await unansweredCheck(operation);
    if (latest === undefined) return outcome;
    problem = problemToReport(problem, latest, availableMs);
    await session.pause(problem);
    outcome = await outcomeOfStart(operation, await session.read(name));
    if (outcome.rcCode !== OCF.ok) return outcome;
  }
}

async function activate(operation: UnitOperation, command: string): Promise<UnitOutcome> {
  const { name, session } = operation;
  const report = await session.request([command], name);
  if (isRefusal(report)) return outcomeOf(report);
  for (;;) {
    const tree = await session.read(name);
    // systemctl does not wait for the parts of a wrapper, unless they are ordered before it.
    const starting = servingUnits(tree).find(hasJob);
    if (starting === undefined) return { ...(await outcomeOfStart(operation, tree)), stderr: report.stderr };
    await session.pause(`${starting.name} is still starting`);
  }
}

async function outcomeOfStart(operation: UnitOperation, tree: UnitTree): Promise<UnitOutcome> {
  const verdict = (await verdictOfDeadDaemon(tree.unit, operation)) ?? verdictOf(tree);
  if (verdict.rcCode === OCF.ok || verdict.rcCode === OCF.degraded)
    return { rcCode: OCF.ok, mainPid: watchedProcessOf(tree) };
  // systemd forgets an inactive unit at once, and with it which of the two it was.
  const problem = `${verdict.subject.name} is not active after its start: a condition has skipped it, or it has exited`;
  return { problem, ...verdict, rcCode: OCF.error };
}

/** A failed stop costs the node, so one that could not read a control group or a file is repeated until its timeout. */
async function insistOnStop(operation: UnitOperation): Promise<UnitOutcome> {
  prolongStop(operation);
  for (;;) {
    try {
      return await stop(operation);
    } catch (error) {
      if (error instanceof Interruption) throw error;
      await operation.session.pause(`the state of ${operation.name} is unknown: ${error}`);
    }
  }
}

async function stop(operation: UnitOperation): Promise<UnitOutcome> {
  const { run, name, session, permits } = operation;
  const report = await session.request(STOP, name);
  let tree = await session.read(name);
  // systemd knows every running unit, even without its file. But a `service` that it does not know may have been
  // started by an init script that has been removed since.
  const isFinal =
    report.code === NO_SUCH_UNIT ? run.class === 'service' : tree.unit.RefuseManualStop !== 'yes';
  if (isRefusal(report) && isFinal) return outcomeOf(report);
  permits.withdraw([name, ...ownNames(tree)]);
  permits.set(dependentNames(tree), `for-${tree.unit.name}`, false);
  const wanted = (await permitWanted(operation, tree, false)).own;
  let hasSignalled = false;
  const limit = new StopLimit(operation);
  const interrupted = new Set<string>();
  for (; ; tree = await session.read(name)) {
    const units = [...unitsOf(withoutOthers(operation, tree)), ...(await session.show(wanted))];
    await limit.watch(units);
    const remaining = units.filter((each) => !isStopped(each));
    const [first] = remaining;
    if (first === undefined) {
      const hasTimerFiles = isTimer(tree.unit) && (await handOverRuns(operation, tree));
      await release(operation, units, limit.release(units) || hasTimerFiles);
      return { rcCode: OCF.ok, remark: [...interrupted, ...limit.remarks].join('; ') };
    }
    if (remaining.some(isUnfinished)) prolongStop(operation);
    if (isTimer(tree.unit) && isStopped(tree.unit)) {
      if (isDown(first)) await cancelUnrecordedRun(operation);
      if (mayRunOn(operation, first)) {
        await session.pause(`${first.name} is still running`);
        continue;
      }
      interrupted.add(`the run of ${first.name} was interrupted, because it had not finished in time`);
    }
    await urgeStop(operation, remaining);
    // With `KillMode=process`, nothing else tells the other processes to exit, and a failed stop would cost the node.
    if (!hasSignalled && hasWaitedForLeftovers(operation) && remaining.every(isDown)) {
      hasSignalled = true;
      await session.request(['kill'], ...namesOf(remaining));
    }
    await session.pause(leftoversOf(first) ?? (await delayOf(operation, first)));
  }
}

/** A run of a timer's job may finish by itself, unless too little time would be left to end it. */
function mayRunOn(operation: UnitOperation, job: UnitProperties): boolean {
  // Processes that a finished run has left do not prolong the stop, and must get their signal before it ends.
  if (hasUnitsTimeout(operation))
    return elapsedMsOf(operation) < (isUnfinished(job) ? PATIENCE_MS : LEFTOVERS_MS);
  return (
    !isPastHalfTime(operation) || operation.context.remainingMs() > stopTimeoutMsOf(job) + KILL_RESERVE_MS
  );
}

/**
 * Removes the drop-ins of a stopped unit. systemd forgets the files of a failed unit without a reload once the failure,
 * which the cluster has recorded, is reset.
 * @param isOutdated whether systemd has loaded other files that have been removed
 */
async function release(
  operation: UnitOperation,
  units: readonly UnitProperties[],
  isOutdated: boolean,
): Promise<void> {
  const { name, unitDirectory, session } = operation;
  for (const each of new Set([name, ...namesOf(units)])) removeDropIn(unitDirectory, each);
  const failed = units.filter(({ ActiveState }) => ActiveState === 'failed');
  if (failed.length > 0) await session.request(['reset-failed'], ...namesOf(failed));
  if (
    restoreRefusals(unitDirectory, units) ||
    isOutdated ||
    (units.some(hasLoadedDropIn) && unitsOf(await session.read(name)).some(hasLoadedDropIn))
  )
    await reloadSoon(operation);
}

async function monitor(operation: UnitOperation): Promise<UnitOutcome> {
  const { run, name, session, context } = operation;
  let endingSinceMs: number | undefined;
  let isUpgraded = false;
  for (;;) {
    const tree = await session.read(name);
    const mainPid = watchedProcessOf(tree);
    const units = servingUnits(tree);
    if (units.some(isEnding) || isEmptyScriptUnit(tree.unit)) endingSinceMs ??= performance.now();
    const isOverdue = endingSinceMs !== undefined && performance.now() - endingSinceMs > ENDING_MS;
    // A failed unit appears to run for a moment, and one that is being restarted by hand appears to be stopped.
    const isExiting = context.isSettling(mainPid) && !units.every(isDown) && !isOverdue;
    const isRestarting = units.some((each) => isDown(each) && hasJob(each));
    if ((isExiting || isRestarting) && !isPastHalfTime(operation)) {
      await session.pause(`${name} is changing its state`);
      continue;
    }
    if (run.intervalMs === 0 && isTimer(tree.unit)) await catchUpRecord(operation);
    const verdict =
      (await verdictOfDeadDaemon(tree.unit, operation)) ??
      (run.intervalMs === 0 ? probeVerdictOf : verdictOf)(withoutOthers(operation, tree));
    // A unit that was found running may be restarted, as by a package's script. No stop follows a probe that finds none.
    const isRunning = verdict.rcCode === OCF.ok || verdict.rcCode === OCF.degraded;
    if (isRunning || run.intervalMs === 0) {
      adjustPermits(operation, tree, isRunning);
      await permitWanted(operation, tree, isRunning);
    }
    if (run.intervalMs === 0 || run.attributes.CRM_meta_role === 'Stopped') return { ...verdict, mainPid };
    isUpgraded ||= isStoppedByRequest(tree) && isPackageManagerRunning();
    // The daemon has the service started elsewhere meanwhile. Its stop here cancels this monitor.
    if (isUpgraded && verdict.rcCode !== OCF.ok && isPastHalfTime(operation))
      return { rcCode: OCF.degraded, problem: `a package manager has stopped ${name}` };
    if (verdict.rcCode !== OCF.ok && !isUpgraded) return { ...verdict, mainPid };
    const problem =
      verdict.rcCode === OCF.ok ? await unansweredCheck(operation) : `${name} is being upgraded`;
    if (problem === undefined) return { ...verdict, mainPid };
    // A service that has just been restarted by hand or by a package's script needs time to listen.
    const isNew = units.some((each) => hasJob(each) || activeForMs(each) < run.timeoutMs);
    if (verdict.rcCode === OCF.ok && (!isNew || context.remainingMs() < LAST_ATTEMPT_MS))
      return { rcCode: OCF.error, problem, mainPid };
    await session.pause(problem);
  }
}

/** Whether a unit was told to stop. A crash leaves it failed, and an exit leaves it without a job. */
function isStoppedByRequest(tree: UnitTree): boolean {
  return servingUnits(tree).some(
    (each) => each.ActiveState === 'inactive' || (each.ActiveState === 'deactivating' && hasJob(each)),
  );
}

function namesOf(units: readonly UnitProperties[]): string[] {
  return units.map(({ name }) => name);
}

async function reload({ name, session }: UnitOperation): Promise<UnitOutcome> {
  return outcomeOf(await session.request(['reload'], name));
}

/** The limit of a unit does not apply to processes that systemd leaves running, so it must not delay their signal. */
function hasWaitedForLeftovers(operation: UnitOperation): boolean {
  return hasUnitsTimeout(operation) ? elapsedMsOf(operation) >= LEFTOVERS_MS : isPastHalfTime(operation);
}

/** Whether systemd has not accepted a request. The exit codes for that have the same meaning in OCF. */
function isRefusal({ code }: SpawnReport): boolean {
  return code === NO_SUCH_UNIT || code === OCF.insufficientPrivileges;
}

function outcomeOf(report: SpawnReport): UnitOutcome {
  const { code = OCF.error, stderr } = report;
  return { rcCode: code === 0 || isRefusal(report) ? code : OCF.error, stderr };
}
