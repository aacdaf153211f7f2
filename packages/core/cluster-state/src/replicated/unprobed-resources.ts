import { type Configuration, primitivesOf, type Resource } from '@holdfast/model';
import type { NodeRecord } from './node-record.ts';

/** Lowest feature level at which the log records which resources a node has yet to probe. */
export const UNPROBED_LEVEL = 10;

/**
 * Records from which log index on each primitive and bundle must be probed: when it was added, unmanaged or refreshed.
 * A node whose `probedIndex` is older has not looked, and may run it without an ownership record (rule 28).
 */
export class UnprobedResources {
  #since = new Map<string, number>();
  /** The newest of these indexes. It never decreases. */
  newestIndex = 0;

  mark(index: number, resources: readonly string[]): void {
    for (const id of resources) this.#since.set(id, index);
    if (resources.length > 0) this.newestIndex = index;
  }

  end(resources: readonly string[]): void {
    for (const id of resources) this.#since.delete(id);
  }

  /** Marks the resources that a change adds, and forgets those that it deletes. */
  update(index: number, before: Configuration, after: Configuration): void {
    if (before.resources === after.resources) return;
    const replaced = idsOnlyIn(before.resources, after.resources);
    const written = idsOnlyIn(after.resources, before.resources);
    this.end([...replaced].filter((id) => !written.has(id)));
    this.mark(
      index,
      [...written].filter((id) => !replaced.has(id)),
    );
  }

  isUnprobedBy({ probedIndex = 0 }: NodeRecord, resource: string): boolean {
    return (this.#since.get(resource) ?? 0) > probedIndex;
  }

  /** Returns the resources that a node has yet to probe. */
  of(member: NodeRecord): string[] {
    if ((member.probedIndex ?? 0) >= this.newestIndex) return [];
    return [...this.#since.keys()].filter((id) => this.isUnprobedBy(member, id));
  }

  toSnapshot(): UnprobedSnapshot {
    const { newestIndex } = this;
    return newestIndex === 0 ? {} : { unprobed: { newestIndex, since: [...this.#since] } };
  }

  restore({ unprobed }: UnprobedSnapshot): void {
    this.#since = new Map(unprobed?.since);
    this.newestIndex = unprobed?.newestIndex ?? 0;
  }
}

export interface UnprobedSnapshot {
  /** Absent until a resource has been added at feature level 10. */
  readonly unprobed?: {
    readonly newestIndex: number;
    readonly since: readonly (readonly [string, number])[];
  };
}

/** Returns the primitives and bundles of the resources that `others` lacks. A change keeps unchanged ones identical. */
function idsOnlyIn(resources: readonly Resource[], others: readonly Resource[]): Set<string> {
  const same = new Set(others);
  const changed = resources.filter((each) => !same.has(each));
  return new Set(
    changed.flatMap((top) => (top.kind === 'bundle' ? [top] : primitivesOf(top)).map(({ id }) => id)),
  );
}
