import type { ClusterInformation } from '@holdfast/model';
import type { LevelDifference } from '../levels.ts';
import { isAbout, namesOf } from './affected-resources.ts';
import { withDependents } from './dependents.ts';

const PROMOTED: ReadonlySet<string | undefined> = new Set(['Promoted', 'Master']);
const ANY_ROLE: ReadonlySet<string | undefined> = new Set([undefined, 'Started']);

/** Returns the resources whose promoted role is colocated with a role of another resource by `node-attribute`. */
export function promotedByAttribute({ configuration }: ClusterInformation): ReadonlySet<string> {
  const { resources, constraints } = configuration;
  const found = constraints.flatMap((each) => {
    if (each.kind !== 'colocation' || (each.nodeAttribute ?? '#uname') === '#uname') return [];
    return PROMOTED.has(each.role) && !ANY_ROLE.has(each.withRole) ? [each.resource ?? ''] : [];
  });
  const all = resources.map(namesOf);
  return new Set(all.filter((names) => found.some((id) => names.includes(id))).flat());
}

/** Matches the facts that can depend on whether an instance is promoted. */
const PROMOTION_DEPENDENT = /promot|demot|^\*(Start|Stop|Demote|Restart)|_monitor_[1-9]/i;

/**
 * Removes the facts about resources promoted by `node-attribute` and, if any of them differ, about their dependents.
 */
export function withoutPromotedByAttribute(
  cluster: ClusterInformation,
  decisions: LevelDifference,
  difference: LevelDifference,
): LevelDifference {
  const own = promotedByAttribute(cluster);
  const differing = [decisions, difference].flatMap(({ missing, extra }) => [...missing, ...extra]);
  const names = differing.some((fact) => isAbout(fact, own)) ? withDependents(cluster, own) : own;
  const isOther = (fact: string): boolean => !PROMOTION_DEPENDENT.test(fact) || !isAbout(fact, names);
  return { missing: difference.missing.filter(isOther), extra: difference.extra.filter(isOther) };
}
