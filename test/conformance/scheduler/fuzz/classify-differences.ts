import type { ClusterInformation } from '@holdfast/model';
import type { LevelDifference } from '../levels.ts';
import { ACCEPTED_DIFFERENCES } from './accepted-differences.ts';
import { isAbout, namesOf } from './affected-resources.ts';
import type { Comparison } from './compare-clusters.ts';

/** The differences from Pacemaker, split into unexplained facts and the accepted differences that applied. */
export interface Classification {
  /** The unexplained facts at the first level that has any. */
  readonly unexplained: (Comparison & { readonly left: LevelDifference }) | undefined;
  readonly reasons: readonly string[];
}

/** Checks the levels in order, decisions first, until one has facts that no accepted difference explains. */
export function classifyDifferences(
  cluster: ClusterInformation,
  comparisons: readonly Comparison[],
): Classification {
  const reasons = new Set<string>();
  const decided = comparisons.find(({ level }) => level === 1);
  const decisions = decided?.difference ?? { missing: [], extra: [] };
  for (const comparison of comparisons) {
    const left = withoutAccepted(cluster, decisions, comparison, reasons);
    if (size(left) > 0) return { unexplained: { ...comparison, left }, reasons: [...reasons] };
  }
  return { unexplained: undefined, reasons: [...reasons] };
}

function size({ missing, extra }: LevelDifference): number {
  return missing.length + extra.length;
}

/** Returns the facts that no accepted difference explains, and adds the ones that applied to `found`. */
function withoutAccepted(
  cluster: ClusterInformation,
  decisions: LevelDifference,
  comparison: Comparison,
  found: Set<string>,
): LevelDifference {
  let left = comparison.difference;
  for (const reason of ACCEPTED_DIFFERENCES) {
    if (size(left) === 0) return left;
    if (!reason.applies(cluster)) continue;
    const before = size(left);
    left = reason.without(cluster, decisions, left);
    if (size(left) < before) found.add(reason.name);
  }
  if (found.size === 0) return left;
  const { missing, extra } = comparison.difference;
  const explained = [
    ...missing.filter((fact) => !left.missing.includes(fact)),
    ...extra.filter((fact) => !left.extra.includes(fact)),
  ];
  return withoutOneOrMoreActions(cluster, [...decisions.missing, ...decisions.extra, ...explained], left);
}

/**
 * Removes the `one-or-more` pseudo-actions of orderings whose resources have an accepted difference. They need separate
 * handling because they are named after the constraint, not the resource.
 *
 * @param differing the differing decisions, and the other facts that an accepted difference explains
 */
function withoutOneOrMoreActions(
  { configuration }: ClusterInformation,
  differing: readonly string[],
  { missing, extra }: LevelDifference,
): LevelDifference {
  const ids = configuration.constraints.flatMap((each) => {
    if (each.kind !== 'order') return [];
    const members = [each.first, each.then, ...each.sets.flatMap((set) => set.members)];
    const parts = configuration.resources
      .map(namesOf)
      .filter((names) => names.some((name) => members.includes(name)));
    const names = new Set(parts.flat());
    return differing.some((fact) => isAbout(fact, names)) ? [each.id] : [];
  });
  const isOther = (fact: string): boolean => {
    const [, id] = /^pseudo_event (?:clone-)?one-or-more:(.*?)(?:-set\d+)?$/.exec(fact) ?? [];
    return id === undefined || !ids.includes(id);
  };
  return { missing: missing.filter(isOther), extra: extra.filter(isOther) };
}
