import { setTimeout as sleep } from 'node:timers/promises';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { waitsOnlyForArchiver } from '../../shared/database/stuck-archiver.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { archiveEnd } from './archive-duty.ts';
import { readClusterView } from './cluster-view.ts';
import { COPY_MS, readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { parseLsn } from './wal-position.ts';

const POLL_MS = 1000;
const REPORT_MS = 10_000;

/** Lets a demoted primary archive its last WAL while the next one serves the clients. A standby would not do so. */
export async function finishArchiving(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  if (postmasterPid(pgdata) === undefined || !(await waitsOnlyForArchiver(context))) return;
  const stopped = stopPostgres(context, COPY_MS).then(() => true);
  while (!(await Promise.race([stopped, sleep(POLL_MS, false)])))
    await reportArchiving(context).catch(() => undefined);
}

async function reportArchiving(context: Context): Promise<void> {
  const view = await readClusterView(context);
  // Until the promotion is over, it relies on the final position that the demotion has reported.
  if (!view.primary) return;
  const trouble = 'the former primary is archiving its last WAL files before it restarts';
  // The new primary takes over the files that remain when this server has stopped.
  const { segment, checkpoint } = await readControl(context);
  const archivedTo = archiveEnd(context.parameters.pgdata, BigInt(segment), parseLsn(checkpoint));
  if (
    view.own?.trouble !== trouble ||
    view.own.archivedTo !== archivedTo ||
    Date.now() - view.own.atMs > REPORT_MS
  )
    await view.board.report({ role: 'stopped', atMs: Date.now(), trouble, archiving: true, archivedTo });
  if (view.own?.trouble !== trouble) await view.board.setPromotionScore(undefined);
}
