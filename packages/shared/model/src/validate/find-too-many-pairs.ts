import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { ColocationConstraint, OrderConstraint, ResourceSet } from '../configuration/constraint.ts';
import { LIMITS } from '../limits.ts';
import type { Finding } from './finding.ts';

/**
 * Finds the constraint at which resource sets expand to more than `LIMITS.constrainedPairs` pairs. The policy engine
 * rejects such a configuration entirely, so it must not be committed. Only pairs between adjacent sets are counted,
 * because that is where a short constraint expands to many; the policy engine counts all pairs.
 */
export function findTooManyPairs(configuration: Configuration): Finding[] {
  const tags = new Map(configuration.tags.map((each) => [each.id, each.members.length]));
  let pairs = 0;
  for (const constraint of configuration.constraints) {
    if (constraint.kind !== 'order' && constraint.kind !== 'colocation') continue;
    pairs += pairsBetweenSets(constraint, tags);
    if (pairs <= LIMITS.constrainedPairs) continue;
    const problem =
      `with ${constraint.id}, the constraints expand to more than ${LIMITS.constrainedPairs} ` +
      'pairs of resources: use groups, sequential sets or smaller sets';
    const entity = entityKey({ kind: 'constraint', value: constraint });
    return [{ level: 'error', entity, id: constraint.id, problem }];
  }
  return [];
}

function pairsBetweenSets(
  constraint: OrderConstraint | ColocationConstraint,
  tags: ReadonlyMap<string, number>,
): number {
  const widths = constraint.sets.map((set) => widthOf(set, tags));
  const forwardPairs = widths.slice(1).reduce((sum, width, index) => sum + width * (widths[index] ?? 0), 0);
  return constraint.kind === 'order' && constraint.symmetrical !== 'false' ? 2 * forwardPairs : forwardPairs;
}

/** Returns how many members of a set are paired with the adjacent set. A sequential set pairs only its end member. */
function widthOf({ members, attributes }: ResourceSet, tags: ReadonlyMap<string, number>): number {
  if (attributes.sequential !== 'false') return 1;
  return members.reduce((sum, each) => sum + (tags.get(each) ?? 1), 0);
}
