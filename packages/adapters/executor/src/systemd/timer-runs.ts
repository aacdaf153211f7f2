/*
 * Carries the runs of a calendar timer from node to node, by giving systemd on the new node the time of the last run.
 *
 * With `Persistent=true`, the job requires a unit that first records the run in the cluster. After a crash, the record
 * therefore says whether the run has begun. A node that is cut off cannot record, so it leaves the run to its
 * successor.
 *
 * Any other timer owes only what a planned move delays. A drop-in makes systemd keep its time too, the stop records
 * that time, and the next start uses the record up.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { TIMER_RECORDS_LEVEL, timerRecordName } from '@holdfast/model';
import { busyService } from './daemon-reload.ts';
import { hasDropIn, removeDropIn, writeUnitFile } from './drop-in.ts';
import { elapsedMsOf } from './stop-limit.ts';
import { TimerRecord } from './timer-record.ts';
import { isPastHalfTime, type UnitOperation } from './unit-operation.ts';
import { isDown, type UnitProperties } from './unit-properties.ts';
import type { UnitTree } from './unit-verdict.ts';

const KEEP_TIME = '50-holdfast-time.conf';
/** A timer that starts later than this after its stop has not just moved. Seconds. */
const MOVE_SECONDS = 3600;
/** How long a stop lets a run wait for its record. */
const RECORDING_MS = 5000;
/** A start waits for a clock that is behind the last run by up to this time. Seconds. */
const CLOCK_SKEW_SECONDS = 10;

/** Prepares the start of a timer, so that systemd makes up what the cluster owes, and nothing else. */
export async function takeOverRuns(operation: UnitOperation, tree: UnitTree): Promise<void> {
  const { name, unitDirectory, session } = operation;
  const { unit } = tree;
  // Each instance of a clone has runs of its own, for which systemd is right.
  if (isCloned(operation)) return;
  const record = unit.TimersCalendar === '' ? undefined : recordOf(operation);
  if (!record) return forgetRuns(operation, unit);
  const isPersistent = unit.Persistent === 'yes' && !unit.DropInPaths.includes(`/${KEEP_TIME}`);
  const isRecorded = isPersistent && installRecorder(operation, tree, record);
  if (!isPersistent) writeUnitFile(unitDirectory, `${name}.d/${KEEP_TIME}`, '[Timer]\nPersistent=true\n');
  const isLoaded = ({ unit, parts }: UnitTree) =>
    unit.Persistent === 'yes' &&
    (!isRecorded || parts.every((job) => job.Requires.includes(recorderOf(name))));
  if (!isLoaded(await session.read(name))) {
    while (!isPastHalfTime(operation) && (await busyService(session.query)))
      await session.pause('another service is starting or stopping');
    await session.request(['daemon-reload']);
  }
  const last = await record.read();
  // Nothing would update this record at the next run.
  if (last && !isRecorded) await record.delete();
  if (!isDown(unit)) return;
  const now = Math.floor(Date.now() / 1000);
  const isOwed =
    last !== undefined && now < last.expiresAt && (isPersistent || Number.isFinite(last.expiresAt));
  const from = isOwed ? last : { at: now, expiresAt: Number.POSITIVE_INFINITY };
  // systemd ignores a time in the future, and would repeat that run.
  const aheadMs = from.at * 1000 - Date.now();
  if (aheadMs > 0 && aheadMs < CLOCK_SKEW_SECONDS * 1000)
    await session.pause('the clock is behind the last run', aheadMs);
  await record.restore(from);
  if (isRecorded) await record.save();
}

/** Records a run that was made while the daemon was stopped. */
export async function catchUpRecord(operation: UnitOperation): Promise<void> {
  if (hasRecorder(operation)) await recordOf(operation)?.save();
}

/** Cancels a run that has waited too long for its record, since a stop without a leader must not wait for one. */
export async function cancelUnrecordedRun(operation: UnitOperation): Promise<void> {
  const { name, session } = operation;
  if (!hasRecorder(operation) || elapsedMsOf(operation) < RECORDING_MS) return;
  if (!isDown((await session.read(recorderOf(name))).unit)) await session.request(['stop'], recorderOf(name));
}

