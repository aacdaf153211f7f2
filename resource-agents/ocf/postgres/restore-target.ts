import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import type { Backup } from './pgbackrest.ts';
import { replaceServerFile } from './server-file.ts';
import { readOrigin } from './staged-data.ts';
import { historyName, parseLsn } from './wal-position.ts';

/*
 * After a restore, a time between its target and the restore itself lies on the abandoned timeline. PostgreSQL would
 * follow the newest one, and silently stop at the earlier target. The history file of a restored timeline therefore has
 * a comment that says when it replaced which. Its descendants and the archive get that comment with the file.
 */

const REPLACEMENT = /^# holdfast: replaced timeline (\d+) at (\S+)$/gm;

/** Adds that comment to staged data that is about to replace an earlier timeline of the same database. */
export async function noteReplacement(context: Context, staged: string): Promise<void> {
  const { system, timeline } = await readControl(context, staged);
  const { previousSystem, previousTimeline } = readOrigin(staged) ?? {};
  if (previousSystem !== system) return;
  const path = join(staged, 'pg_wal', historyName(timeline));
  const comment = `# holdfast: replaced timeline ${previousTimeline} at `;
  const text = readFileSync(path, 'utf8');
  if (text.includes(comment)) return;
  replaceServerFile(
    staged,
    { path, temporary: `${path}.new` },
    `${text}${comment}${new Date().toISOString()}\n`,
  );
}

/**
 * Returns the newest timeline whose history has the data that clients saw at a time.
 * @param historyOf returns the text of a timeline's history file
 */
export async function timelineAt(
  timeMs: number,
  newest: number,
  historyOf: (timeline: number) => Promise<string>,
): Promise<number> {
  const text = newest === 1 ? '' : await historyOf(newest);
  const [, replaced] = text.matchAll(REPLACEMENT).find(([, , at = '']) => Date.parse(at) > timeMs) ?? [];
  return replaced === undefined ? newest : timelineAt(timeMs, Number(replaced), historyOf);
}

/** Returns the newest backup from which a recovery along these timelines reaches a time. */
export function backupBefore(
  backups: readonly Backup[],
  timeMs: number,
  branches: readonly replication.HistoryBranch[],
): Backup | undefined {
  return backups.findLast(({ timestamp, archive, lsn }) => {
    const at = branches.findIndex(
      ({ name }) => Number(name) === Number.parseInt(archive.stop.slice(0, 8), 16),
    );
    const fork = branches[at + 1]?.from;
    const isOnHistory = at >= 0 && (fork === undefined || !lsn || parseLsn(lsn.stop) <= fork);
    // pgBackRest rounds its times down to seconds.
    return isOnHistory && (timestamp.stop + 1) * 1000 <= timeMs;
  });
}
