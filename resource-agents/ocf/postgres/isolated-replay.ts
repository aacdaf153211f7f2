import { setTimeout as sleep } from 'node:timers/promises';
import type { Damage } from '../../shared/database/known-damage.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { COPY_MS } from './data-files.ts';
import type { Context } from './parameters.ts';
import { recoveryOf, resetRecoveryProgress } from './recovery-progress.ts';
import { damageInLog, endOfServerLog, UNTRANSLATED } from './server-log.ts';
import { query, readReplayEnd, readServerStatus } from './server-status.ts';
import { answersQueries, logOf, startServer } from './start-server.ts';

/** Timeout for stopping the server, independent of how long the bring-up process has been running. */
export const STOP_TIMEOUT_MS = 120_000;
const PAUSE_MS = 300;
/** No clients, no upstream and no delay. All WAL is kept, for a rewind and to be saved. */
const SETTINGS = [
  'listen_addresses=',
  'unix_socket_permissions=0700',
  'primary_conninfo=',
  'recovery_min_apply_delay=0',
  'wal_keep_size=1000000',
  UNTRANSLATED,
];

/**
 * Lets a standby that may have diverged replay its WAL where no client sees it, and shuts it down. Returns the damage
 * that has kept it from reaching the end, which its control file otherwise shows.
 * @throws AgentError for any other cause
 * @param timeline confines the replay to this timeline, and to the local WAL
 */
export async function replayInIsolation(context: Context, timeline?: number): Promise<Damage | undefined> {
  const confined = timeline === undefined ? [] : [`recovery_target_timeline=${timeline}`, 'restore_command='];
  await stopPostgres(context, STOP_TIMEOUT_MS);
  const logged = endOfServerLog(logOf(context));
  resetRecoveryProgress(context);
  await startServer(context, [...SETTINGS, ...confined]);
  try {
    for (let missing = 0; missing < 10 && recoveryOf(context).recovering; await sleep(PAUSE_MS)) {
      missing = postmasterPid(context.parameters.pgdata) === undefined ? missing + 1 : 0;
      if ((await readReplayEnd(context).catch(() => undefined)) === undefined) continue;
      // A shutdown records the exact end of the replay only if no restartpoint is left to make.
      await query(context, 'checkpoint', COPY_MS);
      return undefined;
    }
    // It lives but gets no further, so it needs WAL of the abandoned timeline. Refusing the agent looks the same.
    if (postmasterPid(context.parameters.pgdata) !== undefined) {
      if (await answersQueries(context)) await readServerStatus(context);
      return 'diverged';
    }
  } finally {
    await stopPostgres(context, STOP_TIMEOUT_MS);
  }
  return damageInLog(logOf(context), logged);
}
