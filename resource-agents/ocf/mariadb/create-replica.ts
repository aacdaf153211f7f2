import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { AgentError } from '@holdfast/agent-sdk';
import { LAST_LINE_SCRIPT } from '../../shared/database/restore-command.ts';
import { lastLine } from '../../shared/database/server-programs.ts';
import { siblingPath } from '../../shared/database/set-aside.ts';
import { identityOf } from '../../shared/mysql-family/data-directory.ts';
import { TRANSFER_MS } from '../../shared/mysql-family/seed-replica.ts';
import { includes } from './gtid.ts';
import type { Context } from './parameters.ts';

/** Runs `create_replica_command`, which restores a backup into the directory. @throws AgentError */
export async function runCreateCommand(context: Context, primary: string, directory: string): Promise<void> {
  const { create_replica_command: command = '', port } = context.parameters;
  if (existsSync(restoredMark(context)))
    throw new AgentError('the replica from the previous restore never caught up');
  const identity = await identityOf(context);
  const env = {
    HOLDFAST_DATADIR: directory,
    HOLDFAST_PRIMARY_HOST: primary,
    HOLDFAST_PRIMARY_PORT: String(port),
    ...(identity.uid === undefined ? {} : { HOME: undefined }),
  };
  const options = { ...identity, env, cwd: '/', timeoutMs: TRANSFER_MS };
  const result = await context.run('/bin/sh', ['-c', LAST_LINE_SCRIPT, 'sh', command], options);
  if (result.code !== 0)
    throw new AgentError(`the command exited with status ${result.code}: ${lastLine(result)}`);
}

/** Disables `create_replica_command` until the replica reaches this position, so a bad backup is not reused. */
export function markRestored(context: Context, primaryPosition: string): void {
  clearRestoreMark(context);
  writeFileSync(restoredMark(context), primaryPosition, { flag: 'wx' });
}

/** Enables `create_replica_command` again if the replica has caught up to the recorded position. */
export function clearRestoreIfCaughtUp(context: Context, position: string): void {
  const mark = restoredMark(context);
  if (existsSync(mark) && includes(position, readFileSync(mark, 'utf8'))) clearRestoreMark(context);
}

/** Removes the restore marker, once the replica has caught up or was built by another method. */
export function clearRestoreMark(context: Context): void {
  rmSync(restoredMark(context), { force: true });
}

/** Returns the restore marker's path. It is outside the data directory so that it survives a rebuild. */
function restoredMark({ parameters }: Context): string {
  return siblingPath(parameters.datadir, 'restored');
}
