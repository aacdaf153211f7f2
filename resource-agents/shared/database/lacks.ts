import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentContext, replication } from '@holdfast/agent-sdk';
import { readIfPresent, writeRunFile } from '../processes/run-files.ts';
import { obstaclesTo } from './rehearsal.ts';

/*
 * Replication copies the data, but not what the data needs from its host. Every instance looks for that, and publishes
 * what it lacks. A lack counts only with a control: a replica's if the primary does not have it, and the primary's if a
 * replica does not. Only then is another node the better one.
 */

/** Limits that keep a report small. */
const MAX_KEYS = 40;
const MAX_REASONS = 3;

/** Something that the database needs, and that this instance cannot provide. */
export interface Lack {
  /** The same on every node, in any language. */
  readonly key: string;
  /** The cause and, after a colon, the remedy. */
  readonly reason: string;
  /** The lack needs no control, because a restart would cure it. */
  readonly isCertain?: true;
}

interface ConfirmedLack extends Lack {
  /** Whether it has counted while the instance was a replica. */
  readonly isOfReplica: boolean;
}

export interface Examination {
  readonly isPrimary: boolean;
  readonly found: readonly Lack[];
  /** False if a part has not been examined yet. The instance is then no control, and keeps its last verdict. */
  readonly isComplete: boolean;
}

/** Returns the part of a report that says whether the instance can serve the database. @param others their reports */
export function judgeLacks(
  context: AgentContext,
  { isPrimary, found, isComplete }: Examination,
  others: readonly replication.CopyReport[],
): Pick<replication.CopyReport, 'lacks'> & { readonly obstacles: replication.Obstacle[] } {
  const known = confirmedLacks(context);
  const controls = others.filter(({ role, lacks }) => lacks && role === (isPrimary ? 'replica' : 'primary'));
  const isShared = ({ key }: Lack) => others.some(({ lacks }) => lacks?.includes(key));
  // What another instance has published must not be cut off, because this one is its control.
  const own = found.toSorted((a, b) => Number(isShared(b)) - Number(isShared(a))).slice(0, MAX_KEYS);
  const knownAs = ({ key }: Lack) => known.find((each) => each.key === key && !each.isCertain);
  // The control of a promoted replica was the very node whose place it has taken.
  const isInherited = (lack: Lack) => !isPrimary || knownAs(lack)?.isOfReplica === true;
  const counts = (lack: Lack) =>
    lack.isCertain ||
    controls.some(({ lacks }) => !lacks?.includes(lack.key)) ||
    (controls.length === 0 ? knownAs(lack) !== undefined : isPrimary && isInherited(lack));
  const counted = own
    .filter(counts)
    .map((each): ConfirmedLack => ({ ...each, isOfReplica: isInherited(each) }));
  const kept = isComplete
    ? []
    : known.filter(({ key, isCertain }) => !isCertain && own.every((each) => each.key !== key));
  const confirmed = [...counted, ...kept].toSorted((a, b) => a.key.localeCompare(b.key));
  if (JSON.stringify(confirmed) !== JSON.stringify(known)) save(context, confirmed);
  const reasons = [...new Set(confirmed.map(({ reason }) => reason))].slice(0, MAX_REASONS);
  return {
    ...(isComplete && { lacks: own.map(({ key }) => key).sort() }),
    obstacles: obstaclesTo('service', ...reasons),
  };
}

/** Returns the last verdict of `judgeLacks`, for a failover, which has neither a control nor time for an examination. */
export function confirmedLacks(context: AgentContext): ConfirmedLack[] {
  return JSON.parse(readIfPresent(verdictFile(context)) ?? '[]') as ConfirmedLack[];
}

function save(context: AgentContext, lacks: readonly Lack[]): void {
  try {
    if (lacks.length > 0) writeRunFile(verdictFile(context), JSON.stringify(lacks));
    else rmSync(verdictFile(context), { force: true });
  } catch (error) {
    // A full run directory must not cost the report.
    context.log('warn', (error as Error).message);
  }
}

function verdictFile({ runFolder, instance }: AgentContext): string {
  return join(runFolder, `lacks-${instance}`);
}
