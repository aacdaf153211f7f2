import { pgbackrestIn } from '@holdfast/replication';
import { Cron } from 'croner';
import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import type { ClusterView } from './cluster-view.ts';
import { isRunning, jobState, startJob, stopJob } from './jobs.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/*
 * The primary's monitor begins a backup when the repository's last one is older than the last scheduled time. A new
 * primary thus makes up what its predecessor has missed, and a new host needs no timer.
 */

/** The pause after a failed backup, unless the next one is due earlier. */
const RETRY_MS = 15 * 60_000;

/** Returns the first scheduled time after another, or undefined without a valid schedule. */
export function nextBackupMs({ parameters }: Context, afterMs: number): number | undefined {
  const { backup_schedule: schedule } = parameters;
  try {
    return schedule ? new Cron(schedule, { paused: true }).nextRun(new Date(afterMs))?.getTime() : undefined;
  } catch {
    return undefined;
  }
}

/** Returns why the schedule cannot be followed, or undefined if it can or if there is none. */
export function scheduleProblem(context: Context): string | undefined {
  const { backup_schedule: schedule } = context.parameters;
  const isValid =
    !schedule || (/^\S+( +\S+){4}$/.test(schedule) && nextBackupMs(context, Date.now()) !== undefined);
  return isValid ? undefined : `the schedule "${schedule}" is not a cron expression such as "0 2 * * *"`;
}

/** Returns what keeps a primary from having its backups. */
export function backupWarnings(context: Context, { archiveCommand }: ServerStatus): string[] {
  if (!pgbackrestIn(archiveCommand))
    return context.parameters.backup_schedule
      ? ['no backup is taken, because pgBackRest does not archive the WAL']
      : [];
  const { problem } = jobState(context, 'backup') ?? {};
  return [
    scheduleProblem(context) ?? [],
    problem === undefined ? [] : `the last backup has failed: ${problem}`,
  ].flat();
}

export async function beginBackupIfDue(
  context: Context,
  { node, record, reports }: ClusterView,
  { recovery, archiveCommand }: ServerStatus,
  { lastBackupAtMs }: RehearsalFacts,
): Promise<void> {
  if (recovery || record?.primary !== node || !pgbackrestIn(archiveCommand)) return;
  const state = jobState(context, 'backup');
  if (isRunning(state)) return;
  const failedAtMs = state?.problem === undefined ? undefined : state.atMs;
  // Another primary has taken a backup since then.
  if (failedAtMs !== undefined && (lastBackupAtMs ?? 0) > failedAtMs) return stopJob(context, 'backup');
  // After an upgrade, the commits may be waiting for a replica, which a backup would slow down.
  if (lastBackupAtMs === undefined && reports.some(({ role }) => role === 'building' || role === 'empty'))
    return;
  const nextMs = nextBackupMs(context, Math.max(lastBackupAtMs ?? 0, state?.atMs ?? 0));
  if (nextMs === undefined || context.meta('hands_off') === 'true') return;
  if (Date.now() < Math.min(nextMs, (failedAtMs ?? Infinity) + RETRY_MS)) return;
  await stopJob(context, 'backup');
  await startJob(context, 'backup', 'scheduled');
}
