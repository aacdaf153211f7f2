import {
  type Configuration,
  ConfigurationFacts,
  type Resource,
  SINGLE_INSTANCE_OWNERS_LEVEL,
} from '@holdfast/model';

/**
 * Returns the instances and promoted roles that are exclusive in `after` but had no ownership records under `before`:
 * an anonymous clone became a primitive, or was limited to one instance or one promoted instance.
 */
export function newlyExclusive(before: Configuration, after: Configuration, featureLevel: number): string[] {
  if (!changedContainer(before.resources, after.resources)) return [];
  const found: string[] = [];
  const facts = new ConfigurationFacts(after);
  for (const [id, was] of new ConfigurationFacts(before).primitives) {
    const is = facts.primitives.get(id);
    if (is === undefined || was.exclusive) continue;
    const role = facts.promotedRole(id);
    if (is.exclusive) found.push(id);
    else if (role !== undefined && !was.singlePromoted) found.push(role);
    if (is.single && !was.single && featureLevel >= SINGLE_INSTANCE_OWNERS_LEVEL) found.push(id);
  }
  return found;
}

/**
 * Returns the anonymous clone instances that `after` lacks, because the clone was deleted or became globally unique.
 * They have no ownership records, yet they may be active.
 */
export function formerlyAnonymous(before: Configuration, after: Configuration): string[] {
  if (!changedContainer(before.resources, after.resources)) return [];
  const facts = new ConfigurationFacts(after);
  const found: string[] = [];
  for (const [id, was] of new ConfigurationFacts(before).primitives) {
    if (was.exclusive || was.unique || was.primitive.class === 'stonith') continue;
    if (facts.primitives.get(id)?.unique ?? true) found.push(id);
  }
  return found;
}

/** Returns true if a clone or bundle changed. Most changes touch none, and need no further analysis. */
function changedContainer(before: readonly Resource[], after: readonly Resource[]): boolean {
  if (before === after) return false;
  const changed = before.filter((each, at) => isContainer(each) && after[at] !== each);
  if (changed.length === 0) return false;
  const kept = new Set(after);
  return changed.some((each) => !kept.has(each));
}

function isContainer({ kind }: Resource): boolean {
  return kind === 'clone' || kind === 'bundle';
}
