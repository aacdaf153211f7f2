import { OCF } from '@holdfast/model';
import { mainProcessOf, processesOf } from './control-group.ts';
import { hasLoadedDropIn } from './drop-in.ts';
import { hasJob, isDown, isEnding, type UnitProperties } from './unit-properties.ts';
import {
  instancePattern,
  isActivator,
  isTimer,
  isWrapper,
  partNames,
  startedPartNames,
} from './wrapper-unit.ts';

/** A resource's unit with its parts. */
export interface UnitTree {
  readonly unit: UnitProperties;
  readonly parts: readonly UnitProperties[];
}

/** The state of a resource, as a monitor reports it. */
export interface UnitVerdict {
  readonly rcCode: number;
  /** The unit or part whose state has decided. */
  readonly subject: UnitProperties;
  /** What is wrong, if systemd's own result may not say so. */
  readonly problem?: string;
}

/** A unit that is being stopped is still running. */
const RUNNING_STATES = ['active', 'reloading', 'refreshing', 'activating', 'deactivating'];
const MAX_LISTED_PROCESSES = 5;

export function unitsOf({ unit, parts }: UnitTree): UnitProperties[] {
  return [unit, ...parts];
}

/** Returns the units that provide the service: the unit itself, or the innermost parts of a wrapper. */
export function servingUnits({ unit, parts }: UnitTree): readonly UnitProperties[] {
  if (!isWrapper(unit)) return [unit];
  const started = startedPartNames(unit);
  const names = started.length === 0 ? partNames(unit) : started;
  const serving = parts
    .filter(({ name }) => names.includes(name))
    .flatMap((part) => servingUnits({ unit: part, parts: parts.filter((each) => each !== part) }));
  // An instance that was started by hand, or whose configuration has been removed since, is still the service.
  return [...new Set(serving)].filter((each) =>
    started.length === 0 ? !isStopped(each) : !isOptional(each),
  );
}

/** Judges a resource: it runs if all of its serving units run, and has stopped if all have stopped. */
export function verdictOf(tree: UnitTree): UnitVerdict {
  if (isTimer(tree.unit)) return verdictOfTimer(tree);
  if (isActivator(tree.unit)) return verdictOfActivator(tree);
  const verdicts = servingUnits(tree).map(verdictOfUnit);
  const [first] = verdicts;
  if (first === undefined) {
    const problem = `${tree.unit.name} only stands for other units (${instancePattern(tree.unit)}), and starts none`;
    return { rcCode: OCF.notRunning, subject: tree.unit, problem };
  }
  const worst =
    verdicts.find(({ rcCode }) => rcCode === OCF.error) ?? verdicts.find(({ rcCode }) => rcCode !== OCF.ok);
  if (worst === undefined) return first;
  if (worst.rcCode === OCF.error || verdicts.every(({ rcCode }) => rcCode !== OCF.ok)) return worst;
  return { ...worst, rcCode: OCF.error, problem: `${worst.subject.name} is not running` };
}

/**
 * Judges a resource for a probe. A failed probe is no evidence of an instance, so the cluster might start another. A
 * broken service that has processes is therefore reported as running, but degraded. Its recurring monitor then fails.
 */
export function probeVerdictOf(tree: UnitTree): UnitVerdict {
  const verdict = verdictOf(tree);
  const units = isTimer(tree.unit) || isActivator(tree.unit) ? tree.parts : servingUnits(tree);
  const isActive = verdict.rcCode === OCF.error && units.some((each) => processesOf(each).length > 0);
  return isActive ? { ...verdict, rcCode: OCF.degraded } : verdict;
}

/** Returns the process whose exit is to trigger a monitor, or 0. */
export function watchedProcessOf(tree: UnitTree): number {
  const service = servingUnits(tree).find(({ name }) => name.endsWith('.service'));
  return service ? mainProcessOf(service) : 0;
}

/** Whether nothing of the unit runs or is about to. */
export function isStopped(unit: UnitProperties): boolean {
  return isDown(unit) && !hasJob(unit) && processesOf(unit).length === 0;
}

/** Describes the processes that a unit has left behind, as `SendSIGKILL=no` and `KillMode=` allow. See systemd.kill(5). */
export function leftoversOf(unit: UnitProperties): string | undefined {
  const processes = isDown(unit) ? processesOf(unit) : [];
  if (processes.length === 0) return undefined;
  const more = processes.length > MAX_LISTED_PROCESSES ? ', ...' : '';
  const list = `${processes.slice(0, MAX_LISTED_PROCESSES).join(', ')}${more}`;
  return `${unit.name} is ${unit.ActiveState}, but still has processes (${list})`;
}

/** Whether a part is inactive by design: a condition has skipped it, or it was a task that has finished. */
function isOptional(part: UnitProperties): boolean {
  if (part.ActiveState !== 'inactive' || !isStopped(part)) return false;
  const wasSkipped = part.ConditionResult === 'no' && Number(part.ConditionTimestampMonotonic) > 0;
  return wasSkipped || (part.Type === 'oneshot' && part.RemainAfterExit === 'no');
}

/** A failed job is no failure of its timer: restarting or moving the timer would not repeat the run. */
function verdictOfTimer({ unit, parts }: UnitTree): UnitVerdict {
  const verdict = verdictOfUnit(unit);
  const running = parts.find((job) => !isDown(job));
  // Where the cluster has not started the timer, a run of the job is a person's, and no instance of the resource.
  if (verdict.rcCode === OCF.notRunning && running && hasLoadedDropIn(unit))
    return {
      rcCode: OCF.error,
      subject: unit,
      problem: `${unit.name} is stopped, but ${running.name} is running`,
    };
  const failed = parts.find(({ ActiveState }) => ActiveState === 'failed');
  if (verdict.rcCode !== OCF.ok || !failed) return verdict;
  return { rcCode: OCF.degraded, subject: failed, problem: 'the last run has failed' };
}

/** The unit that is started on demand may come and go, but is an instance of the resource for as long as it runs. */
function verdictOfActivator({ unit, parts }: UnitTree): UnitVerdict {
  const verdict = verdictOfUnit(unit);
  const running = verdict.rcCode === OCF.notRunning && parts.find((each) => !isStopped(each));
  if (!running) return verdict;
  return {
    rcCode: OCF.error,
    subject: unit,
    problem: `${unit.name} is stopped, but ${running.name} is running`,
  };
}

function verdictOfUnit(subject: UnitProperties): UnitVerdict {
  const { name, ActiveState, SubState, LoadState } = subject;
  const failed = (problem: string) => ({ rcCode: OCF.error, subject, problem });
  // A crash-looping unit is "activating" between restarts. It has not stopped, since it will start again.
  if (SubState.startsWith('auto-restart')) return failed(`${name} is waiting for a restart`);
  if (isEnding(subject)) return failed(`${name} is not running: it has exited`);
  if (RUNNING_STATES.includes(ActiveState)) return { rcCode: OCF.ok, subject };
  if (!isDown(subject)) return failed(`${name} has the unknown state ${ActiveState}`);
  const leftovers = leftoversOf(subject);
  if (leftovers !== undefined) return failed(leftovers);
  if (hasJob(subject)) return failed(`${name} is ${ActiveState}, and a job for it is waiting`);
  // Check this last: a unit whose file was removed is "not-found" even while it is still running.
  return { rcCode: LoadState === 'not-found' ? OCF.notInstalled : OCF.notRunning, subject };
}
