import type { FencingLevel } from '@holdfast/model';
import { hasTarget } from './statement-objects.ts';

export interface LevelContext {
  /** The targets that the current input has named so far. Updated by `mergeLevels`. */
  readonly written: Set<string>;
  /** Names of the configured nodes. A level without a target applies to each of them. */
  readonly nodes: readonly string[];
}

/**
 * Merges new fencing levels into the existing ones. New levels replace the existing levels of their target, unless the
 * same input has already named that target, in which case they are appended.
 */
export function mergeLevels(
  had: readonly FencingLevel[],
  levels: readonly FencingLevel[],
  { written, nodes }: LevelContext,
): readonly FencingLevel[] {
  const forAll = levels.filter((each) => !hasTarget(each));
  const named = levels.filter(hasTarget);
  const others = nodes.filter((target) => !written.has(targetOf({ target })));
  const added = [...others.flatMap((target) => forAll.map((level) => ({ ...level, target }))), ...named];
  const replaced = new Set(added.map(targetOf).filter((target) => !written.has(target)));
  const kept = had.filter((each) => !replaced.has(targetOf(each)));
  const counted = added.map((each) => {
    const before = kept.filter((other) => targetOf(other) === targetOf(each)).length;
    return before === 0 ? each : { ...each, index: String(before + Number(each.index)) };
  });
  for (const each of named) written.add(targetOf(each));
  return [...kept, ...counted];
}

/** Merges levels that are written as XML. Each replaces only the level with its id, or with its target and index. */
export function mergeNumberedLevels(
  had: readonly FencingLevel[],
  levels: readonly FencingLevel[],
): readonly FencingLevel[] {
  const placeOf = (level: FencingLevel) => `${targetOf(level)} ${Number(level.index)}`;
  const ids = new Set(levels.flatMap(({ id }) => id ?? []));
  const places = new Set(levels.map(placeOf));
  return [...had.filter((each) => !ids.has(each.id ?? '') && !places.has(placeOf(each))), ...levels];
}

function targetOf(level: Partial<FencingLevel>): string {
  const { target, targetPattern, targetAttribute, targetValue } = level;
  return `level ${target ?? ''}/${targetPattern ?? ''}/${targetAttribute ?? ''}=${targetValue ?? ''}`;
}
