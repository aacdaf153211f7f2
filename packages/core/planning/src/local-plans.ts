import type { OwnRecords, ReadOnlyNode } from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type Configuration,
  type ConfigurationFacts,
  type Constraint,
  type GraphAction,
  isMandatoryDependency,
  ownershipSubject,
  primitivesOf,
  type Resource,
  type Rule,
  resourceParts,
} from '@holdfast/model';
import { computeTransition, delayedStarts, type PolicyResult } from '@holdfast/policy-engine';
import { barredByFailure } from './answer/exhausted-resources.ts';
import { assuming } from './engine-input/cluster-view.ts';
import { withRestrictions } from './engine-input/node-restrictions.ts';
import { asAdmitted, ownView } from './engine-input/own-view.ts';
import { ResourceFamilies } from './graph/independent-part.ts';

// What the policy engine would do with the resources that prefer availability if this node were alone (rule 30).

const ANY = '*';
/** The score of a node on which a service is in a crash loop. Any other node that can run it has a higher one. */
const LAST_RESORT_SCORE = -1;

/** The agents that maintain a node attribute, with its name. */
const ATTRIBUTE_AGENTS = new Map<
  string,
  (params: ReadonlyMap<string, string>, id: string) => string | undefined
>([
  ['ping', (params) => params.get('name') ?? 'pingd'],
  ['ethmonitor', (params) => params.get('name') ?? `ethmonitor-${params.get('interface')}`],
  ['attribute', (params, id) => params.get('name') ?? `opa-${id}`],
  ['tracker', (params) => params.get('attribute')],
]);

/** Resources that are not cloned and depend on each other, so that one node runs all of them. */
export interface FloatingService {
  /** The id of its first top-level resource. */
  readonly id: string;
  readonly resources: readonly string[];
  readonly primitives: readonly string[];
}

/** Services and clones that depend on each other, and are therefore planned together. */
export interface AvailableFamily {
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly primitives: readonly string[];
  readonly services: readonly FloatingService[];
}

/** What else a node that plans by itself knows of the cluster. */
export interface LocalSituation {
  /** Whether no other node that could run a resource is in contact. A drain then has nowhere to move anything. */
  readonly isLast: boolean;
  /** Whether a leader can start exclusive resources on this node. */
  readonly hasAuthority: boolean;
}

/** How well this node suits a service. */
export interface Suitability {
  /** The sum of the placement scores of its primitives; null if this node cannot run it. */
  readonly score: number | null;
  /** Whether an operation has shown that a part of it is active here. */
  readonly isActive: boolean;
  /** Whether it is unmanaged or in maintenance here. */
  readonly isUnmanaged: boolean;
  /** The starts that it still needs. */
  readonly starts: readonly GraphAction[];
}

/** The policy engine's result for one family. */
export interface LocalPlan {
  readonly services: ReadonlyMap<string, Suitability>;
  /** The resources that their failures keep from running here, and that may be tried again. */
  readonly exhausted: readonly string[];
  /** Returns the actions that can begin now, if this node must not run the given services. */
  nextActions(forbidden: readonly FloatingService[]): readonly GraphAction[];
}

/** Partitions the resources that prefer availability. Advisory colocations are left to a leader. */
export function availableFamilies(
  configuration: Configuration,
  facts: ConfigurationFacts,
): AvailableFamily[] {
  const resources = configuration.resources.filter((top) =>
    facts.prefersAvailability(primitivesOf(top)[0]?.id ?? ''),
  );
  if (resources.length === 0) return [];
  const constraints = configuration.constraints.filter(isMandatoryDependency);
  const part = { ...configuration, resources, constraints };
  const families = new ResourceFamilies(part);
  const clones = resources.filter(({ kind }) => kind === 'clone');
  const services = new ResourceFamilies(part, new Set(clones.flatMap(resourceParts).map(({ id }) => id)));
  const ids = new Set(configuration.resources.flatMap(resourceParts).map(({ id }) => id));
  const familyOf = (each: Constraint): string | undefined => {
    // A location that names a tag, a template, a pattern or a set may apply to any family.
    if (each.kind === 'location')
      return ids.has(each.resource ?? '') ? families.of(each.resource ?? '') : ANY;
    if (isMandatoryDependency(each)) return families.ofConstraint(each.id);
    const [first, then] =
      each.kind === 'order' ? [each.first, each.then].map((id) => id && families.of(id)) : [];
    return first === then ? first : undefined;
  };
  const constraintsOf = Map.groupBy(configuration.constraints, familyOf);
  return [...Map.groupBy(resources, ({ id }) => families.of(id))].map(([family, tops]) => {
    const singles = tops.filter(({ kind }) => kind !== 'clone');
    return {
      resources: tops,
      constraints: [ANY, family].flatMap((key) => constraintsOf.get(key) ?? []),
      primitives: primitiveIds(tops),
      services: [...Map.groupBy(singles, ({ id }) => services.of(id)).values()].map(serviceOf),
    };
  });
}

function serviceOf(resources: readonly Resource[]): FloatingService {
  const ids = resources.map(({ id }) => id);
  return { id: ids[0] ?? '', resources: ids, primitives: primitiveIds(resources) };
}

function primitiveIds(resources: readonly Resource[]): string[] {
  return resources.flatMap(primitivesOf).map(({ id }) => id);
}

