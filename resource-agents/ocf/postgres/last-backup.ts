import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { allGroups, identityOf, lastLine } from '../../shared/database/server-programs.ts';
import type { Context } from './parameters.ts';

/** Less than the limit of an examination, whose end would count as an obstacle. */
const INFO_MS = 6000;
const DAY_MS = 86_400_000;
/** The number of backups from which their rhythm is taken. A week of daily ones includes a pause at the weekend. */
const RECENT = 8;
/** The status codes of `pgbackrest info` for a repository that it could read: ok, no stanza, no backup, no data. */
const WITHOUT_BACKUP = [0, 1, 2, 3];

interface Stanza {
  readonly db?: readonly { readonly id: number; readonly 'system-id': number }[];
  readonly backup?: readonly {
    readonly database: { readonly id: number };
    readonly timestamp: { readonly stop: number };
  }[];
  readonly status: {
    readonly code: number;
    readonly message: string;
    readonly lock?: { readonly backup?: { readonly held: boolean } };
  };
}

/** Asks pgBackRest for the newest backup of this database, if `archive_command` uses that program. */
export async function lastBackup(context: Context, command: string, system: string): Promise<RehearsalFacts> {
  const program = /(?:^|\s)(\S*pgbackrest)\s/.exec(command)?.[1];
  if (program === undefined) return {};
  const options = [...command.matchAll(/--(stanza|config(?:-path|-include-path)?)[= ]["']?([^\s"']+)/g)];
  const args = [...options.map(([, name, value]) => `--${name}=${value}`), '--output=json', 'info'];
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  const result = await context.run(program, args, {
    ...identity,
    env: { HOME: undefined },
    cwd: '/',
    timeoutMs: INFO_MS,
  });
  const [stanza] =
    result.code === 0 && result.stdout.startsWith('[') ? (JSON.parse(result.stdout) as Stanza[]) : [];
  if (!stanza)
    return { notes: [`the last backup is unknown: ${lastLine(result) || 'pgbackrest did not answer'}`] };
  // JSON has rounded the identifier, and so does `Number`.
  const own = stanza.db?.filter((each) => each['system-id'] === Number(system)).map(({ id }) => id) ?? [];
  const backups = stanza.backup?.filter(({ database }) => own.includes(database.id)) ?? [];
  const timesMs = backups.map(({ timestamp }) => timestamp.stop * 1000);
  const lastMs = timesMs.at(-1);
  if (lastMs !== undefined)
    return { lastBackupAtMs: lastMs, backupDueAtMs: lastMs + toleratedAgeMs(timesMs) };
  const { code, message, lock } = stanza.status;
  if (!WITHOUT_BACKUP.includes(code))
    return { notes: [`the last backup is unknown: ${message.split('\n')[0]}`] };
  return lock?.backup?.held ? { notes: ['the first backup is in progress'] } : { backupDueAtMs: 0 };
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
