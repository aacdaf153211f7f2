import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname } from 'node:path';
import { type AgentContext, replication, unlessAbsent } from '@holdfast/agent-sdk';
import { dataSize } from './data-size.ts';
import { freeBytes } from './disk-space.ts';
import { FOREIGN_ENTRIES, setAsideProblem } from './set-aside.ts';

/** The part of a report from which `replication.rehearse` works. */
export type RehearsalFacts = Pick<
  replication.CopyReport,
  | 'obstacles'
  | 'warnings'
  | 'series'
  | 'dataBytes'
  | 'freeBytes'
  | 'refusedBy'
  | 'seenAs'
  | 'accessRules'
  | 'notes'
  | 'lastBackupAtMs'
  | 'backupDueAtMs'
  | 'localData'
  | 'lacks'
>;

/** The pause between two examinations is this multiple of their duration, within these limits. */
const PAUSE = { factor: 20, shortestSeconds: 4, longestSeconds: 300 };
/** An examination that takes longer is abandoned, so that it cannot make the monitor time out. */
const EXAMINATION_MS = 8000;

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
export async function directoryFacts(
  context: AgentContext,
  directory: string,
  notCopied: RegExp,
): Promise<RehearsalFacts> {
  if (!existsSync(directory)) return {};
  const isCopied = (name: string) => !FOREIGN_ENTRIES.includes(name) && !notCopied.test(name);
  const dataBytes = await dataSize(context, directory, isCopied);
  return {
    obstacles: obstaclesTo('rebuild', setAsideProblem(directory)),
    ...(dataBytes === undefined ? {} : { dataBytes }),
    freeBytes: freeBytes(directory),
  };
}

export interface ExaminationOptions {
  /** The file in the run directory that holds the last facts. */
  readonly path: string;
  /** A change of this value, such as the role, makes the examination due. */
  readonly key: string;
  /** The caller must not be delayed, and gets the last facts even if they are old. */
  readonly isUrgent?: boolean;
  /** The least pause once the same facts have held for that long. @default 4 */
  readonly steadySeconds?: number;
  /** What counts as unverified if the examination throws or takes too long. @default `rebuild` */
  readonly prevents?: replication.Obstacle['prevents'];
}

/**
 * Returns the last facts about an instance, and examines it again when that is due. The examination remains a small
 * part of the time, and never fails the caller. It must not block, because only a promise can be abandoned.
 */
export async function recentFacts<More extends object = object>(
  { path, key, isUrgent, steadySeconds = 0, prevents = 'rebuild' }: ExaminationOptions,
  examine: () => Promise<RehearsalFacts & Partial<More>>,
): Promise<RehearsalFacts & Partial<More>> {
  // A file that a killed monitor has left unfinished lacks the last field.
  const text = unlessAbsent(() => readFileSync(path, 'utf8')) ?? '';
  const last = /"dueSeconds":[\d.]+}$/.test(text) ? JSON.parse(text) : undefined;
  if (isUrgent) return last?.key === key ? last.facts : {};
  const startSeconds = uptime();
  const leftSeconds = last?.key === key ? last.dueSeconds - startSeconds : 0;
  if (leftSeconds > 0 && leftSeconds <= PAUSE.longestSeconds) return last.facts;
  const facts = await withinLimit(examine).catch(({ message }: Error): RehearsalFacts => {
    return { obstacles: obstaclesTo(prevents, `its requirements cannot be verified: ${message}`) };
  });
  const seconds = uptime() - startSeconds;
  const isSame = last?.key === key && findingsOf(last.facts) === findingsOf(facts);
  const sinceSeconds = (isSame ? last.sinceSeconds : undefined) ?? startSeconds;
  const pauseSeconds = Math.max(
    PAUSE.shortestSeconds,
    Math.min(steadySeconds, startSeconds - sinceSeconds),
    // One slow examination may only have met a stall, whose obstacles must not stay for minutes.
    PAUSE.factor * Math.min(seconds, last?.seconds ?? 0),
  );
  const dueSeconds = startSeconds + Math.min(PAUSE.longestSeconds, pauseSeconds);
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify({ key, facts, seconds, sinceSeconds, dueSeconds }));
  } catch {
    // The run directory is full, so the next monitor examines the instance again.
  }
  return facts as RehearsalFacts & Partial<More>;
}

function findingsOf({ obstacles, refusedBy, accessRules }: RehearsalFacts): string {
  return JSON.stringify([obstacles, refusedBy, accessRules]);
}

/** Abandons an examination that could make the monitor time out. */
export function withinLimit<Result>(examine: () => Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const late = new Error(`the examination takes more than ${EXAMINATION_MS / 1000} s`);
    const timer = setTimeout(() => reject(late), EXAMINATION_MS);
    void examine()
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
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
