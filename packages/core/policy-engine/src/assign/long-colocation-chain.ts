import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import type { Assign } from './node-assignment.ts';

/** Longest colocation chain that is followed by recursion. No real configuration has a longer one. */
const LONG_CHAIN = 200;

interface Walk {
  readonly resource: ResourceInstance;
  readonly primaries: readonly ResourceInstance[];
  next: number;
}

/**
 * Assigns the primaries of a very long colocation chain from its far end, so that the usual recursion into primaries
 * does not overflow the stack. As in the recursion, a loop stops at the resource that is reached again.
 */
export function assignLongChain(state: ClusterState, assign: Assign, resource: ResourceInstance): void {
  if (resource.assigned || !isLong(resource)) return;
  walk(resource, new Set(), (each, path) => {
    each.assigning = false;
    if (path > 0 && !each.assigned) assign(state, each, undefined, true);
  });
}

function isLong(resource: ResourceInstance): boolean {
  // Fast path: nearly always, all primaries are already assigned.
  if (unassignedPrimaries(resource).length === 0) return false;
  let longest = 0;
  walk(resource, new Set(), (each, path) => {
    each.assigning = false;
    longest = Math.max(longest, path);
  });
  return longest > LONG_CHAIN;
}

/** Visits a resource's direct and indirect primaries in post-order, setting `assigning` along the path. */
function walk(
  start: ResourceInstance,
  seen: Set<ResourceInstance>,
  leave: (resource: ResourceInstance, path: number) => void,
): void {
  const path: Walk[] = [];
  const enter = (resource: ResourceInstance): void => {
    seen.add(resource);
    resource.assigning = true;
    path.push({ resource, primaries: unassignedPrimaries(resource), next: 0 });
  };
  enter(start);
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const primary = top.primaries[top.next++];
    if (primary === undefined) {
      path.pop();
      leave(top.resource, path.length);
    } else if (!seen.has(primary) && !primary.assigned) enter(primary);
  }
}

function unassignedPrimaries(resource: ResourceInstance): ResourceInstance[] {
  const found: ResourceInstance[] = [];
  const add = (each: ResourceInstance): void => {
    for (const { primary } of each.colocations) {
      const top = primary.top(true);
      if (top !== resource && !top.assigned) found.push(top);
    }
    if (each.isGroup) each.children.forEach(add);
  };
  add(resource);
  return found;
}
