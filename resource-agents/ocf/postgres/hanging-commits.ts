import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { storagePatienceMs } from '../../shared/database/slow-servers.ts';
import type { Context } from './parameters.ts';
import { readServerStatus, type ServerStatus } from './server-status.ts';

/** The server shows when a statement began, but not when its wait did, so a wait must be seen twice. */
const CONFIRM_MS = 1000;

/**
 * Returns why the commits of clients hang, if they do. The agent commits nothing itself: that would keep an idle
 * database archiving WAL, and would count as lost data after a failover.
 */
export async function hangingCommits(
  context: Context,
  before: ServerStatus,
): Promise<{ readonly reason: string; readonly needsSwitchover: boolean } | undefined> {
  if (before.isReadOnly)
    return {
      reason: 'default_transaction_read_only is on: turn it off to accept writes',
      needsSwitchover: false,
    };
  const now = before.commitWaits ? await sleep(CONFIRM_MS).then(() => readServerStatus(context)) : before;
  const events = (now.commitWaits ?? [])
    .filter(({ xid, event }) => before.commitWaits?.some((each) => each.xid === xid && each.event === event))
    .map(({ event }) => event);
  const local = now.at === before.at ? events.find((event) => event !== 'SyncRep') : undefined;
  const marker = join(context.runFolder, `postgres-${context.instance}.hanging`);
  if (local !== undefined) {
    if (unlessAbsent(() => readFileSync(marker, 'utf8')) !== now.at) writeFileSync(marker, now.at);
    return {
      reason: `the server writes no WAL (wait event ${local}): check its storage`,
      needsSwitchover: Date.now() - statSync(marker).mtimeMs > storagePatienceMs(context),
    };
  }
  rmSync(marker, { force: true });
  const reason = 'too few standbys confirm them: check the standbys and the network';
  const hangs = events.includes('SyncRep') && !areStandbysAdvancing(before, now);
  return hangs ? { reason, needsSwitchover: false } : undefined;
}

/** A commit behind a bulk load waits long, but it completes as long as enough standbys make progress. */
function areStandbysAdvancing(before: ServerStatus, now: ServerStatus): boolean {
  const advancing = (now.standbys ?? []).filter(
    ({ name, confirms, flushed }) =>
      confirms &&
      before.standbys?.some((each) => each.name === name && BigInt(each.flushed) < BigInt(flushed)),
  );
  return advancing.length >= Number(/^ANY (\d+)/.exec(now.names)?.[1] ?? 1);
}
