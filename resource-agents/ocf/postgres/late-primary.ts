import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';

/*
 * The hosts of a stopped cluster boot at different speeds. The standbys have every commit, so the first two could go on
 * without the last primary, but that would empty its unlogged tables and drop its slots. A standby that was running
 * when the primary stopped does not wait: that change had the operator's consent, or was a failure.
 */

const WAIT_MS = 5 * 60_000;

/** Begins the wait of a standby that is about to start, if the last primary has left such data behind. */
export function expectLatePrimary(context: Context, { record }: ClusterView): void {
  if (record?.hasLocalData) writeFileSync(markOf(context), '');
  else forgetLatePrimary(context);
}

export function forgetLatePrimary(context: Context): void {
  rmSync(markOf(context), { force: true });
}

/** Returns why this standby is not offered for promotion yet, if it is still waiting. */
export function latePrimaryReason(
  context: Context,
  { record, reports, node }: ClusterView,
): string | undefined {
  if (!record?.hasLocalData || record.primary === node) return undefined;
  if (reports.some((each) => each.node === record.primary && each.position !== undefined)) return undefined;
  const sinceMs = statSync(markOf(context), { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
  if (Math.abs(Date.now() - sinceMs) > WAIT_MS) return undefined;
  return `waiting up to 5 min for the last primary ${record.primary}, which has unlogged tables or slots`;
}

function markOf({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.late-primary`);
}
