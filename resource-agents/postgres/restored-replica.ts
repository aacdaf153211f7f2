import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { beside } from '../database/set-aside.ts';
import type { Context } from './parameters.ts';

/*
 * A replica that was restored from a backup may lack commits that this node acknowledged with its former data. Until it
 * has reached the position that the primary had at the restore, it proves nothing in a failover.
 */

export function markRestored(context: Context, primaryAt: bigint): void {
  forgetRestore(context);
  writeFileSync(markOf(context), String(primaryAt), { flag: 'wx', flush: true });
}

/** True from a restore until that replica has caught up. */
export function isRestorePending(context: Context): boolean {
  return existsSync(markOf(context));
}

/** Ends that state if a server at this position has caught up. */
export function settleRestore(context: Context, at: bigint): void {
  if (isRestorePending(context) && at >= BigInt(readFileSync(markOf(context), 'utf8')))
    forgetRestore(context);
}

export function forgetRestore(context: Context): void {
  rmSync(markOf(context), { force: true });
}

function markOf({ parameters }: Context): string {
  return beside(parameters.pgdata, 'restored');
}
