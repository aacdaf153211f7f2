import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { OrderConstraint } from '../configuration/constraint.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import { INFINITY_SCORE, parseScore } from '../values/score.ts';
import type { Finding } from './finding.ts';

/**
 * Warns about a clone that runs beside another one and starts after it, unless the user has decided on `interleave`.
 * As in Pacemaker, the start of any instance of the first then restarts all instances of the second.
 */
export function findCloneRestarts(configuration: Configuration): Finding[] {
  const { resources, constraints } = configuration;
  const clones = new Set(resources.flatMap(({ kind, id }) => (kind === 'clone' ? id : [])));
  const together = new Set(
    constraints.flatMap((each) =>
      each.kind === 'colocation' && parseScore(each.score ?? '') === INFINITY_SCORE
        ? `${each.withResource} ${each.resource}`
        : [],
    ),
  );
  return constraints.flatMap((value): Finding[] => {
    if (value.kind !== 'order' || !isMandatoryStart(value)) return [];
    const { id, first = '', then = '' } = value;
    if (!clones.has(first) || !clones.has(then) || !together.has(`${first} ${then}`)) return [];
    if (ResolvedResources.of(configuration).meta(then).has('interleave')) return [];
    const problem = `${id}: a start of ${first} on one node restarts ${then} on all nodes: set interleave=true on ${then}`;
    return [{ level: 'warning', entity: entityKey({ kind: 'constraint', value }), id, problem }];
  });
}

function isMandatoryStart({ orderKind, score, firstAction = 'start', thenAction }: OrderConstraint): boolean {
  const isMandatory = orderKind ? orderKind.toLowerCase() === 'mandatory' : parseScore(score ?? '') !== 0;
  return isMandatory && firstAction === 'start' && (thenAction ?? firstAction) === 'start';
}
