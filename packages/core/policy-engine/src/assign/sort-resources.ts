import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { isAvailable } from '../steps/node-available.ts';
import { mergeScores } from './colocation-scores.ts';
import { currentNode } from './current-node.ts';
import { compareLexically } from './sort-nodes.ts';
import { compareCapacity } from './utilization.ts';

/**
 * Sorts resources for assignment when capacity matters: by priority, then by score (including colocations) on the
 * current node, then by score on each node from best to worst.
 */
export function sortForPlacement(state: ClusterState): void {
  const nodes = [...state.nodes];
  const tables = new Map<ResourceInstance, NodeTable>();
  for (const resource of state.resources) {
    const merged = mergeScores(state, {
      source: resource,
      target: resource,
      table: undefined,
      colocation: undefined,
      factor: 1,
      options: { own: true },
    });
    tables.set(resource, merged ?? resource.allowed);
  }
  nodes.sort((a, b) => compareEmptyNodes(state, a, b));
  state.resources.sort((a, b) => compare(a, b, tables, nodes));
}

function compareEmptyNodes(state: ClusterState, a: NodeInstance, b: NodeInstance): number {
  const difference = ownScore(b) - ownScore(a);
  if (difference !== 0) return difference;
  const { placementStrategy } = state.options;
  const capacity = placementStrategy === 'balanced' ? compareCapacity(a, b) : 0;
  if (capacity !== 0) return capacity;
  return a.assignedCount - b.assignedCount || compareLexically(a.name, b.name);
}

function ownScore(node: NodeInstance): number {
  return isAvailable(node) ? node.baseScore : -INFINITY_SCORE;
}

function scoreAt(table: NodeTable | undefined, node: NodeInstance | undefined): number {
  if (table === undefined || node === undefined || !table.has(node.index)) return -INFINITY_SCORE;
  return table.score(node.index);
}

function compare(
  a: ResourceInstance,
  b: ResourceInstance,
  tables: ReadonlyMap<ResourceInstance, NodeTable>,
  nodes: readonly NodeInstance[],
): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  const aTable = tables.get(a);
  const bTable = tables.get(b);
  const aNode = currentNode(a);
  const bNode = currentNode(b);
  const aScore = scoreAt(aTable, aNode);
  const bScore = scoreAt(bTable, bNode);
  if (aScore !== bScore) return bScore - aScore;
  for (const node of nodes) {
    const difference = scoreAt(bTable, node) - scoreAt(aTable, node);
    if (difference !== 0) return difference;
  }
  return 0;
}
