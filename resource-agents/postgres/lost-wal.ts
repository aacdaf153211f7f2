import { mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { siblingNames, siblingPath } from '../database/set-aside.ts';
import type { ClusterView } from './cluster-view.ts';
import { copyOver, readControl, scanWal } from './data-files.ts';
import type { Context } from './parameters.ts';
import { formatLsn, timelineHistory } from './wal-position.ts';

const ATTEMPTS = 5;
/** Timeout in milliseconds for scanning the lost WAL, which can be large with asynchronous replication. */
const READ_MS = 10 * 60_000;
/** Maximum number of saved sets of lost WAL. To keep more, the operator must move them elsewhere. */
const MAX_KEPT = 10;

/**
 * Adds to the last promotion's record the commits that this server has and the new primary lacks. With synchronous
 * replication they were never confirmed to a client and are dropped. Otherwise their WAL is saved for inspection with
 * `pg_waldump`.
 */
export async function recordLostWal(context: Context, { board, node, primary }: ClusterView): Promise<void> {
  const { pgdata } = context.parameters;
  const { timeline, segment } = await readControl(context);
  const [theirs] = Object.values(primary?.position ?? {});
  const fork = forkOf(timelineHistory(pgdata, timeline) ?? [], theirs?.branches ?? []);
  if (fork === undefined) return;
  const { end, commits } = await scanWal(context, { from: formatLsn(fork), timeline, segment }, READ_MS);
  const kept = siblingPath(pgdata, `lost-${timeline}-${formatLsn(fork).replace('/', '-')}`);
  let isKept = false;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const record = await board.readRecord();
    const at = record?.promotions.findIndex(({ term }) => term === record.term) ?? -1;
    const note = record?.promotions[at];
    // Skip a loss that is already recorded, as happens when an interrupted rewind is restarted.
    if (!record || !note || note.keptIn?.split(' ').includes(`${node}:${kept}`)) return;
    // Commits also count as confirmed if this server was promoted by hand, since it then waited for no standby.
    const wasConfirmed =
      note.lost === undefined || theirs?.branches.every(({ name }) => name !== String(timeline));
    if (wasConfirmed && commits === undefined)
      throw new AgentError('cannot check the WAL for lost commits: pg_waldump is missing or was killed');
    const lost = wasConfirmed && commits !== 0 ? end - fork : 0n;
    if (lost > 0n && !isKept) saveWal(pgdata, kept, timeline);
    isKept = lost > 0n;
    const places = [note.keptIn, ...(isKept ? [`${node}:${kept}`] : [])].filter((each) => each !== undefined);
    const updated = {
      ...note,
      lost: (note.lost ?? 0n) + lost,
      ...(places.length > 0 ? { keptIn: places.join(' ') } : {}),
    };
    const promotions = record.promotions.with(at, updated);
    if (await board.writeRecord(record, { ...record, revision: record.revision + 1, promotions })) return;
  }
}

/** Returns the LSN at which two timeline histories fork; undefined if they are identical or unrelated. */
function forkOf(
  own: readonly replication.HistoryBranch[],
  others: readonly replication.HistoryBranch[],
): bigint | undefined {
  const at = own.findLastIndex(({ name, from }) =>
    others.some((each) => each.name === name && each.from === from),
  );
  const common = others.findIndex(({ name }) => name === own[at]?.name);
  const ends = [own[at + 1]?.from, others[common + 1]?.from].filter((each) => each !== undefined);
  return at < 0 || ends.length === 0 ? undefined : ends.reduce((a, b) => (a < b ? a : b));
}

function saveWal(pgdata: string, destination: string, timeline: number): void {
  const known = siblingNames(pgdata, 'lost-').filter((name) => name !== basename(destination));
  if (known.length >= MAX_KEPT)
    throw new AgentError(
      `${dirname(destination)} already contains ${known.length} directories of lost WAL (*.lost-*): ` +
        'inspect them, then remove them',
    );
  const prefix = timeline.toString(16).toUpperCase().padStart(8, '0');
  mkdirSync(destination, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(join(pgdata, 'pg_wal')).filter((each) => each.startsWith(prefix)))
    copyOver(join(pgdata, 'pg_wal', name), join(destination, name));
}
