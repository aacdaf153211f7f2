import { readFileSync, rmSync } from 'node:fs';
import { AgentError, type CommandResult } from '@holdfast/agent-sdk';
import { lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import type { Context } from './parameters.ts';
import { SESSION_OPTIONS, type ServerStatus } from './server-status.ts';
import { text } from './sql-quoting.ts';
import { parseLsn, segmentName, segmentStart } from './wal-position.ts';

/* Queries to the primary, run as `replication_user`. None of them needs a superuser. */

/** The functions that a role without superuser rights must be able to execute (PostgreSQL manual, pg_rewind, "Notes"). */
export const REWIND_FUNCTIONS = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
];
const CHECKPOINT_MS = 5 * 60_000;
const FETCH_MS = 5 * 60_000;
/** The bytes around a single value in the binary format of COPY (PostgreSQL manual, COPY, "Binary Format"). */
const COPY_FRAME = { before: 25, after: 2 } as const;

/** Returns the primary's system identifier, timeline and flushed LSN. @throws AgentError */
export async function identifyPrimary(
  context: Context,
  connection: string,
): Promise<{ readonly system: string; readonly timeline: number; readonly at: bigint }> {
  // With this database name the password comes from the same line of .pgpass as that of the WAL receiver.
  const replicating = `${connection} dbname=replication replication=true`;
  const result = await runAsServerUser(context, 'psql', ['-XwAtqc', 'IDENTIFY_SYSTEM', replicating]);
  if (result.code !== 0)
    throw new AgentError(`cannot open a replication connection to the primary: ${lastLine(result)}`);
  const [system = '', timeline, at = ''] = result.stdout.trim().split('|');
  return { system, timeline: Number(timeline), at: parseLsn(at) };
}

/** Returns why a server refuses replication connections, or undefined if it accepts them. */
export function replicationError(context: Context, connection: string): Promise<string | undefined> {
  return identifyPrimary(context, connection).then(
    () => undefined,
    (error: Error) => error.message,
  );
}

/**
 * Returns true if the primary confirms that it has removed the WAL that the standby needs next. A stalled stream alone
 * is no evidence, because a connection problem may just have been fixed.
 */
export async function hasRemovedWal(
  context: Context,
  connection: string,
  standby: ServerStatus,
): Promise<boolean> {
  const segment = segmentName(BigInt(standby.at), BigInt(standby.segment));
  const oldest = `select min(substr(name, 9) collate "C") > '${segment}'
    from pg_ls_dir('pg_wal', true, false) name where name ~ '^[0-9A-F]{24}$'`;
  return (await runOnPrimary(context, connection, oldest)).stdout.trim() === 't';
}

/** Lists the finished WAL segments that the primary has yet to archive. @throws AgentError */
export async function unarchivedSegments(
  context: Context,
  connection: string,
  segmentBytes: bigint,
): Promise<string[]> {
  if ((await queryPrimary(context, connection, 'show archive_mode')) !== 'on') return [];
  const { at } = await identifyPrimary(context, connection);
  const statement = `select name from pg_ls_dir('pg_wal', true, false) name where name ~ '^[0-9A-F]{24}$'
    and name || '.done' not in (select pg_ls_dir('pg_wal/archive_status', true, false))`;
  const names = (await queryPrimary(context, connection, statement)).split('\n').filter(Boolean);
  return names.filter((name) => segmentStart(name, segmentBytes) + segmentBytes <= at);
}

/**
 * Returns the first bytes of a file in the primary's data directory, or none if it is absent.
 * @param scratch a file that the server's user may write
 * @throws AgentError
 */
export async function readFromPrimary(
  context: Context,
  connection: string,
  { path, bytes }: { readonly path: string; readonly bytes: bigint },
  scratch: string,
): Promise<Uint8Array> {
  const statement = `copy (select pg_read_binary_file(${text(path)}, 0, ${bytes}, true)) to stdout (format binary)`;
  try {
    const result = await runOnPrimary(context, connection, statement, FETCH_MS, ['-o', scratch]);
    if (result.code !== 0) throw new AgentError(`cannot read ${path} on the primary: ${lastLine(result)}`);
    return readFileSync(scratch).subarray(COPY_FRAME.before, -COPY_FRAME.after);
  } finally {
    rmSync(scratch, { force: true });
  }
}

