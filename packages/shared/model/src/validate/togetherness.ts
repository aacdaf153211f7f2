import type { Configuration } from '../configuration/configuration.ts';
import type { ColocationConstraint } from '../configuration/constraint.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import type { Resource } from '../configuration/resource.ts';
import { isTrue } from '../values/boolean.ts';
import { INFINITY_SCORE, parseScore } from '../values/score.ts';
import { isPromotedRole, namesIn } from './exclusions.ts';

/** One side of a colocation. */
interface End {
  readonly id: string | undefined;
  readonly role: string | undefined;
}

/** Returns whether a top-level resource runs on at most one node. */
export function hasOneInstance(configuration: Configuration, { kind, id }: Resource): boolean {
  if (kind !== 'clone') return kind !== 'bundle';
  return Number(ResolvedResources.of(configuration).meta(id).get('clone-max')) <= 1;
}

/** Returns a test for whether the constraints place two top-level resources on one and the same node. */
export function togetherness(configuration: Configuration): (a: Resource, b: Resource) => boolean {
  const { constraints, resources, tags } = configuration;
  const isOnOneNode = (resource: Resource, role: string | undefined) =>
    hasOneInstance(configuration, resource) ||
    (isPromotedRole(role) &&
      Number(ResolvedResources.of(configuration).meta(resource.id).get('promoted-max') ?? 1) <= 1);
  /** Returns a resource and all that it must run with. Of a promotable clone, the primary is meant. */
  const anchorsOf = (start: Resource) => {
    const anchors = new Set(hasOneInstance(configuration, start) ? [start] : []);
    const pairs = constraints.flatMap((each) => (each.kind === 'colocation' ? mandatoryPairs(each) : []));
    for (const each of anchors) {
      const names = namesIn(each, tags);
      for (const [dependent, { id = '', role }] of pairs) {
        if (!names.has(dependent.id ?? '')) continue;
        for (const primary of resources)
          if (namesIn(primary, tags).has(id) && isOnOneNode(primary, role)) anchors.add(primary);
      }
    }
    return anchors;
  };
  return (a, b) => {
    const ofB = anchorsOf(b);
    return [...anchorsOf(a)].some((each) => ofB.has(each));
  };
}

/** Returns the dependents of a mandatory colocation by node, each with its primary. */
function mandatoryPairs(constraint: ColocationConstraint): (readonly [End, End])[] {
  const { score, nodeAttribute = '#uname', sets, resource, role, withResource, withRole } = constraint;
  if (nodeAttribute !== '#uname') return [];
  const isMandatory = (text = score ?? '') => parseScore(text) === INFINITY_SCORE;
  const endsOf = (at: number): End[] =>
    sets[at]?.members.map((id) => ({ id, role: sets[at]?.attributes.role })) ?? [];
  const product = (dependents: readonly End[], primaries: readonly End[]) =>
    dependents.flatMap((dependent) => primaries.map((primary) => [dependent, primary] as const));
  if (sets.length === 0)
    return isMandatory() ? product([{ id: resource, role }], [{ id: withResource, role: withRole }]) : [];
  return sets.flatMap(({ attributes }, at) => [
    ...(isTrue(attributes.sequential ?? 'true') && isMandatory(attributes.score)
      ? product(endsOf(at), endsOf(at))
      : []),
    ...(isMandatory() ? product(endsOf(at), endsOf(at + 1)) : []),
  ]);
}
