import { instancesOf } from '../assign/instance-placement.ts';
import { ChildCache } from '../state/child-cache.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

export function childCacheOf(collection: ResourceInstance): ChildCache {
  collection.childCache ??= new ChildCache();
  return collection.childCache;
}

/** Returns the children with a non-recurring action for a task. Cached until a child gets a new action. */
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
