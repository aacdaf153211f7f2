import {
  evaluateRule,
  expandSubmatches,
  type LocationConstraint,
  matchNodeName,
  type Rule,
  scoreOr,
} from '@holdfast/model';
import { Pattern } from '@holdfast/text';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { NodeInstance } from '../../state/node-instance.ts';
import { Discovery } from '../../state/node-table.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';
import { parseRole, Role, roleName } from '../../state/role.ts';
import { resourceParameters } from '../../steps/digests.ts';
import { addLocation } from '../../steps/locations.ts';
import { type ConstraintResources, warnTruncated } from './constraint-resources.ts';
import { countPairs } from './count-pairs.ts';

/** Unpacks a location constraint for a resource, tag, pattern or resource sets. */
export function unpackLocation(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: LocationConstraint,
): void {
  const sets = constraint.sets.flatMap((set) => state.context.references.set(set) ?? []);
  for (const { set, names } of resources.expandSets(sets)) {
    const { resources: members, missing } = resources.beforeMissing(names);
    countPairs(state, constraint.id, members.length);
    for (const resource of members)
      locate(state, constraint, resource, { score: set.attributes.score, role: set.attributes.role });
    if (missing !== undefined) {
      warnTruncated(state, constraint.id, missing);
      return;
    }
  }
  if (constraint.resource !== undefined) {
    const named = resources.named(constraint.resource);
    countPairs(state, constraint.id, named.length);
    if (named.length === 0) {
      state.warnings.push(
        `Ignoring constraint '${constraint.id}' because '${constraint.resource}' does not exist`,
      );
    }
    for (const resource of named) locate(state, constraint, resource, {});
  }
  if (constraint.pattern !== undefined) unpackPattern(state, constraint, constraint.pattern);
}

function unpackPattern(state: ClusterState, constraint: LocationConstraint, pattern: string): void {
  const negated = pattern.startsWith('!');
  const parsed = Pattern.parse(negated ? pattern.slice(1) : pattern);
  if ('problem' in parsed) {
    state.warnings.push(
      `Ignoring location constraint '${constraint.id}' because '${pattern}' ` +
        `is not a valid regular expression: ${parsed.problem}`,
    );
    return;
  }
  const matching = matchingResources(state, constraint, parsed, !negated);
  for (const resource of matching) {
    // Only rules can use the submatches of a pattern.
    const submatches = negated || constraint.rules.length === 0 ? undefined : parsed.match(resource.id);
    locate(state, constraint, resource, submatches === undefined ? {} : { submatches });
  }
}

/** Number of pattern tests that count as one pair in `countPairs`. A test is much cheaper than a location. */
const PATTERN_TESTS_PER_PAIR = 10;

function matchingResources(
  state: ClusterState,
  { id }: LocationConstraint,
  pattern: Pattern,
  wanted: boolean,
): readonly ResourceInstance[] {
  countPairs(state, id, Math.ceil(state.resources.length / PATTERN_TESTS_PER_PAIR));
  const matching = state.resources.filter((resource) => pattern.test(resource.id) === wanted);
  countPairs(state, id, matching.length);
  return matching;
}

function discoveryMode(text: string | undefined): Discovery {
  switch (text) {
    case 'never':
      return Discovery.never;
    case 'exclusive':
      return Discovery.exclusive;
    default:
      return Discovery.always;
  }
}

interface Overrides {
  readonly score?: string | undefined;
  readonly role?: string | undefined;
  readonly submatches?: readonly string[];
}

function locate(
  state: ClusterState,
  constraint: LocationConstraint,
  resource: ResourceInstance,
  overrides: Overrides,
): void {
  const discovery = discoveryMode(constraint.resourceDiscovery);
  const score = scoreOr(overrides.score ?? constraint.score, 0);
  if (constraint.node !== undefined) {
    const node = nodeNamed(state, constraint.node);
    if (node === undefined) return;
    addLocation(state, {
      id: constraint.id,
      resource,
      nodes: [{ node, score }],
      role: locationRole(overrides.role ?? constraint.role),
      discovery,
    });
    return;
  }
  for (const written of constraint.rules) {
    const rule = written.idRef === undefined ? written : state.context.references.ruleById(written.idRef);
    if (rule === undefined) continue;
    locateByRule(state, constraint, resource, { rule, discovery, overrides });
  }
}

/** Finds a node by its name or id. Names are compared without case only if neither matches exactly. */
function nodeNamed({ nodesByName, nodesById }: ClusterState, written: string): NodeInstance | undefined {
  const exact = nodesByName.get(written) ?? nodesById.get(written);
  return exact ?? nodesByName.get(matchNodeName(nodesByName.keys(), written) ?? written);
}

/** Parses a location's role. `Started` and `Unpromoted` affect the placement of all instances. */
function locationRole(text: string | undefined): Role {
  const role = parseRole(text);
  return role === Role.promoted || role === Role.stopped ? role : Role.unknown;
}

function locateByRule(
  state: ClusterState,
  constraint: LocationConstraint,
  resource: ResourceInstance,
  init: { rule: Rule; discovery: Discovery; overrides: Overrides },
): void {
  const { rule, discovery, overrides } = init;
  // Only the rule's role counts here. The role of the constraint or set applies only to a plain node and score.
  const { role: roleText } = rule;
  const role = locationRole(roleText);
  const nodes: { node: NodeInstance; score: number }[] = [];
  for (const node of state.nodes) {
    const context = {
      ...state.context.baseRule,
      nodeAttributes: node.attributes,
      params: resourceParameters(state, resource, node),
      meta: resource.meta,
      ...(roleText === undefined ? {} : { role: roleName(parseRole(roleText)) }),
      ...(overrides.submatches === undefined ? {} : { submatches: overrides.submatches }),
    };
    if (!evaluateRule(rule, context)) continue;
    const score = ruleScore(rule, node, overrides);
    if (score !== undefined) nodes.push({ node, score });
  }
  addLocation(state, {
    id: constraint.id,
    ruleId: rule.id,
    resource,
    nodes,
    role,
    discovery,
    isHealth: isHealthRule(rule),
  });
}

/** Returns whether a rule takes its score from a `#health` attribute, or cannot match without testing one. */
function isHealthRule({ scoreAttribute, booleanOp, expressions }: Rule): boolean {
  const tests = expressions.map((each) =>
    each.kind === 'rule'
      ? isHealthRule(each)
      : each.kind === 'attribute' && each.attribute.startsWith('#health'),
  );
  if (scoreAttribute?.startsWith('#health')) return true;
  return tests.includes(true) && (booleanOp !== 'or' || !tests.includes(false));
}

/** Returns a rule's score on a node. Undefined if its `score-attribute` is unset there or not a valid score. */
function ruleScore(rule: Rule, node: NodeInstance, overrides: Overrides): number | undefined {
  if (rule.scoreAttribute !== undefined) {
    const name = expandSubmatches(rule.scoreAttribute, overrides.submatches);
    const score = scoreOr(node.attributes.get(name), Number.NaN);
    return Number.isNaN(score) ? undefined : score;
  }
  return scoreOr(rule.score, 0);
}
