import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import { isTrue } from '../values/boolean.ts';
import { parseScore } from '../values/score.ts';
import type { Finding } from './finding.ts';

/** Warns about colocations with a promotable clone that name no role. As in Pacemaker, they still draw the primary. */
export function findPrimaryPulls(configuration: Configuration): Finding[] {
  const colocations = configuration.constraints
    .filter((each) => each.kind === 'colocation')
    .filter(
      ({ withRole = '', score = '' }) => /^(started)?$/i.test(withRole) && (parseScore(score) ?? 0) > 0,
    );
  if (colocations.length === 0) return [];
  const resolved = ResolvedResources.of(configuration);
  const tops = new Map(
    configuration.resources.flatMap((top) => resourceParts(top).map(({ id }) => [id, top])),
  );
  return colocations.flatMap((value): Finding[] => {
    const { id, resource = '', withResource = '', influence } = value;
    const [dependent, target] = [tops.get(resource), tops.get(withResource)];
    if (dependent?.kind !== 'primitive' && dependent?.kind !== 'group') return [];
    if (target?.kind !== 'clone' || !isTrue(resolved.meta(target.id).get('promotable') ?? 'false')) return [];
    if (!isTrue(influence ?? resolved.meta(resource).get('critical') ?? 'true')) return [];
    const remedy = `write ${target.id}:Promoted, or set influence=false`;
    const problem = `${id}: ${resource} can draw the primary of ${target.id} to its node: ${remedy}`;
    return [{ level: 'warning', entity: entityKey({ kind: 'constraint', value }), id, problem }];
  });
}
