import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { makeDatabase } from '../../shared/database/new-database.ts';
import { LAST_LINE_SCRIPT } from '../../shared/database/restore-command.ts';
import {
  allGroups,
  identityOf,
  lastLine,
  programDirectory,
  runAsServerUser,
} from '../../shared/database/server-programs.ts';
import { fetchUnarchivedWal } from './archive-duty.ts';
import { replaceStagingPath } from './auto-conf.ts';
import { COPY_MS, readControl, removeForeignEntries } from './data-files.ts';
import type { Context } from './parameters.ts';
import { identifyPrimary, tablespacesOfPrimary } from './remote-primary.ts';
import { clearRestoreMark, isRestorePending, markRestored } from './restored-replica.ts';
import { becomeStandby } from './server-status.ts';
import { claimTablespaces, clearClaimedTablespaces, keepTablespaces } from './tablespaces.ts';

/** Fills an empty data directory with `create_replica_command`, or else `pg_basebackup`. @throws AgentError */
export async function createReplica(context: Context, standbyConnection: string): Promise<void> {
  // Under the standby's name, the WAL stream of a backup would become synchronous, and it rarely confirms a commit.
  const connection = `${standbyConnection} application_name=holdfast-backup`;
  clearClaimedTablespaces(context);
  await makeDatabase(context, async (_context, directory) => {
    // Ignore errors: a base backup needs only a replication connection, and reports its own failures.
    claimTablespaces(context, await tablespacesOfPrimary(context, connection).catch(() => []));
    if (!(await tryCommand(context, connection, directory)))
      await takeBaseBackup(context, connection, directory);
    removeForeignEntries(directory);
    // Create standby.signal before the files are moved into place, or they could be started as a primary.
    becomeStandby(directory);
    keepTablespaces(context);
  });
  await fetchUnarchivedWal(context, connection);
}

/** Runs `create_replica_command`. Returns false, leaving the directory empty, if it is unset or fails. */
async function tryCommand(context: Context, connection: string, directory: string): Promise<boolean> {
  const { create_replica_command: command } = context.parameters;
  if (!command) return false;
  try {
    if (isRestorePending(context))
      throw new AgentError('the standby from the previous restore never caught up');
    await restore(context, command, connection, directory);
    return true;
  } catch (error) {
    context.log('warn', `create_replica_command: ${(error as Error).message}; using pg_basebackup instead`);
    for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
    clearClaimedTablespaces(context);
    return false;
  }
}

async function restore(
  context: Context,
  command: string,
  connection: string,
  directory: string,
): Promise<void> {
  const primary = await identifyPrimary(context, connection);
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  const env = {
    PGDATA: directory,
    HOLDFAST_PRIMARY_CONNINFO: connection,
    PATH: `${programDirectory(context)}:${context.environment.PATH ?? '/usr/bin:/bin'}`,
    ...(identity.uid === undefined ? {} : { HOME: undefined }),
  };
  const result = await context.run('/bin/sh', ['-c', LAST_LINE_SCRIPT, 'sh', command], {
    ...identity,
    env,
    cwd: '/',
    timeoutMs: COPY_MS,
  });
  if (result.code !== 0)
    throw new AgentError(`the command exited with status ${result.code}: ${lastLine(result)}`);
  const { system } = await readControl(context, directory);
  if (system !== primary.system)
    throw new AgentError(
      `the restored backup has system identifier ${system}, but the primary has ${primary.system}`,
    );
  // Remove these files from the backup. With recovery.signal, a later start as primary would be an archive recovery.
  for (const name of ['recovery.signal', 'postmaster.pid']) rmSync(join(directory, name), { force: true });
  replaceStagingPath(context, directory);
  markRestored(context, primary.at);
}

async function takeBaseBackup(context: Context, connection: string, directory: string): Promise<void> {
  const args = ['-D', directory, '-d', connection, '-X', 'stream', '-c', 'fast'];
  let result = await runAsServerUser(context, 'pg_basebackup', args, COPY_MS);
  // Retry without a slot if none is free. Match the setting's name, which is the same in every locale.
  if (result.code !== 0 && result.stderr.includes('max_replication_slots')) {
    clearClaimedTablespaces(context);
    result = await runAsServerUser(context, 'pg_basebackup', [...args, '--no-slot'], COPY_MS);
  }
  if (result.code !== 0) {
    const [, reason = lastLine(result)] = /error: (.+)/.exec(result.stderr) ?? [];
    throw new AgentError(`pg_basebackup failed: ${reason}`);
  }
  clearRestoreMark(context);
}
