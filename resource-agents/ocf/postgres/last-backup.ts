import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { allGroups, identityOf, lastLine } from '../../shared/database/server-programs.ts';
import type { Context } from './parameters.ts';

/** Less than the limit of an examination, whose end would count as an obstacle. */
const INFO_MS = 6000;

interface Stanza {
  readonly db?: readonly { readonly id: number; readonly 'system-id': number }[];
  readonly backup?: readonly {
    readonly database: { readonly id: number };
    readonly timestamp: { readonly stop: number };
  }[];
  readonly status: { readonly message: string };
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
  const last = stanza.backup?.findLast(({ database }) => own.includes(database.id));
  if (last) return { lastBackupAtMs: last.timestamp.stop * 1000 };
  return { notes: [`pgBackRest has no backup of this database (${stanza.status.message.split('\n')[0]})`] };
}
