import { join } from 'node:path';
import { AgentError, type CommandResult } from '@holdfast/agent-sdk';
import { pgbackrestIn, sharedSettingsIn } from '@holdfast/replication';
import { serverEnvironment } from '../../shared/database/server-environment.ts';
import { allGroups, identityOf, lastLine } from '../../shared/database/server-programs.ts';
import { AUTO_CONF } from './auto-conf.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import { COPY_MS } from './data-files.ts';
import type { Context } from './parameters.ts';
import { historyName } from './wal-position.ts';

/** The status codes of `pgbackrest info` for a repository that it could read: ok, no stanza, no backup, no data. */
const READABLE = [0, 1, 2, 3];
/** Exit code of `run()` for a program that is not installed. */
const NOT_FOUND_CODE = 127;

export interface Backup {
  readonly label: string;
  readonly database: { readonly id: number };
  /** In epoch seconds. */
  readonly timestamp: { readonly stop: number };
  /** The last WAL file without which the backup is not consistent. */
  readonly archive: { readonly stop: string };
  readonly lsn?: { readonly stop: string };
  readonly info: { readonly size: number };
}

/** The output of `pgbackrest info` for one stanza. */
export interface Stanza {
  readonly name: string;
  /** The directories of the WAL, one for each database. */
  readonly archive?: readonly { readonly id: string }[];
  /** The databases that the stanza has had. The last is its present one. */
  readonly db?: readonly { readonly id: number; readonly 'system-id': number }[];
  readonly backup?: readonly Backup[];
  readonly status: {
    readonly code: number;
    readonly message: string;
    readonly lock?: { readonly backup?: { readonly held: boolean } };
  };
}

/** Runs pgBackRest on the repository that an `archive_command` uses. */
export class Repository {
  readonly #context: Context;
  readonly #program: string;
  readonly #options: readonly string[];

  /** @throws AgentError if the command is not one of pgBackRest */
  constructor(context: Context, command = archiveCommandOf(context)) {
    const found = pgbackrestIn(command);
    if (!found)
      throw new AgentError('archive_command does not use pgBackRest: see holdfast db backup --help');
    this.#context = context;
    this.#program = found.program;
    this.#options = found.options;
  }

  /** @throws AgentError with pgBackRest's own error */
  async run(args: readonly string[], timeoutMs = COPY_MS): Promise<string> {
    const context = this.#context;
    const result = await context.run(this.#program, [...this.#options, ...args], {
      ...(await identityOf(context)),
      ...(await allGroups(context)),
      env: { ...serverEnvironment(context), HOME: undefined },
      cwd: '/',
      timeoutMs,
    });
    if (result.code === 0) return result.stdout;
    throw new AgentError(errorIn(result));
  }

  /** Reads a timeline's history file. Unlike `archive-get`, this needs no data directory. @throws AgentError */
  async history(timeline: number): Promise<string> {
    const { name, archive = [] } = await this.stanza();
    return this.run(['repo-get', `archive/${name}/${archive.at(-1)?.id}/${historyName(timeline)}`], 60_000);
  }

  /** @throws AgentError if the repository cannot be read */
  async stanza(timeoutMs = 30_000): Promise<Stanza> {
    const printed = await this.run(['--output=json', 'info'], timeoutMs);
    const [stanza] = printed.startsWith('[') ? (JSON.parse(printed) as Stanza[]) : [];
    if (!stanza) throw new AgentError('pgbackrest did not answer');
    // With several repositories, one that fails leaves the backups of the others.
    if (READABLE.includes(stanza.status.code) || stanza.backup?.length) return stanza;
    throw new AgentError(stanza.status.message.split('\n')[0] ?? '');
  }
}

/** Returns the backups of one database, oldest first. */
export function backupsOf({ db = [], backup = [] }: Stanza, system: string): Backup[] {
  const own = db.filter((each) => isSystem(each, system)).map(({ id }) => id);
  return backup.filter(({ database }) => own.includes(database.id));
}

/** Returns true if a stanza takes the WAL of this database. */
export function isStanzaOf({ db = [] }: Stanza, system: string): boolean {
  return isSystem(db.at(-1), system);
}

/** Returns the configured `archive_command`. This needs neither a server nor its data. */
export function archiveCommandOf(context: Context): string {
  const { pgdata, settings } = context.parameters;
  const inFile = (path: string) => new Map(settingsIn(path)).get('archive_command')?.replaceAll("''", "'");
  return (
    inFile(join(pgdata, AUTO_CONF)) ??
    sharedSettingsIn(settings).get('archive_command') ??
    inFile(mainFile(context)) ??
    ''
  );
}

/** JSON has rounded the identifier, and so does `Number`. */
function isSystem(entry: { readonly 'system-id': number } | undefined, system: string): boolean {
  return entry?.['system-id'] === Number(system);
}

function errorIn(result: CommandResult): string {
  if (result.code === NOT_FOUND_CODE) return 'pgbackrest is not installed';
  const [, error] = /ERROR: \[\d+\]: (.*)/.exec(`${result.stderr}\n${result.stdout}`) ?? [];
  return error ?? (lastLine(result) || 'pgbackrest did not answer');
}
