import type { Configuration } from '../configuration/configuration.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import type { Primitive, Resource } from '../configuration/resource.ts';
import type { Rule } from '../configuration/rule.ts';
import { evaluateBlocks } from '../rules/evaluate-blocks.ts';
import { evaluateRule } from '../rules/evaluate-rule.ts';
import { INFINITY_SCORE, parseScore } from '../values/score.ts';

// What the constraints alone tell about whether two resources can meet. Validation lies below the policy engine.

/** A primitive with the top-level resource that contains it. */
export interface Owner {
  readonly primitive: Primitive;
  readonly resource: Resource;
}

/** Returns a test for whether two resources are anti-colocated, or both controlled by date rules or tickets. */
export function exclusions({ constraints, tags }: Configuration): (a: Owner, b: Owner) => boolean {
  const namesOf = ({ primitive, resource }: Owner): ReadonlySet<string> => {
    const names = new Set([primitive.id, primitive.template ?? primitive.id, ...containersOf(resource)]);
    for (const { id, members } of tags) if (members.some((each) => names.has(each))) names.add(id);
    return names;
  };
  const antiColocations = constraints.flatMap((each) => {
    if (each.kind !== 'colocation' || parseScore(each.score ?? '') !== -INFINITY_SCORE) return [];
    return [[each.resource, each.withResource, ...each.sets.flatMap(({ members }) => members)]];
  });
  const timed = constraints.flatMap((each) => {
    const isTimed = each.kind === 'ticket' || (each.kind === 'location' && each.rules.some(hasDate));
    return isTimed ? [each.resource, ...each.sets.flatMap(({ members }) => members)] : [];
  });
  return (a, b) => {
    const [ofA, ofB] = [namesOf(a), namesOf(b)];
    const names = (known: ReadonlySet<string>) => (id: string | undefined) =>
      id !== undefined && known.has(id);
    if (timed.some(names(ofA)) && timed.some(names(ofB))) return true;
    // The resources must be on different sides of the constraint. It does not separate two resources on one side.
    return antiColocations.some((ends) =>
      ends.some((end, at) => names(ofA)(end) && ends.some((other, to) => to !== at && names(ofB)(other))),
    );
  };
}

function containersOf(resource: Resource): string[] {
  return resource.kind === 'clone' ? [resource.id, ...containersOf(resource.child)] : [resource.id];
}

function hasDate({ expressions }: Rule): boolean {
  return expressions.some((each) => (each.kind === 'rule' ? hasDate(each) : each.kind === 'date'));
}

/**
 * Returns those of the nodes on which a resource is certainly allowed. A constraint that is not understood here, such
 * as a mandatory colocation with another resource, leaves none.
 */
export function certainlyAllowed(
  configuration: Configuration,
  resource: Resource,
  nodes: readonly string[],
  isSymmetric: boolean,
): string[] {
  const { constraints, tags } = configuration;
  const names = new Set(
    resourceParts(resource).flatMap((each) => [
      each.id,
      (each.kind === 'primitive' && each.template) || each.id,
    ]),
  );
  for (const { id, members } of tags) if (members.some((each) => names.has(each))) names.add(id);
  const own = constraints.filter(
    (each) =>
      each.kind !== 'order' &&
      (names.has(each.resource ?? '') ||
        each.sets.some(({ members }) => members.some((id) => names.has(id)))),
  );
  const hasPattern = constraints.some((each) => each.kind === 'location' && each.pattern !== undefined);
  const follows = own.some(
    (each) => each.kind === 'colocation' && parseScore(each.score ?? '') === INFINITY_SCORE,
  );
  if (hasPattern || follows) return [];
  const locations = own.filter((each) => each.kind === 'location');
  const isOptIn = !isSymmetric || locations.some((each) => each.resourceDiscovery === 'exclusive');
  const { baseRule, references } = ResolvedResources.of(configuration).context;
  return nodes.filter((name) => {
    const blocks = configuration.nodes.find((each) => each.name === name)?.attributes ?? [];
    const nodeAttributes = new Map([...evaluateBlocks(blocks, baseRule, { references }), ['#uname', name]]);
    const scores = locations.flatMap(({ node, score, rules, role }) => {
      if (/^(promoted|master)$/i.test(role ?? '')) return [];
      if (node !== undefined) return node === name ? [parseScore(score ?? '') ?? -1] : [];
      return rules
        .filter((rule) => evaluateRule(rule, { ...baseRule, nodeAttributes }))
        .map((rule) => parseScore(rule.score ?? '') ?? -1);
    });
    return scores.every((each) => each >= 0) && (scores.length > 0 || !isOptIn);
  });
}
