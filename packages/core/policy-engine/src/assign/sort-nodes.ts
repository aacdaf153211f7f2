import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { mergeSort } from '../steps/merge-sort.ts';
import { effectiveScore } from '../steps/node-available.ts';
import { inHashTableOrder } from './hash-table-order.ts';
import { compareCapacity } from './utilization.ts';

/** Returns a resource's allowed nodes, best first. The `active` node wins ties. */
export function sortedNodes(
  state: ClusterState,
  resource: ResourceInstance,
  active?: NodeInstance,
): NodeInstance[] {
  const nodes: NodeInstance[] = [];
  for (const node of state.nodes) if (resource.allowed.has(node.index)) nodes.push(node);
  if (nodes.length < 2) return nodes;
  const compare = (a: NodeInstance, b: NodeInstance) => compareNodes(state, resource, active, a, b);
  // The initial order matters only for `balanced`, because its comparison of capacities is intransitive.
  if (state.options.placementStrategy !== 'balanced') return nodes.sort(compare);
  return mergeSort(inHashTableOrder(nodes).reverse(), compare);
}

export function compareNodes(
  state: ClusterState,
  resource: ResourceInstance,
  active: NodeInstance | undefined,
  a: NodeInstance,
  b: NodeInstance,
): number {
  const difference = effectiveScore(b, resource.allowed) - effectiveScore(a, resource.allowed);
  if (difference !== 0) return difference;
  const readiness = compareReadiness(resource, a, b);
  if (readiness !== 0) return readiness;
  const strategy = state.options.placementStrategy;
  if (strategy !== 'minimal') {
    if (strategy === 'balanced') {
      const capacity = compareCapacity(a, b);
      if (capacity !== 0) return capacity;
    }
    if (a.assignedCount !== b.assignedCount) return a.assignedCount - b.assignedCount;
    if (active !== undefined) {
      if (a === active) return -1;
      if (b === active) return 1;
    }
  }
  return compareLexically(a.name, b.name);
}

/** Orders nodes by what their checks have found for a resource, a ready node first. */
export function compareReadiness(
  { unreadiness }: ResourceInstance,
  a: NodeInstance | undefined,
  b: NodeInstance | undefined,
): number {
  if (unreadiness === undefined || a === undefined || b === undefined) return 0;
  return (unreadiness.get(a) ?? 0) - (unreadiness.get(b) ?? 0);
}

/** Compares names character by character (node10 before node2), as the final tiebreak between nodes. */
export function compareLexically(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