/**
 * Leaves the runs of a stopped timer to the next node, and removes what `takeOverRuns` has installed. Returns whether
 * systemd needs a reload to forget that.
 */
export async function handOverRuns(operation: UnitOperation, { unit, parts }: UnitTree): Promise<boolean> {
  const { run, name, unitDirectory, session } = operation;
  const keepsTime = existsSync(join(unitDirectory, `${name}.d`, KEEP_TIME));
  if (hasRecorder(operation)) {
    const recorder = recorderOf(name);
    for (const job of parts) removeDropIn(unitDirectory, job.name, `50-${recorder}.conf`);
    for (const file of [recorder, `${recorder}.sh`]) rmSync(join(unitDirectory, file), { force: true });
    await session.request(['reset-failed'], recorder);
  } else if (unit.Persistent === 'yes' && hasDropIn(unitDirectory, name) && !isCloned(operation)) {
    const isMove = run.attributes.CRM_meta_target_role?.toLowerCase() !== 'stopped';
    if (!keepsTime) await recordOf(operation)?.save();
    else if (isMove) await recordOf(operation)?.save(Math.floor(Date.now() / 1000) + MOVE_SECONDS);
  }
  removeDropIn(unitDirectory, name, KEEP_TIME);
  const now = await session.read(name);
  return (
    now.unit.DropInPaths.includes(`/${KEEP_TIME}`) ||
    now.parts.some((job) => job.Requires.includes(recorderOf(name)))
  );
}

/** Returns undefined where no record is kept. A resource that prefers availability must not depend on a leader. */
function recordOf(operation: UnitOperation): TimerRecord | undefined {
  const { run, commandDirectory } = operation;
  const { CRM_meta_feature_level: level, CRM_meta_guarantee: guarantee } = run.attributes;
  const isKept =
    commandDirectory !== undefined && Number(level) >= TIMER_RECORDS_LEVEL && guarantee !== 'availability';
  return isKept ? new TimerRecord(operation, commandDirectory) : undefined;
}

function isCloned({ run }: UnitOperation): boolean {
  return Number(run.attributes.CRM_meta_clone_max) > 1;
}

/** Without a record, the runs that this host has missed may have been made by other nodes. */
async function forgetRuns({ name, session }: UnitOperation, timer: UnitProperties): Promise<void> {
  if (timer.Persistent !== 'yes' || !isDown(timer)) return;
  const { code, stderr } = await session.request(['clean', '--what=state'], name);
  if (code !== 0) throw new Error(`its last run could not be forgotten: ${stderr.trim()}`);
}

function recorderOf(timer: string): string {
  return `holdfast-${timerRecordName(timer)}.service`;
}

function hasRecorder({ name, unitDirectory }: UnitOperation): boolean {
  return existsSync(join(unitDirectory, recorderOf(name)));
}

/** Returns false if the files cannot be written, or if the job is a resource itself. */
function installRecorder(
  { name, unitDirectory }: UnitOperation,
  { parts: [job] }: UnitTree,
  record: TimerRecord,
): boolean {
  const recorder = recorderOf(name);
  // A daemon that was stopped on purpose has left the timer running for maintenance, and nobody takes it over.
  const script = `until ${record.saveCommand()}; do
  [ "$(systemctl is-active holdfastd.service)" != inactive ] || exit 0
  sleep 1
done
`;
  const unit = `[Unit]
Description=Record of a timer's run in the Holdfast cluster
DefaultDependencies=no
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=/bin/sh ${join(unitDirectory, recorder)}.sh
`;
  return (
    job !== undefined &&
    writeUnitFile(unitDirectory, `${recorder}.sh`, script) &&
    writeUnitFile(unitDirectory, recorder, unit) &&
    writeUnitFile(
      unitDirectory,
      `${job.name}.d/50-${recorder}.conf`,
      `[Unit]\nRequires=${recorder}\nAfter=${recorder}\n`,
    )
  );
}
