import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import type { LocationConstraint } from '../configuration/constraint.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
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
  const namesOf = ({ resource }: Owner) => namesIn(resource, tags);
  const antiColocations = constraints.flatMap((each) => {
    if (each.kind !== 'colocation' || parseScore(each.score ?? '') !== -INFINITY_SCORE) return [];
    if ([each.role, each.withRole].some(isPromotedRole)) return [];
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

/** Returns the ids by which a constraint can refer to a top-level resource or a part of it. */
export function namesIn(resource: Resource, tags: Configuration['tags']): Set<string> {
  const names = new Set(
    resourceParts(resource).flatMap((each) => [
      each.id,
      (each.kind === 'primitive' && each.template) || each.id,
    ]),
  );
  for (const { id, members } of tags) if (members.some((each) => names.has(each))) names.add(id);
  return names;
}

export function isPromotedRole(role: string | undefined): boolean {
  return /^(promoted|master)$/i.test(role ?? '');
}

function hasDate({ expressions }: Rule): boolean {
  return expressions.some((each) => (each.kind === 'rule' ? hasDate(each) : each.kind === 'date'));
}

/** Whether a resource can run on a node, as far as the configuration tells. */
export type Admission = 'allowed' | 'banned' | 'unknown';

/** Judges the locations of a top-level resource, and of those with which it must run. */
export function admissionOf(configuration: Configuration, resource: Resource, node: string): Admission {
  const { constraints, resources, tags } = configuration;
  const found = new Set<Admission>();
  const needed = new Set([resource]);
  for (const each of needed) {
    const names = namesIn(each, tags);
    const isNamed = ({ resource: id, sets }: Pick<LocationConstraint, 'resource' | 'sets'>) =>
      names.has(id ?? '') || sets.some(({ members }) => members.some((member) => names.has(member)));
    const locations = constraints
      .filter((constraint) => constraint.kind === 'location')
      .filter(
        (location) => !isPromotedRole(location.role) && (isNamed(location) || location.pattern !== undefined),
      );
    found.add(admissionBy(configuration, locations, node));
    for (const constraint of constraints) {
      if (constraint.kind !== 'colocation' || parseScore(constraint.score ?? '') !== INFINITY_SCORE) continue;
      if (!isNamed(constraint)) continue;
      const primary = resources.find((top) => namesIn(top, []).has(constraint.withResource ?? ''));
      if (primary && constraint.nodeAttribute === undefined) needed.add(primary);
      else found.add('unknown');
    }
  }
  return found.has('banned') ? 'banned' : found.has('unknown') ? 'unknown' : 'allowed';
}

function admissionBy(
  configuration: Configuration,
  locations: readonly LocationConstraint[],
  node: string,
): Admission {
  const facts = new ConfigurationFacts(configuration);
  const { baseRule, references } = facts.resolved.context;
  const { nodes } = configuration;
  const attributesOf = (name: string) =>
    evaluateBlocks(nodes.find((each) => each.name === name)?.attributes ?? [], baseRule, { references });
  const nodeAttributes = new Map([...attributesOf(node), ['#uname', node]]);
  const isPermanent = (name: string) =>
    name === '#uname' || nodes.some((each) => attributesOf(each.name).has(name));
  const isCertain = ({ expressions, idRef }: Rule): boolean =>
    idRef === undefined &&
    expressions.every((each) =>
      each.kind === 'rule' ? isCertain(each) : each.kind === 'attribute' && isPermanent(each.attribute),
    );
  const scores = locations.flatMap(({ rules, pattern, ...location }) => {
    const score = (text = '') => parseScore(text) ?? Number.NaN;
    if (location.node !== undefined)
      return location.node === node
        ? [{ score: score(location.score), isCertain: pattern === undefined }]
        : [];
    return rules
      .filter((rule) => !isPromotedRole(rule.role))
      .map((rule) => ({
        rule,
        score: score(rule.score),
        isCertain: pattern === undefined && isCertain(rule),
      }))
      .filter(({ rule, isCertain }) => !isCertain || evaluateRule(rule, { ...baseRule, nodeAttributes }));
  });
  if (scores.some(({ score, isCertain }) => isCertain && score === -INFINITY_SCORE)) return 'banned';
  if (scores.some(({ score }) => !(score >= 0))) return 'unknown';
  const isOptIn =
    !facts.value('symmetric-cluster') || locations.some((each) => each.resourceDiscovery === 'exclusive');
  if (!isOptIn || scores.some(({ isCertain }) => isCertain)) return 'allowed';
  return scores.length > 0 ? 'unknown' : 'banned';
}
