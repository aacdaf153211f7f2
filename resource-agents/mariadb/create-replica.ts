import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { AgentError } from '@holdfast/agent-sdk';
import { QUIETLY } from '../database/restore-command.ts';
import { lastLine } from '../database/server-programs.ts';
import { beside } from '../database/set-aside.ts';
import { TRANSFER_MS } from './child-exit.ts';
import { identityOf } from './data-directory.ts';
import { includes } from './gtid.ts';
import type { Context } from './parameters.ts';

/** Runs `create_replica_command`, which fills the folder. @throws AgentError */
export async function runCreateCommand(context: Context, primary: string, folder: string): Promise<void> {
  const { create_replica_command: command = '', port } = context.parameters;
  if (existsSync(restoredMark(context)))
    throw new AgentError('the replica that it restored last never caught up');
  const identity = await identityOf(context);
  const env = {
    HOLDFAST_DATADIR: folder,
    HOLDFAST_PRIMARY_HOST: primary,
    HOLDFAST_PRIMARY_PORT: String(port),
    ...(identity.uid === undefined ? {} : { HOME: undefined }),
  };
  const options = { ...identity, env, cwd: '/', timeoutMs: TRANSFER_MS };
  const result = await context.run('/bin/sh', ['-c', QUIETLY, 'sh', command], options);
  if (result.code !== 0) throw new AgentError(`it exited with status ${result.code}: ${lastLine(result)}`);
}

/** Until the replica has reached this position, the command is not used again: the same backup would fail again. */
export function markRestored(context: Context, primaryPosition: string): void {
  forgetRestore(context);
  writeFileSync(restoredMark(context), primaryPosition, { flag: 'wx' });
}

/** Ends that state if a replica at this position has caught up. */
export function settleRestore(context: Context, position: string): void {
  const mark = restoredMark(context);
  if (existsSync(mark) && includes(position, readFileSync(mark, 'utf8'))) forgetRestore(context);
}

/** For a replica that has caught up, or was built in another way. */
export function forgetRestore(context: Context): void {
  rmSync(restoredMark(context), { force: true });
}

/** It is beside the data directory, which is set aside when the replica cannot follow. */
function restoredMark({ parameters }: Context): string {
  return beside(parameters.datadir, 'restored');
}
