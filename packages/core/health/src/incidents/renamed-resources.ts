import { resourceIdOf } from '@holdfast/model';
import type { ResourceReport } from '@holdfast/protocol';

/**
 * Follows the resources of open incidents through renames, because a new name does not end an outage. A resource counts
 * as renamed if it is the only one of its agent to disappear between two status reports, and exactly one appears.
 */
export class RenamedResources {
  /** The agent of each resource in the previous report. */
  #agents = new Map<string, string>();
  /** The name under which an open incident knows a resource, by its present name. */
  readonly #formerIds = new Map<string, string>();

  /**
   * Returns the renames since the previous report, as pairs of old and new name.
   * @param isReported whether an open incident is about the resource with this name
   */
  observe(resources: readonly ResourceReport[], isReported: (id: string) => boolean): [string, string][] {
    const configured = resources.filter(({ removed }) => !removed);
    const agents = new Map(configured.map(({ id, agent }) => [resourceIdOf(id), agent]));
    const added = onlyIn(agents, this.#agents);
    const renames = [...onlyIn(this.#agents, agents)].flatMap(([agent, [from, ...others]]) => {
      const [to, ...rivals] = added.get(agent) ?? [];
      return from && to && others.length + rivals.length === 0 ? [[from, to] as [string, string]] : [];
    });
    this.#agents = agents;
    for (const [from, to] of renames) this.#formerIds.set(to, this.formerId(from));
    for (const [id, former] of this.#formerIds)
      if (!agents.has(id) || agents.has(former) || !isReported(former)) this.#formerIds.delete(id);
    return renames;
  }

  /** Returns the id that a resource or instance had when its incident opened. */
  formerId(instance: string): string {
    const id = resourceIdOf(instance);
    return (this.#formerIds.get(id) ?? id) + instance.slice(id.length);
  }
}

/** Returns the ids that only the first map has, by their agent. */
function onlyIn(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
): Map<unknown, string[]> {
  return Map.groupBy(
    [...one.keys()].filter((id) => !other.has(id)),
    (id) => one.get(id),
  );
}
