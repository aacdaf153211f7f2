import { pgbackrestIn } from '@holdfast/replication';
import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { nextBackupMs } from './backup-schedule.ts';
import type { Context } from './parameters.ts';
import { backupsOf, Repository } from './pgbackrest.ts';
import type { ServerStatus } from './server-status.ts';

/** Less than the limit of an examination, whose end would count as an obstacle. */
const INFO_MS = 6000;
const DAY_MS = 86_400_000;
/** The number of backups from which their rhythm is taken. A week of daily ones includes a pause at the weekend. */
const RECENT = 8;

/** How long a repository may fail to answer while no backup is known. */
const UNREAD_MS = 10 * 60_000;

/**
 * Asks pgBackRest for the newest backup of this database, if `archive_command` uses that program.
 * @param known the last report, which holds while the repository does not answer
 */
export async function lastBackup(
  context: Context,
  { archiveCommand: command, system }: Pick<ServerStatus, 'archiveCommand' | 'system'>,
  known: Pick<RehearsalFacts, 'lastBackupAtMs' | 'backupDueAtMs'> | undefined,
): Promise<RehearsalFacts> {
  if (!pgbackrestIn(command)) return {};
  const stanza = await new Repository(context, command).stanza(INFO_MS).catch((error: Error) => error);
  if (stanza instanceof Error) {
    const { lastBackupAtMs, backupDueAtMs = Date.now() + UNREAD_MS } = known ?? {};
    const notes = [`the last backup is unknown: ${stanza.message}`];
    return { notes, backupDueAtMs, ...(lastBackupAtMs !== undefined && { lastBackupAtMs }) };
  }
  const timesMs = backupsOf(stanza, system).map(({ timestamp }) => timestamp.stop * 1000);
  const lastMs = timesMs.at(-1);
  if (lastMs === undefined)
    return stanza.status.lock?.backup?.held
      ? { notes: ['the first backup is in progress'] }
      : { backupDueAtMs: 0 };
  // A scheduled backup has until the next one is due.
  const nextMs = nextBackupMs(context, lastMs);
  const backupDueAtMs = (nextMs && nextBackupMs(context, nextMs)) ?? lastMs + toleratedAgeMs(timesMs);
  return { lastBackupAtMs: lastMs, backupDueAtMs };
}

/**
 * Returns the age at which the newest backup is overdue. The schedule is unknown, so this is twice the longest recent
 * pause, and at least two days. Until the backups span a week, they may be the first of a weekly schedule.
 */
export function toleratedAgeMs(timesMs: readonly number[]): number {
  const recent = timesMs.slice(-RECENT);
  const pausesMs = recent.slice(1).map((atMs, index) => atMs - (recent[index] ?? atMs));
  const spanMs = (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
  return Math.max(2 * Math.max(DAY_MS, ...pausesMs), 8 * DAY_MS - spanMs);
}
