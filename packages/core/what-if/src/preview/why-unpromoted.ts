import { INFINITY_SCORE } from '@holdfast/model';
import { describeBans, type PolicyResult, type ResourceInstance, Role } from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';

/**
 * Returns why no active instance is promoted: negative promotion scores, as on database replicas without data yet, or
 * location constraints. Gives no reason if an operator has disabled promotion.
 */
export function whyUnpromoted(subject: string, { state }: PolicyResult): { readonly reason?: string } {
  const instances = state.allResources.filter(
    (each) => each.isPrimitive && each.assignedTo !== undefined && printedId(each) === subject,
  );
  const isRefused = ({ priority }: ResourceInstance) => priority < 0 && priority > -INFINITY_SCORE;
  if (instances.length === 0) return {};
  if (instances.every(isRefused))
    return { reason: 'its agent does not currently allow any other instance to be promoted' };
  const reasons = instances.map((instance) => {
    const why = isRefused(instance)
      ? 'its agent does not allow promotion'
      : bansOf(instance, state.locations);
    return why === undefined ? undefined : `${instance.assignedTo?.name}: ${why}`;
  });
  return reasons.includes(undefined) ? {} : { reason: reasons.join('; ') };
}

/** Describes the locations that ban an instance's promotion on its node, or returns undefined if none do. */
function bansOf(
  instance: ResourceInstance,
  locations: PolicyResult['state']['locations'],
): string | undefined {
  const { assignedTo } = instance;
  const ids = locations
    .filter(({ resource, role }) => role === Role.promoted && resource === instance.top())
    .filter(({ nodes }) =>
      nodes.some(({ index, score }) => index === assignedTo?.index && score <= -INFINITY_SCORE),
    )
    .map(({ id }) => id);
  return ids.length === 0 ? undefined : describeBans(ids).replace(/^banned by/, 'promotion $&');
}
