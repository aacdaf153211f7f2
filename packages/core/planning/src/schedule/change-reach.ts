import {
  type Configuration,
  type ConfigurationFacts,
  type Constraint,
  type GraphAction,
  primitivesOf,
  type Resource,
} from '@holdfast/model';
import { ResourceFamilies } from '../graph/independent-part.ts';

/** Selects the actions that a change may have made wrong. */
export type Reach = (action: GraphAction) => boolean;

const EVERYTHING: Reach = () => true;

/**
 * Returns the actions that a change of the configuration can affect. An edit of existing services and of their
 * constraints reaches the families of those services. Any other change reaches everything, as does one whose reach is
 * in doubt.
 *
 * @param facts the facts of `after`
 */
export function reachOf(before: Configuration, after: Configuration, facts: ConfigurationFacts): Reach {
  const lists = Object.keys(after) as (keyof Configuration)[];
  const changed = lists.filter((list) => before[list] !== after[list]);
  if (changed.some((list) => list !== 'resources' && list !== 'constraints')) return EVERYTHING;
  // Capacities tie all resources together, and a reference ties its user to the definition that it names.
  if (facts.value('placement-strategy') !== 'default' || lists.some((list) => after[list].some(hasReference)))
    return EVERYTHING;
  const edited = editedResources(before.resources, after.resources, facts);
  if (edited === undefined) return EVERYTHING;
  const families = new ResourceFamilies(after);
  const constraints = [...onlyIn(before, after), ...onlyIn(after, before)];
  const names = [...edited, ...constraints.flatMap(namesIn)];
  const reached = new Set(names.map((name) => (name === undefined ? name : families.of(name))));
  if (reached.has(undefined)) return EVERYTHING;
  return ({ kind, resource }) => {
    if (kind === 'pseudo') return false;
    // A fencing has no family, because any resource may be the reason for it.
    const family = resource && families.of(resource.id);
    return family === undefined || reached.has(family);
  };
}

/** Returns the ids of the edited resources, or undefined unless they are services that keep their primitives. */
function editedResources(
  before: readonly Resource[],
  after: readonly Resource[],
  facts: ConfigurationFacts,
): string[] | undefined {
  if (before.length !== after.length) return undefined;
  const namesOf = (resource: Resource) => [resource, ...primitivesOf(resource)].map(({ id }) => id).join(' ');
  const isDevice = ({ id }: Resource) => facts.primitives.get(id)?.primitive.class === 'stonith';
  const edited: string[] = [];
  for (const [at, resource] of after.entries()) {
    const former = before[at] as Resource;
    if (former === resource) continue;
    if (namesOf(former) !== namesOf(resource) || primitivesOf(resource).some(isDevice)) return undefined;
    edited.push(resource.id);
  }
  return edited;
}

function onlyIn(one: Configuration, other: Configuration): Constraint[] {
  const shared = new Set(other.constraints);
  return one.constraints.filter((each) => !shared.has(each));
}

/** Returns what a constraint names. Undefined stands for resources that it selects in another way. */
function namesIn(constraint: Constraint): (string | undefined)[] {
  if (constraint.kind === 'ticket' || hasReference(constraint)) return [undefined];
  if (constraint.sets.length > 0) return constraint.sets.flatMap(({ members }) => members);
  if (constraint.kind === 'location') return [constraint.resource];
  return constraint.kind === 'order'
    ? [constraint.first, constraint.then]
    : [constraint.resource, constraint.withResource];
}

/** Unchanged entities are shared between configurations, so each is searched once. */
const references = new WeakMap<object, boolean>();

function hasReference(entity: object): boolean {
  const found = references.get(entity) ?? JSON.stringify(entity).includes('"idRef":');
  references.set(entity, found);
  return found;
}