/** @param records this node's attributes, and its histories of the family */
export function planLocally(
  context: ReadOnlyNode,
  records: OwnRecords,
  family: AvailableFamily,
  { isLast, hasAuthority }: LocalSituation,
): LocalPlan {
  const { replica, options, lifecycle } = context;
  const { state } = replica;
  const { name } = options;
  const definitions = state.configuration.configuration;
  const { resources } = family;
  const missing = hasAuthority
    ? []
    : exclusiveAttributes(replica.facts).filter((each) => records.attributes.get(each) === undefined);
  const constraints = family.constraints.flatMap((each) => withoutRulesOn(each, missing));
  const nodes = definitions.nodes.filter((each) => each.name === name);
  const configuration = { ...definitions, resources, constraints, nodes };
  const leaving = lifecycle.isShuttingDown;
  const alone = assuming(state, {
    configuration: { ...state.configuration, configuration },
    members: new Map(asAdmitted(context).map(([, record]) => [name, { ...record, leaving }])),
    // The log keeps this flag until a leader has admitted a node again, which a node that boots alone cannot wait for.
    stopAll: false,
  });
  const input = ownView(context, records, alone, {
    fencing: false,
    delaysRestarts: true,
    drained: isLast ? undefined : state.drain.standbyNode,
  });
  const result = computeTransition(input, { explain: true, scores: false, definitions });
  const barred = barredByFailure(result);
  const broken = [
    ...barred.map(({ id }) => id),
    ...delayedStarts(result.state).map(({ instance }) => instance),
  ];
  const graphs = new Map([['', result.graph]]);
  return {
    services: new Map(family.services.map((each) => [each.id, suitability(each, result, broken)])),
    exhausted: barred.filter(({ isFinal }) => !isFinal).map(({ id }) => ownershipSubject(id).resource),
    nextActions(forbidden) {
      const ids = forbidden.flatMap((service) => service.resources);
      const bans = ids.map(
        (resource) => ({ node: name, kind: 'ban', resource, reason: 'held-elsewhere' }) as const,
      );
      const graph =
        graphs.get(ids.join()) ??
        computeTransition(withRestrictions(input, bans), { scores: false, definitions }).graph;
      graphs.set(ids.join(), graph);
      return firstActions(graph);
    },
  };
}

/** Returns the node attributes that exclusive resources maintain. Nothing sets them on a node without a leader. */
function exclusiveAttributes(facts: ConfigurationFacts): string[] {
  return [...facts.primitives].flatMap(([id, { primitive }]) => {
    const nameOf = ATTRIBUTE_AGENTS.get(primitive.type ?? '');
    if (!nameOf || facts.prefersAvailability(id)) return [];
    const params = facts.resolved.params(id);
    return nameOf(params, id) ?? [];
  });
}

/** Drops the rules of a location that test one of these attributes. */
function withoutRulesOn(constraint: Constraint, attributes: readonly string[]): Constraint[] {
  if (constraint.kind !== 'location' || constraint.rules.length === 0 || attributes.length === 0)
    return [constraint];
  const rules = constraint.rules.filter((rule) => !testsAny(rule, attributes));
  return rules.length > 0 ? [{ ...constraint, rules }] : [];
}

function testsAny({ scoreAttribute = '', expressions }: Rule, attributes: readonly string[]): boolean {
  const isTest = (each: Rule['expressions'][number]) =>
    each.kind === 'rule'
      ? testsAny(each, attributes)
      : each.kind === 'attribute' && attributes.includes(each.attribute);
  return attributes.includes(scoreAttribute) || expressions.some(isTest);
}

function suitability(service: FloatingService, result: PolicyResult, broken: readonly string[]): Suitability {
  const isOwn = (id = '') => service.primitives.includes(id);
  const blocked = new Set(result.decisions.flatMap((each) => (each.blocked ? each.subject : [])));
  const scores = result.explanation
    .filter(({ resource }) => isOwn(resource) && !blocked.has(resource))
    .flatMap(({ nodes }) => nodes.filter(({ chosen }) => chosen).map(({ score }) => score));
  // Unlike a leader, this node cannot know that no other node would do better, so it gives up a service that is broken.
  const mayRun = scores.length > 0 && !broken.some(isOwn);
  const shouldLeave = [...result.state.shouldLeave].some((each) =>
    each.primitives().some(({ id }) => isOwn(id)),
  );
  const score = shouldLeave ? LAST_RESORT_SCORE : scores.reduce((sum, each) => sum + each, 0);
  return {
    score: mayRun ? score : null,
    isActive: result.instances.some(
      ({ resource, node, pending }) => isOwn(resource) && node !== null && !pending,
    ),
    isUnmanaged: result.instances.some(
      ({ resource, managed, blocked }) => isOwn(resource) && !managed && !blocked,
    ),
    starts: result.graph.synapses
      .map(({ action }) => action)
      .filter(({ operation, resource }) => operation === 'start' && isOwn(resource?.id)),
  };
}

/** Returns the actions that wait only for pseudo actions. The plan is computed again when they have finished. */
function firstActions({ synapses }: ActionGraph): GraphAction[] {
  const done = new Set<number>();
  const ready = () =>
    synapses.filter(({ inputs }) => inputs.every((id) => done.has(id))).map(({ action }) => action);
  for (let before = -1; before !== done.size;) {
    before = done.size;
    for (const { kind, id } of ready()) if (kind === 'pseudo') done.add(id);
  }
  return ready().filter(({ kind }) => kind !== 'pseudo');
}
