import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { replication, unlessAbsent } from '@holdfast/agent-sdk';
import { freeBytes } from './disk-space.ts';
import { dataEntries, setAsideProblem } from './set-aside.ts';

/** The part of a report from which `replication.rehearse` works. */
export type RehearsalFacts = Pick<replication.CopyReport, 'obstacles' | 'series' | 'dataBytes' | 'freeBytes'>;

/** The pause between two examinations is this multiple of their duration, within these limits. */
const PAUSE = { factor: 20, shortestSeconds: 4, longestSeconds: 300 };

/** Returns the obstacles for those of the reasons that apply. */
export function obstaclesTo(
  prevents: replication.Obstacle['prevents'],
  ...reasons: readonly (string | undefined)[]
): replication.Obstacle[] {
  return reasons.flatMap((reason) => (reason === undefined ? [] : { prevents, reason }));
}

/**
 * Returns what a rebuild depends on in a data directory.
 * @param notCopied matches the entries of the directory that a new replica does not get, such as logs
 */
export function directoryFacts(directory: string, notCopied: RegExp): RehearsalFacts {
  if (!existsSync(directory)) return {};
  const copied = dataEntries(directory).filter((name) => !notCopied.test(name));
  return {
    obstacles: obstaclesTo('rebuild', setAsideProblem(directory)),
    dataBytes: sizeOf(directory, copied),
    freeBytes: freeBytes(directory),
  };
}

/** The server creates and deletes files meanwhile. */
function sizeOf(directory: string, names: readonly string[]): number {
  return names.reduce((sum, name) => {
    const path = join(directory, name);
    const entry = lstatSync(path, { throwIfNoEntry: false });
    if (!entry?.isDirectory()) return sum + (entry?.blocks ?? 0) * 512;
    return sum + sizeOf(path, unlessAbsent(() => readdirSync(path)) ?? []);
  }, 0);
}

/**
 * Returns the facts that a file in the run directory holds, and examines the instance again when that is due. The cost
 * grows with the number of tables, and must remain a small part of the time.
 * @param key a change of this value, such as the role, makes the examination due
 * @param isUrgent the caller must not be delayed, and gets the last facts even if they are old
 */
export async function recentFacts(
  { path, key, isUrgent }: { readonly path: string; readonly key: string; readonly isUrgent?: boolean },
  examine: () => Promise<RehearsalFacts>,
): Promise<RehearsalFacts> {
  // A file that a killed monitor has left unfinished lacks the last field.
  const text = unlessAbsent(() => readFileSync(path, 'utf8')) ?? '';
  const last = /"dueSeconds":[\d.]+}$/.test(text) ? JSON.parse(text) : undefined;
  if (isUrgent) return last?.key === key ? last.facts : {};
  const startSeconds = uptime();
  const leftSeconds = last?.key === key ? last.dueSeconds - startSeconds : 0;
  if (leftSeconds > 0 && leftSeconds <= PAUSE.longestSeconds) return last.facts;
  const facts = await examine();
  const seconds = uptime() - startSeconds;
  // One slow examination may only have met a stall, whose obstacles must not stay for minutes.
  const pauseSeconds = Math.max(PAUSE.shortestSeconds, PAUSE.factor * Math.min(seconds, last?.seconds ?? 0));
  const dueSeconds = startSeconds + Math.min(PAUSE.longestSeconds, pauseSeconds);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify({ key, facts, seconds, dueSeconds }));
  return facts;
}

/** Returns why a node's data could not be replaced now. While there is a reason, the data must stay in place. */
export function rebuildProblem(
  node: string,
  own: RehearsalFacts,
  reports: readonly replication.CopyReport[],
): string | undefined {
  const others = reports.filter((each) => each.node !== node);
  const [first] = replication
    .rehearse([...others, { ...own, node, role: 'stopped', atMs: 0 }])
    .toRebuild(node);
  return first?.reason;
}