/** Checks that `replication_user` may do what a rewind does. @throws AgentError */
export async function requireRewindPrivileges(context: Context, connection: string): Promise<void> {
  await identifyPrimary(context, connection);
  const problem = await missingRewindPrivileges(context, (sql) => queryPrimary(context, connection, sql));
  if (problem !== undefined) throw new AgentError(problem);
}

/**
 * Waits until the primary has completed a checkpoint on its new timeline. Before version 16, `pg_rewind` reads the
 * timeline from the last checkpoint and would find nothing to rewind. @throws AgentError
 */
export async function prepareForRewind(context: Context, connection: string): Promise<void> {
  const { timeline } = await identifyPrimary(context, connection);
  // If the role may not run CHECKPOINT, the primary's monitor does; see `checkpointForRewind`.
  await runOnPrimary(context, connection, 'checkpoint', 60_000);
  const hasCheckpoint = async () =>
    Number(await queryPrimary(context, connection, 'select timeline_id from pg_control_checkpoint()')) >=
    timeline;
  if (!(await context.waitUntil(hasCheckpoint, CHECKPOINT_MS)))
    throw new AgentError(
      'the primary has not completed a checkpoint since its promotion, which pg_rewind requires',
    );
}

/** Asks any server of the database which privileges `replication_user` lacks for a rewind. @throws AgentError */
export async function missingRewindPrivileges(
  { parameters: { replication_user: user } }: Context,
  ask: (statement: string) => Promise<string>,
): Promise<string | undefined> {
  const functions = REWIND_FUNCTIONS.map((each) => `'${each}'`).join(', ');
  const denied = await ask(`select string_agg(f, ', ') from unnest(array[${functions}]) f
    where not has_function_privilege(E'${user.replace(/['\\]/g, '$&$&')}', f, 'execute')`);
  if (denied === '') return undefined;
  return `the replication role is missing privileges for pg_rewind; in the database postgres, run: GRANT EXECUTE ON FUNCTION ${denied} TO ${user}`;
}

/** Returns the directories of the primary's tablespaces. @throws AgentError */
export async function tablespacesOfPrimary(context: Context, connection: string): Promise<string[]> {
  const statement = 'select json_agg(pg_tablespace_location(oid)) from pg_tablespace';
  const locations = JSON.parse(await queryPrimary(context, connection, statement)) as string[];
  return locations.filter((each) => each.startsWith('/'));
}

/** Returns what a rewind would delete because the primary has lost it. @throws AgentError */
export async function missingOnPrimary(context: Context, connection: string): Promise<string | undefined> {
  const names = await queryPrimary(
    context,
    connection,
    `select string_agg(spcname, ', ') from pg_tablespace where spcname !~ '^pg_'
      and not exists (select from pg_ls_dir('pg_tblspc/' || oid, true, false) name where name ~ '^PG_')`,
  );
  return names === '' ? undefined : `it lacks the files of the tablespace ${names}`;
}

/** Runs a statement on the server of a connection string. @throws AgentError */
export async function queryPrimary(context: Context, connection: string, statement: string): Promise<string> {
  const result = await runOnPrimary(context, connection, statement);
  if (result.code !== 0) throw new AgentError(`query on the primary failed: ${lastLine(result)}`);
  return result.stdout.trim();
}

function runOnPrimary(
  context: Context,
  connection: string,
  statement: string,
  timeoutMs?: number,
  options: readonly string[] = [],
): Promise<CommandResult> {
  return runAsServerUser(
    context,
    'psql',
    [...options, '-XwAtqc', statement, `${connection} dbname=postgres`],
    timeoutMs,
    { env: { PGOPTIONS: SESSION_OPTIONS } },
  );
}
