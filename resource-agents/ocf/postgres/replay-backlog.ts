import type { replication } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';
import { APPLICATION_NAME, query, readServerStatus, type ServerStatus } from './server-status.ts';

/** Waits of the startup process that are no work on its backlog. A promotion skips `recovery_min_apply_delay`. */
const IDLE = /:(Recovery(WalStream|RetrieveRetryInterval|ApplyDelay|Pause)|RestoreCommand)$/;
const CONFLICT = /^(Lock|BufferPin):|:RecoveryConflict/;
/** `pg_blocking_pids` does not know the startup process, and nothing shows whose snapshot or pin is in the way. */
const END_BLOCKERS = `select count(pg_terminate_backend(a.pid)) from pg_stat_activity a, pg_stat_activity s
  where s.backend_type = 'startup' and a.backend_type = 'client backend' and a.application_name <> '${APPLICATION_NAME}'
  and case when s.wait_event_type = 'Lock' then a.pid in (select held.pid from pg_locks held
      join pg_locks wanted using (database, relation) where wanted.pid = s.pid and not wanted.granted and held.granted)
    else a.backend_xmin is not null and s.wait_event_type || ':' || s.wait_event ~ '${CONFLICT.source}' end`;

/**
 * Waits for a standby without a primary to replay the WAL that it has, and ends the sessions that block it. Returns
 * the progress to report if it has not finished in time.
 */
export async function awaitReplay(
  context: Context,
  first: ServerStatus,
  timeoutMs: number,
): Promise<Required<Pick<replication.CopyReport, 'applying' | 'lag'>> | undefined> {
  if (!isReplaying(first)) return undefined;
  let facts = first;
  const hasFinished = await context.waitUntil(async () => {
    if (CONFLICT.test(facts.replayWait ?? ''))
      context.log(
        'warn',
        `sessions ended because they block the WAL replay: ${await query(context, END_BLOCKERS)}`,
      );
    facts = await readServerStatus(context);
    return !isReplaying(facts);
  }, timeoutMs);
  // Before version 15, this is how a slow restore_command looks after a partial record, which is never replayed.
  const isAtEnd = facts.replayWait === null && facts.replayed === first.replayed;
  return hasFinished || isAtEnd
    ? undefined
    : { applying: true, lag: BigInt(facts.at) - BigInt(facts.replayed) };
}

function isReplaying({ recovery, complete, at, replayed, replayWait }: ServerStatus): boolean {
  return recovery && (!complete || BigInt(at) > BigInt(replayed)) && !IDLE.test(replayWait ?? '');
}
