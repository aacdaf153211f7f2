import { existsSync } from 'node:fs';
import { pgbackrestIn } from '@holdfast/replication';
import { Cron } from 'croner';
import { gapFile } from './archive-duty.ts';
import { jobState } from './jobs.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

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

/** Returns what keeps the database from being restored. Only the primary reports that. */
export function backupWarnings(context: Context, { archiveCommand, recovery }: ServerStatus): string[] {
  if (recovery) return [];
  const gap = gapFile(context.parameters.pgdata);
  const remedy = pgbackrestIn(archiveCommand)
    ? 'run holdfast db backup'
    : `take a base backup, and delete ${gap}`;
  return [
    ...(existsSync(gap) ? [`the WAL archive may have a gap since a promotion: ${remedy}`] : []),
    ...jobWarnings(context, archiveCommand),
  ];
}

function jobWarnings(context: Context, archiveCommand: string): string[] {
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
