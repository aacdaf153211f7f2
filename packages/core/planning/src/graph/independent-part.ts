import {
  type ActionGraph,
  type Configuration,
  type GraphAction,
  ownershipSubject,
  primitivesOf,
  type Resource,
  resourceIdOf,
  STARTING,
} from '@holdfast/model';
import { executingNode } from '@holdfast/transition';

/**
 * Partitions resources into families (union-find): those connected by groups, clones, bundles, orders or colocations.
 * Tags and templates connect their resources only if such a constraint names them.
 */
export class ResourceFamilies {
  readonly #parents = new Map<string, string>();
  readonly #bundles: readonly string[];

  /** @param apart resources that no constraint connects to others */
  constructor({ resources, constraints, tags }: Configuration, apart: ReadonlySet<string> = new Set()) {
    for (const resource of resources) this.#add(resource, resource.id);
    this.#bundles = resources.filter(({ kind }) => kind === 'bundle').map(({ id }) => id);
    const expansions = new Map<string, readonly string[]>(tags.map(({ id, members }) => [id, members]));
    for (const { id, template } of resources.flatMap(primitivesOf))
      if (template !== undefined) expansions.set(template, [...(expansions.get(template) ?? []), id]);
    for (const constraint of constraints) {
      if (constraint.kind !== 'order' && constraint.kind !== 'colocation') continue;
      const { id, sets } = constraint;
      const ends =
        constraint.kind === 'order'
          ? [constraint.first, constraint.then]
          : [constraint.resource, constraint.withResource];
      for (const end of [...ends, ...sets.flatMap(({ members }) => members)])
        if (end !== undefined)
          for (const resource of this.#parents.has(end) ? [end] : (expansions.get(end) ?? [end]))
            if (!apart.has(resource)) this.#join(`constraint ${id}`, resource);
    }
  }

  /** Returns the family of a resource or instance, or undefined if it is not in the configuration. */
  of(instance: string): string | undefined {
    const { resource } = ownershipSubject(instance);
    const known =
      [instance, resource, resourceIdOf(resource)].find((id) => this.#parents.has(id)) ??
      this.#bundles.find((id) => resource.startsWith(`${id}-`));
    return known === undefined ? undefined : this.#find(known);
  }

  ofConstraint(id: string): string {
    return this.#find(`constraint ${id}`);
  }

  #add(resource: Resource, root: string): void {
    this.#join(root, resource.id);
    if (resource.kind === 'group') for (const member of resource.members) this.#add(member, root);
    else if (resource.kind === 'clone' || (resource.kind === 'bundle' && resource.child))
      this.#add(resource.child as Resource, root);
  }

  #join(a: string, b: string): void {
    const [left, right] = [this.#find(a), this.#find(b)];
    if (left !== right) this.#parents.set(left, right);
  }

  #find(id: string): string {
    let at = id;
    for (let up = this.#parents.get(at); up !== undefined && up !== at; up = this.#parents.get(at)) at = up;
    if (!this.#parents.has(at)) this.#parents.set(at, at);
    this.#parents.set(id, at);
    return at;
  }
}

/** Restrictions on the part of a transition that may run concurrently with those in progress. */
export interface ConcurrencyLimits {
  readonly families: ResourceFamilies;
  /** Actions of earlier transitions that are still in flight. */
  readonly underWay: readonly GraphAction[];
  /** Returns true if all probes of the node are recorded. */
  readonly isProbed: (member: string) => boolean;
  /** Returns true for a probe that no action on another node waits for. @default always false */
  readonly isNonBlocking?: (action: GraphAction) => boolean;
}

/**
 * Returns the part of a transition that is independent of the actions in flight, or undefined if that part has no
 * resource action. Excludes the actions of busy resource families, the actions that wait for those, and fencing, which
 * is started separately.
 */
export function independentPart(
  graph: ActionGraph,
  { families, underWay, isProbed, isNonBlocking = () => false }: ConcurrencyLimits,
): ActionGraph | undefined {
  const nonBlocking = new Set(underWay.filter(isNonBlocking).map(nameOf));
  const busy = new Set(
    underWay
      .filter((each) => !nonBlocking.has(nameOf(each)))
      .map(({ resource }) => resource && families.of(resource.id)),
  );
  const isHeld = (action: GraphAction) => {
    if (action.kind === 'pseudo') return false;
    if (nonBlocking.has(nameOf(action))) return true;
    const family = action.resource && families.of(action.resource.id);
    if (action.kind !== 'resource' || family === undefined || busy.has(family)) return true;
    // Hold an action on a guest node, because it depends on the resource that runs the guest.
    if (executingNode(action) !== action.onNode) return true;
    // A migration would wait for its target, which only a transition that runs alone can record as probed.
    const target = action.operation === 'migrate_to' ? action.attributes.CRM_meta_migrate_target : undefined;
    if (target !== undefined && !isProbed(target)) return true;
    return STARTING.has(action.operation) && !isProbed(executingNode(action));
  };
  const held = new Set(graph.synapses.filter(({ action }) => isHeld(action)).map(({ action }) => action.id));
  for (let before = -1; before !== held.size;) {
    before = held.size;
    for (const { action, inputs } of graph.synapses)
      if (!held.has(action.id) && inputs.some((input) => held.has(input))) held.add(action.id);
  }
  const synapses = graph.synapses.filter(({ action }) => !held.has(action.id));
  return synapses.some(({ action }) => action.kind === 'resource') ? { ...graph, synapses } : undefined;
}

function nameOf(action: GraphAction): string {
  return `${action.operationKey} ${executingNode(action)}`;
}
