import type { ResourceSet } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';

/** Finds what constraints refer to: resources, and tags or templates that stand for several. */
export class ConstraintResources {
  readonly #byId = new Map<string, ResourceInstance>();
  readonly #lists = new Map<string, string[]>();
  readonly #cloned = new Set<string>();

  /**
   * Indexes the resources by name. A cloned resource has no name of its own: its instances are known by their numbers,
   * and constraints name the clone. The id of the cloned resource also refers to the whole clone.
   */
  constructor(state: ClusterState) {
    for (const resource of state.allResources) {
      if (!this.#byId.has(resource.id)) this.#byId.set(resource.id, resource);
      const configured = resource.configured.id;
      if (configured === resource.id || this.#byId.has(configured)) continue;
      const known = resource.historyKnown && resource.historyId === configured;
      // Pacemaker resolves that id only once an anonymous instance has a history under it.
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

  /** The resource of that name; undefined if there is none. */
  one(id: string): ResourceInstance | undefined {
    return this.#byId.get(id);
  }

  /**
   * The first of these names, or of what tags and templates among them stand for, that is of something cloned and does
   * not stand for the clone.
   */
  firstCloned(ids: readonly string[]): string | undefined {
    return ids.flatMap((id) => this.listed(id) ?? [id]).find((id) => this.#cloned.has(id));
  }

  /** Members of a tag or users of a template; undefined if the id is neither. */
  listed(id: string): readonly string[] | undefined {
    return this.#byId.has(id) ? undefined : this.#lists.get(id);
  }

  /** The resources that a single name of a constraint is for: of a tag, those before one that does not exist. */
  named(id: string): ResourceInstance[] {
    return this.beforeMissing(this.listed(id) ?? [id]).resources;
  }

  /** All those that exist. */
  known(names: readonly string[]): ResourceInstance[] {
    return names.flatMap((name) => this.one(name) ?? []);
  }

  /** Those before the first name that stands for nothing, and that name: most sets are not read beyond it. */
  beforeMissing(names: readonly string[]): { resources: ResourceInstance[]; missing: string | undefined } {
    const at = names.findIndex((name) => this.one(name) === undefined);
    return { resources: this.known(at < 0 ? names : names.slice(0, at)), missing: names[at] };
  }

  /**
   * Sets of a constraint, each with the names in it: tags and templates are replaced by what they stand for. Once any
   * name of the constraint stands for nothing, they do not either.
   */
  withNames<S extends Pick<ResourceSet, 'members'>>(
    sets: readonly S[],
  ): { set: S; names: readonly string[] }[] {
    const full = sets.map((set) => ({ set, names: set.members.flatMap((id) => this.listed(id) ?? [id]) }));
    const isComplete = full.every(({ names }) => names.every((name) => this.one(name) !== undefined));
    return isComplete ? full : sets.map((set) => ({ set, names: set.members }));
  }
}

/** A constraint ends where a set names what does not exist; what it says before that holds. */
export function warnOfRest(state: ClusterState, id: string, missing: string): void {
  state.warnings.push(`Ignoring the rest of constraint '${id}' because '${missing}' does not exist`);
}
