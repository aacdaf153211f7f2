import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { ColocationConstraint, Constraint, OrderConstraint } from '../configuration/constraint.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import type { Resource } from '../configuration/resource.ts';
import { isTrue } from '../values/boolean.ts';
import { INFINITY_SCORE, parseScore } from '../values/score.ts';
import type { Finding } from './finding.ts';

/** Warns about colocations that work as in Pacemaker, but can interrupt a service in a way that is rarely intended. */
export function findPlacementTraps(configuration: Configuration): Finding[] {
  const colocations = configuration.constraints.filter((each) => each.kind === 'colocation');
  if (colocations.length === 0) return [];
  const traps = new PlacementTraps(configuration);
  return colocations.flatMap((value): Finding[] => {
    const problem = traps.drawsPrimary(value) ?? traps.yieldsInVain(value);
    if (problem === undefined) return [];
    const entity = entityKey({ kind: 'constraint', value });
    return [{ level: 'warning', entity, id: value.id, problem: `${value.id}: ${problem}` }];
  });
}

class PlacementTraps {
  readonly #resolved: ResolvedResources;
  /** The top-level resource of each resource, by id. */
  readonly #tops: ReadonlyMap<string | undefined, Resource>;
  /** The orders and colocations of each top-level resource in which it is the dependent. */
  readonly #constraints: ReadonlyMap<Resource | undefined, readonly Constraint[]>;

  constructor(configuration: Configuration) {
    this.#resolved = ResolvedResources.of(configuration);
    this.#tops = new Map(
      configuration.resources.flatMap((top) => resourceParts(top).map(({ id }) => [id, top])),
    );
    this.#constraints = Map.groupBy(configuration.constraints, (each) =>
      this.#tops.get(each.kind === 'order' ? each.then : each.resource),
    );
  }

  drawsPrimary({
    resource = '',
    withResource,
    withRole,
    score,
    influence,
  }: ColocationConstraint): string | undefined {
    const [dependent, target] = [this.#tops.get(resource), this.#tops.get(withResource)];
    if (!isSingle(dependent) || target?.kind !== 'clone' || !this.#isSet(target.id, 'promotable'))
      return undefined;
    if (!/^(started)?$/i.test(withRole ?? '') || !((parseScore(score ?? '') ?? 0) > 0)) return undefined;
    if (!isTrue(influence ?? this.#resolved.meta(resource).get('critical') ?? 'true')) return undefined;
    return (
      `${resource} can draw the primary of ${target.id} to its node: ` +
      `write ${target.id}:Promoted, or set influence=false`
    );
  }

  yieldsInVain({ resource, withResource, score }: ColocationConstraint): string | undefined {
    const [dependent, target] = [this.#tops.get(resource), this.#tops.get(withResource)];
    if (parseScore(score ?? '') !== -INFINITY_SCORE || !isSingle(dependent) || !isSingle(target))
      return undefined;
    const own = this.#providersOf(dependent);
    const beside = (this.#constraints.get(target) ?? []).flatMap((each) =>
      each.kind === 'colocation' && parseScore(each.score ?? '') === INFINITY_SCORE
        ? (this.#tops.get(each.withResource) ?? [])
        : [],
    );
    // Without a provider that both need, neither could run anyway.
    const provider = this.#providersOf(target).find(
      (each) => ![dependent, target, ...own, ...beside].includes(each),
    );
    if (provider === undefined) return undefined;
    return (
      `${resource} gives way to ${withResource} even while ${withResource} cannot start without ${provider.id}: ` +
      `colocate ${withResource} with ${provider.id}, or swap the sides of this constraint`
    );
  }

  #providersOf(resource: Resource): Resource[] {
    return (this.#constraints.get(resource) ?? []).flatMap((each) =>
      each.kind === 'order' && isMandatoryStart(each) ? (this.#tops.get(each.first) ?? []) : [],
    );
  }

  #isSet(id: string, name: string): boolean {
    return isTrue(this.#resolved.meta(id).get(name) ?? 'false');
  }
}

function isSingle(resource: Resource | undefined): resource is Resource {
  return resource?.kind === 'primitive' || resource?.kind === 'group';
}

function isMandatoryStart({ orderKind, score, firstAction = 'start', thenAction }: OrderConstraint): boolean {
  const isMandatory =
    orderKind === undefined ? parseScore(score ?? 'INFINITY') !== 0 : orderKind === 'Mandatory';
  return isMandatory && ['start', 'promote'].includes(firstAction) && (thenAction ?? firstAction) === 'start';
}
