import type { ResourceSet } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';

/** Resolves the ids in constraints to resources, expanding tags and templates. */
export class ConstraintResources {
  readonly #byId = new Map<string, ResourceInstance>();
  readonly #lists = new Map<string, string[]>();
  readonly #cloned = new Set<string>();

  /**
   * Indexes the resources by id. Constraints normally name a clone itself or a numbered instance, but the id of the
   * clone's child also refers to the whole clone.
   */
  constructor(state: ClusterState) {
    for (const resource of state.allResources) {
      if (!this.#byId.has(resource.id)) this.#byId.set(resource.id, resource);
      const configured = resource.configured.id;
      if (configured === resource.id || this.#byId.has(configured)) continue;
      const known = resource.historyKnown && resource.historyId === configured;
      // Pacemaker resolves the child's id only once an anonymous instance has a history under that id.
      if (known || !state.pacemakerCompatible) this.#byId.set(configured, resource.top());
      else this.#cloned.add(configured);
    }
    for (const id of this.#byId.keys()) this.#cloned.delete(id);
    const users = new Map<string, Set<string>>();
    for (const resource of state.allResources) {
      const { configured } = resource;
      if (configured.kind !== 'primitive' || configured.template === undefined) continue;
      const list = users.get(configured.template) ?? new Set();
      users.set(configured.template, list.add(configured.id));
    }
    for (const [template, ids] of users) this.#lists.set(template, [...ids]);
    for (const tag of state.tags.values()) this.#lists.set(tag.id, [...tag.members]);
  }

  findById(id: string): ResourceInstance | undefined {
    return this.#byId.get(id);
  }

  /** Returns the first id, with tags and templates expanded, that names a clone's child and cannot be resolved. */
  firstCloned(ids: readonly string[]): string | undefined {
    return ids.flatMap((id) => this.expandTagOrTemplate(id) ?? [id]).find((id) => this.#cloned.has(id));
  }

  /** Returns the members of a tag or the users of a template. Undefined if the id is neither. */
  expandTagOrTemplate(id: string): readonly string[] | undefined {
    return this.#byId.has(id) ? undefined : this.#lists.get(id);
  }

  /** Returns the resources that one id refers to. A tag is cut off at its first missing member. */
  named(id: string): ResourceInstance[] {
    return this.beforeMissing(this.expandTagOrTemplate(id) ?? [id]).resources;
  }

  /** Returns the resources with these ids, skipping missing ones. */
  known(names: readonly string[]): ResourceInstance[] {
    return names.flatMap((name) => this.findById(name) ?? []);
  }

  /** Returns the resources before the first missing id, and that id. Most sets are cut off there. */
  beforeMissing(names: readonly string[]): { resources: ResourceInstance[]; missing: string | undefined } {
    const at = names.findIndex((name) => this.findById(name) === undefined);
    return { resources: this.known(at < 0 ? names : names.slice(0, at)), missing: names[at] };
  }

  /** Expands tags and templates in a constraint's sets. If any id in the constraint is missing, nothing is expanded. */
  expandSets<S extends Pick<ResourceSet, 'members'>>(
    sets: readonly S[],
  ): { set: S; names: readonly string[] }[] {
    const full = sets.map((set) => ({
      set,
      names: set.members.flatMap((id) => this.expandTagOrTemplate(id) ?? [id]),
    }));
    const isComplete = full.every(({ names }) => names.every((name) => this.findById(name) !== undefined));
    return isComplete ? full : sets.map((set) => ({ set, names: set.members }));
  }
}

/** Warns that a constraint is cut off at a missing id in a set. The part before that id still applies. */
export function warnTruncated(state: ClusterState, id: string, missing: string): void {
  state.warnings.push(`Ignoring the rest of constraint '${id}' because '${missing}' does not exist`);
}
