import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import { instanceNumber } from '../state/instance-number.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { effectiveBaseScore, isAvailable } from '../steps/node-available.ts';
import { colocationsOf, colocationsWith } from './colocation-lists.ts';
import { mergeScores } from './colocation-scores.ts';
import { activeNodes } from './current-node.ts';
import { hasFailed } from './instance-placement.ts';

/**
 * Returns a comparator, valid for one sort, for the order in which instances are assigned. The criteria are: active on
 * fewer nodes, allowed on the current node, higher priority, active, on an available node, on a node with fewer
 * instances, not failed, higher node and colocation scores there, lower instance number.
 */
export function instanceComparison(
  state: ClusterState,
): (a: ResourceInstance, b: ResourceInstance) => number {
  // The scores are cached, because they do not change during the sort and each is needed many times.
  const worth = new Map<ResourceInstance, number>();
  const scoreOf = (instance: ResourceInstance, node: NodeInstance): number => {
    let known = worth.get(instance);
    if (known === undefined) {
      known = scoreWithColocations(state, instance, node);
      worth.set(instance, known);
    }
    return known;
  };
  return (a, b) => compareInstances(state, scoreOf, a, b);
}

/** Returns the score that colocations give an instance on its current node. */
type CurrentNodeScore = (instance: ResourceInstance, node: NodeInstance) => number;

function compareInstances(
  state: ClusterState,
  scoreOf: CurrentNodeScore,
  a: ResourceInstance,
  b: ResourceInstance,
): number {
  const activeA = activeNodes(a);
  const activeB = activeNodes(b);
  // Pacemaker lets an instance on a lost node displace a running one; Holdfast places lost instances last.
  if (!state.pacemakerCompatible) {
    const lostA = isOfflineOrphan(a, activeA.current);
    if (lostA !== isOfflineOrphan(b, activeB.current)) return lostA ? 1 : -1;
  }
  if (activeA.all > 0 && activeB.all > 0 && activeA.all !== activeB.all) return activeA.all - activeB.all;
  const nodeA = allowedCurrent(state, a, activeA.current);
  const nodeB = allowedCurrent(state, b, activeB.current);
  const displacedA = activeA.current !== undefined && nodeA === undefined;
  const displacedB = activeB.current !== undefined && nodeB === undefined;
  if (displacedA !== displacedB) return displacedA ? 1 : -1;
  if (a.priority !== b.priority) return b.priority - a.priority;
  if (nodeA === undefined && nodeB === undefined) return 0;
  if (nodeA === undefined) return 1;
  if (nodeB === undefined) return -1;
  return compareActive(scoreOf, a, nodeA, b, nodeB);
}

/** Returns whether an instance is an orphan that is not active on an online node. */
function isOfflineOrphan({ removed }: ResourceInstance, node: NodeInstance | undefined): boolean {
  return removed && !node?.online;
}

/**
 * Returns the current node if the instance is allowed to stay there. In an opt-out cluster an orphan may not stay on a
 * node whose own negative score outweighs its stickiness.
 */
function allowedCurrent(
  { options }: ClusterState,
  instance: ResourceInstance,
  node: NodeInstance | undefined,
): NodeInstance | undefined {
  if (node === undefined) return undefined;
  const { allowed, removed, managed } = instance;
  // An unmanaged instance is pinned to its node by a score of INFINITY, unless that node is down.
  const worth = addScores(
    effectiveBaseScore(node),
    managed ? Math.max(0, instance.stickiness) : INFINITY_SCORE,
  );
  if (options.symmetric && removed && worth < 0) return undefined;
  return allowed.has(node.index) && allowed.score(node.index) >= 0 ? node : undefined;
}

function compareActive(
  scoreOf: CurrentNodeScore,
  a: ResourceInstance,
  nodeA: NodeInstance,
  b: ResourceInstance,
  nodeB: NodeInstance,
): number {
  const canA = isAvailable(nodeA);
  const canB = isAvailable(nodeB);
  if (canA !== canB) return canA ? -1 : 1;
  const parent = a.parent;
  if (parent !== undefined) {
    const knowsA = parent.allowed.has(nodeA.index);
    const knowsB = parent.allowed.has(nodeB.index);
    if (!knowsA && !knowsB) return 0;
    if (knowsA !== knowsB) return knowsA ? -1 : 1;
    const { counts } = parent.allowed;
    const difference = (counts[nodeA.index] as number) - (counts[nodeB.index] as number);
    if (difference !== 0) return difference;
  }
  const failedA = hasFailed(a);
  const failedB = hasFailed(b);
  if (failedA !== failedB) return failedA ? 1 : -1;
  return compareByColocation(scoreOf, a, nodeA, b, nodeB) || instanceNumber(a) - instanceNumber(b);
}

function compareByColocation(
  scoreOf: CurrentNodeScore,
  a: ResourceInstance,
  nodeA: NodeInstance,
  b: ResourceInstance,
  nodeB: NodeInstance,
): number {
  const parent = a.parent;
  if (parent === undefined) return 0;
  return scoreOf(b, nodeB) - scoreOf(a, nodeA);
}

/**
 * Returns the score of an instance's current node: the node's own score plus colocation scores, ignoring negative
 * scores of dependents. If not all instances can stay, one on a node that is shutting down therefore sorts last.
 */
function scoreWithColocations(state: ClusterState, instance: ResourceInstance, own: NodeInstance): number {
  const primaries = colocationsOf(instance);
  const dependents = colocationsWith(instance);
  if (primaries.length === 0 && dependents.length === 0) return effectiveBaseScore(own);
  let table = new NodeTable(state.nodes.length);
  table.set(own.index, effectiveBaseScore(own));
  for (const colocation of primaries) {
    const merge = { source: colocation.primary, target: instance, table, colocation };
    const factor = colocation.score / INFINITY_SCORE;
    table = mergeScores(state, { ...merge, factor, options: {} }) ?? table;
  }
  for (const colocation of dependents) {
    const merge = { source: colocation.dependent, target: instance, table, colocation };
    const factor = colocation.score / INFINITY_SCORE;
    table = mergeScores(state, { ...merge, factor, options: { nonNegative: true } }) ?? table;
  }
  return table.score(own.index);
}
