import { instancesOf } from '../assign/instance-placement.ts';
import { ChildCache } from '../state/child-cache.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

export function childCacheOf(collection: ResourceInstance): ChildCache {
  collection.childCache ??= new ChildCache();
  return collection.childCache;
}

/**
 * Returns the members or instances that have a non-recurring action for a task. The result is cached until a child gets
 * a new action, because it is needed for every ordering of every child.
 */
export function childrenWithTask(collection: ResourceInstance, task: string): readonly ResourceInstance[] {
  const { childrenByTask } = childCacheOf(collection);
  let found = childrenByTask.get(task);
  if (found === undefined) {
    const parts = collection.isCollective ? instancesOf(collection) : collection.children;
    found = parts.filter((part) => part.actionsByKey.has(part.key(task)));
    childrenByTask.set(task, found);
  }
  return found;
}
