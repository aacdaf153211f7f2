import { INFINITY_SCORE } from '@holdfast/model';
import { type PolicyResult, type ResourceInstance, Role } from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';

/**
 * Returns why no active instance is promoted: negative promotion scores, as on database replicas without data yet, or
 * location constraints. Gives no reason if an operator has disabled promotion.
 */
export function whyUnpromoted(subject: string, { state }: PolicyResult): { readonly reason?: string } {
  const copies = state.allResources.filter(
    (each) => each.isPrimitive && each.assignedTo !== undefined && printedId(each) === subject,
  );
  const isRefused = ({ priority }: ResourceInstance) => priority < 0 && priority > -INFINITY_SCORE;
  if (copies.length === 0) return {};
  if (copies.every(isRefused)) return { reason: 'its agent lets no other copy be promoted now' };
  const reasons = copies.map((copy) => {
    const why = isRefused(copy) ? 'its agent does not let it be promoted' : bansOf(copy, state.locations);
    return why === undefined ? undefined : `${copy.assignedTo?.name}: ${why}`;
  });
  return reasons.includes(undefined) ? {} : { reason: reasons.join('; ') };
}

/** Describes the locations that ban an instance's promotion on its node, or returns undefined if none do. */
function bansOf(copy: ResourceInstance, locations: PolicyResult['state']['locations']): string | undefined {
  const { assignedTo } = copy;
  const ids = locations
    .filter(({ resource, role }) => role === Role.promoted && resource === copy.top())
    .filter(({ nodes }) =>
      nodes.some(({ index, score }) => index === assignedTo?.index && score <= -INFINITY_SCORE),
    )
    .map(({ id }) => id);
  return ids.length === 0 ? undefined : `promotion banned by ${ids.join(', ')}`;
}
