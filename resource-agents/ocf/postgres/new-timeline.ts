import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';
import { replaceServerFile } from './server-file.ts';
import { readReplayEnd } from './server-status.ts';
import { formatLsn, historyName, newestTimeline } from './wal-position.ts';

/** Maximum plausible number of promotions that this server has missed. Higher timeline IDs are ignored. */
const MAX_SKIPPED = 1000;
/** Key prefix of the empty entry in a position that reserves a timeline ID for an attempted promotion. */
const RESERVED = 'timeline-';

/**
 * Returns the timeline ID for the next promotion. PostgreSQL would pick the first ID unknown to it. If two standbys
 * were promoted at the same LSN, and the first was lost before the second saw its history file, both would have the
 * same timeline ID and history, and their data could not be told apart.
 */
export function nextTimeline(
  newest: number,
  system: string,
  known: readonly (replication.DataPosition | undefined)[],
): number {
  const numbers = known.flatMap((position = {}) => {
    const reserved = Object.keys(position).filter((name) => name.startsWith(RESERVED));
    const begun = (position[system]?.branches ?? []).map(({ name }) => name);
    return [...reserved.map((name) => name.slice(RESERVED.length)), ...begun].map(Number);
  });
  return Math.max(newest, ...numbers.filter((each) => each <= newest + MAX_SKIPPED)) + 1;
}

/** Returns `since` with an entry that reserves `timeline`, so that no other node uses that ID. */
export function withReserved(
  since: replication.DataPosition | undefined,
  timeline: number,
): replication.DataPosition {
  const begun = Object.entries(since ?? {}).filter(([name]) => !name.startsWith(RESERVED));
  return { ...Object.fromEntries(begun), [`${RESERVED}${timeline}`]: { at: 0n, branches: [] } };
}

/** Makes a standby choose the given timeline ID when it is promoted. @throws AgentError on timeout */
export async function prepareTimeline(context: Context, timeline: number): Promise<void> {
  const { pgdata } = context.parameters;
  const newest = newestTimeline(pgdata);
  if (timeline <= newest + 1) return;
  // The server skips timeline IDs that have a history file, so write placeholder files. It may switch to the newest
  // placeholder, so each must start where the server's own WAL ends.
  let end: bigint | undefined;
  await context.waitUntil(async () => {
    end = await readReplayEnd(context);
    return end !== undefined;
  });
  if (end === undefined) throw new AgentError('timed out waiting for the server to replay its WAL');
  for (let parent = newest; parent < timeline - 1; parent++) {
    const before = parent === 1 ? '' : readFileSync(join(pgdata, 'pg_wal', historyName(parent)), 'utf8');
    const text = `${before}${parent}\t${formatLsn(end)}\tbegun on another machine\n`;
    writeHistory(pgdata, parent + 1, text);
  }
}

function writeHistory(pgdata: string, timeline: number, text: string): void {
  // Create the temporary file in pg_wal, which is often a symlink to another disk.
  const temporary = join(pgdata, 'pg_wal', `holdfast-history-${process.pid}`);
  replaceServerFile(pgdata, { path: join(pgdata, 'pg_wal', historyName(timeline)), temporary }, text);
}
