import { instancesOf } from '../assign/instance-placement.ts';
import { PartCache } from '../state/part-cache.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

export function partCacheOf(collection: ResourceInstance): PartCache {
  collection.partCache ??= new PartCache();
  return collection.partCache;
}

/**
 * Returns the members or instances that have a non-recurring action for a task. The result is cached until a child gets
 * a new action, because it is needed for every ordering of every child.
 */
export function partsWithTask(collection: ResourceInstance, task: string): readonly ResourceInstance[] {
  const { partsByTask } = partCacheOf(collection);
  let found = partsByTask.get(task);
  if (found === undefined) {
    const parts = collection.isCollective ? instancesOf(collection) : collection.children;
    found = parts.filter((part) => part.actionsByKey.has(part.key(task)));
    partsByTask.set(task, found);
  }
  return found;
}
