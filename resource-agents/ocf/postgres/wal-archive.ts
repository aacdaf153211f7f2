import { setTimeout as sleep } from 'node:timers/promises';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { unarchivedSegments, waitsOnlyForArchiver } from '../../shared/database/stuck-archiver.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { noteInHistory, publishReport, readClusterView } from './cluster-view.ts';
import { COPY_MS, readControl } from './data-files.ts';
import type { Context } from './parameters.ts';

const POLL_MS = 1000;

/** Lets a demoted primary archive its last WAL while the next one serves the clients. A standby would not do so. */
export async function finishArchiving(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  if (postmasterPid(pgdata) === undefined || !(await waitsOnlyForArchiver(context))) return;
  const stopped = stopPostgres(context, COPY_MS).then(() => true);
  while (!(await Promise.race([stopped, sleep(POLL_MS, false)])))
    await reportArchiving(context).catch(() => undefined);
  await noteArchiveGap(context);
}

async function reportArchiving(context: Context): Promise<void> {
  const view = await readClusterView(context);
  // Until the promotion is over, it relies on the final position that the demotion has reported.
  if (!view.primary) return;
  const trouble = 'the former primary is archiving its last WAL files before it restarts';
  await publishReport(view, { role: 'stopped', atMs: Date.now(), trouble });
  if (view.own?.trouble !== trouble) await view.board.setPromotionScore(undefined);
}

/** Adds to the history that a primary has stopped without archiving all of its WAL. */
export async function noteArchiveGap(context: Context): Promise<void> {
  const count = unarchivedSegments(context.parameters.pgdata);
  if (count === 0 || (await readControl(context)).state !== 'shut down') return;
  await noteInHistory(
    context,
    `the WAL archive lacks ${count} files of the former primary: take a new base backup`,
  );
}
