import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import { identityOf, lastLine, runAsServerUser, type ServerContext } from './server-programs.ts';
import { FOREIGN_ENTRIES } from './set-aside.ts';

/** Staging subdirectory of the data directory in which initdb runs. It is renamed to `FINISHED` on success. */
const STAGING = 'holdfast-initdb';
/** Name of the staging directory once it is complete and its contents only need to be moved up. */
const FINISHED = 'holdfast-initdb-done';
/** First OID of user-created databases (PostgreSQL's FirstNormalObjectId). */
const FIRST_USER_OID = 16_384;
/** Number of databases that a completed initdb creates. */
const DATABASES_OF_INITDB = 3;

/** State of a data directory. `unfinished` means an interrupted initdb, with no user data. */
export type DirectoryState = 'empty' | 'unfinished' | 'database' | 'other';

/** Classifies a data directory without modifying it. @throws AgentError if it cannot be read */
export function directoryState(pgdata: string): DirectoryState {
  const names = listOrNone(pgdata).filter((name) => !FOREIGN_ENTRIES.includes(name));
  if (names.length === 0) return 'empty';
  if (isBeingCreated(pgdata)) return 'unfinished';
  if (!names.includes('base')) return names.includes('PG_VERSION') ? 'database' : 'other';
  const databases = listOrNone(join(pgdata, 'base')).map(Number).filter(Number.isInteger);
  // An empty `base` next to PG_VERSION means an unmounted or unreadable disk, not an interrupted initdb.
  if (databases.length === 0 && names.includes('PG_VERSION')) return 'database';
  const hasUserDatabase = databases.some((number) => number >= FIRST_USER_OID);
  return hasUserDatabase || databases.length >= DATABASES_OF_INITDB ? 'database' : 'unfinished';
}

/** Returns true if the directory holds an incomplete run of `makeDatabase`, which is safe to discard. */
export function isBeingCreated(pgdata: string): boolean {
  const names = listOrNone(pgdata);
  // A database beside the remains of an attempt was put there afterwards, as by the restore of a backup.
  return (names.includes(STAGING) && !names.includes('PG_VERSION')) || names.includes(FINISHED);
}

/** Populates an empty directory with a complete data directory. @throws AgentError */
export type DatabaseMaker = (context: ServerContext, directory: string) => Promise<void>;

/**
 * Creates the data directory's contents, by default with initdb. An attempt that was interrupted by a timeout or power
 * loss is redone, because its remains could neither be started nor initialized again. @throws AgentError
 */
export async function makeDatabase(context: ServerContext, make: DatabaseMaker = runInitdb): Promise<void> {
  const { pgdata } = context.parameters;
  const finished = join(pgdata, FINISHED);
  if (!listOrNone(pgdata).includes(FINISHED)) {
    const staging = await createStaging(context);
    await make(context, staging);
    renameSync(staging, finished);
  }
  for (const name of readdirSync(finished)) renameSync(join(finished, name), join(pgdata, name));
  rmdirSync(finished);
}

async function createStaging(context: ServerContext): Promise<string> {
  const { pgdata } = context.parameters;
  const staging = join(pgdata, STAGING);
  for (const name of listOrNone(pgdata)) {
    if (!FOREIGN_ENTRIES.includes(name)) rmSync(join(pgdata, name), { recursive: true, force: true });
  }
  // The server must also be able to enter any parent directory that is created here.
  const created = mkdirSync(staging, { recursive: true, mode: 0o700 }) ?? staging;
  const { uid, gid } = await identityOf(context);
  if (uid !== undefined) {
    await context.runChecked('chown', ['-R', `${uid}:${gid}`, created]);
    await context.runChecked('chown', [`${uid}:${gid}`, pgdata]);
  }
  await context.runChecked('chmod', ['700', pgdata]);
  return staging;
}

async function runInitdb(context: ServerContext, directory: string): Promise<void> {
  const args = ['-D', directory, '-A', 'peer', '--auth-host=scram-sha-256', '-E', 'UTF8', '--locale=C'];
  const result = await runAsServerUser(context, 'initdb', args, context.remainingMs);
  if (result.code !== 0) throw new AgentError(`initdb failed: ${lastLine(result)}`);
}

function listOrNone(directory: string): string[] {
  return unlessAbsent(() => readdirSync(directory)) ?? [];
}
