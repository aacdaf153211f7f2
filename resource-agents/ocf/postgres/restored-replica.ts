import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { pathExists } from '@holdfast/agent-sdk';
import { siblingPath } from '../../shared/database/set-aside.ts';
import type { Context } from './parameters.ts';

/*
 * Marks a replica as restored from a backup, which may lack commits that this node acknowledged earlier. The replica
 * does not count as complete in a failover until it reaches the primary's LSN at the time of the restore.
 */

export function markRestored(context: Context, primaryAt: bigint): void {
  clearRestoreMark(context);
  writeFileSync(markOf(context), String(primaryAt), { flag: 'wx', flush: true });
}

/** Returns true from a restore until the replica has caught up. */
export function isRestorePending(context: Context): boolean {
  return pathExists(markOf(context));
}

/** Clears the restore marker if the server has reached the recorded LSN. */
export function clearRestoreIfCaughtUp(context: Context, at: bigint): void {
  if (isRestorePending(context) && at >= BigInt(readFileSync(markOf(context), 'utf8')))
    clearRestoreMark(context);
}

export function clearRestoreMark(context: Context): void {
  rmSync(markOf(context), { force: true });
}

function markOf({ parameters }: Context): string {
  return siblingPath(parameters.pgdata, 'restored');
}
