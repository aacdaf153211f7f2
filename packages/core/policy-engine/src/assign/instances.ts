import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { adjustScoreEverywhere } from '../steps/locations.ts';
import { effectiveBaseScore, isAvailable } from '../steps/node-available.ts';
import { currentNode } from './current-node.ts';
import { type Assign, unassign } from './node-assignment.ts';

interface Limits {
  readonly maxTotal: number;
  readonly maxPerNode: number;
}

interface Placement {
  readonly collective: ResourceInstance;
  readonly assign: Assign;
  readonly maxPerNode: number;
  /** Instances that cannot be stopped. They count towards their node's limit whatever is decided. */
  readonly stuck: readonly ResourceInstance[];
}

/**
 * Assigns the instances of a clone or the containers of a bundle. Active instances keep their node, up to an even share
 * per node; the rest are assigned by score. The parent's node table counts the instances per node. Instances beyond the
 * maximum are not assigned, so they stop even when the others are left unmanaged because there is no fence device.
 */
export function assignInstances(
  state: ClusterState,
  assign: Assign,
  collective: ResourceInstance,
  instances: readonly ResourceInstance[],
  limits: Limits,
): void {
  const available = resetCounts(state, collective);
  const share = available > 0 ? Math.trunc(limits.maxTotal / available) : 0;
  const optimalPerNode = Math.max(1, share);
  // Pacemaker starts a second instance beside one that cannot be stopped; Holdfast counts that slot as taken.
  const stuck = state.pacemakerCompatible ? [] : instances.filter(isStuck);
  const placement = { assign, collective, maxPerNode: limits.maxPerNode, stuck };
  let assigned = 0;
  for (const instance of instances) {
    if (assigned >= limits.maxTotal) break;
    const current = nodeToKeep(state, collective, instance, optimalPerNode);
    if (current === undefined) continue;
    if (keepOnCurrentNode(state, placement, instance, current, limits.maxTotal - assigned)) assigned++;
  }
  for (const instance of instances) {
    if (instance.assigned) continue;
    if (assigned >= limits.maxTotal) {
      adjustScoreEverywhere(state, instance, -INFINITY_SCORE, 'instance limit');
    } else if (assignInstance(state, placement, instance)) assigned++;
  }
}

/** Resets the per-node instance counts and returns the number of available nodes. */
export function resetCounts(state: ClusterState, collective: ResourceInstance): number {
  let available = 0;
  collective.allowed.counts.fill(0);
  for (const node of state.nodes) {
    if (collective.allowed.has(node.index) && isAvailable(node)) available++;
  }
  return available;
}

/** Returns an instance's current node if the instance is healthy there and the node's share is not used up. */
function nodeToKeep(
  { pacemakerCompatible }: ClusterState,
  collective: ResourceInstance,
  instance: ResourceInstance,
  optimalPerNode: number,
): NodeInstance | undefined {
  if (instance.assigned || !isRunning(instance) || instance.failed) return undefined;
  const node = instanceNode(instance);
  if (node === undefined || !isAvailable(node)) return undefined;
  // Pacemaker offers a node with a negative score to any instance, so instances can swap nodes forever.
  if (effectiveBaseScore(node) < 0 && pacemakerCompatible) return undefined;
  const { allowed } = collective;
  if (allowed.has(node.index) && (allowed.counts[node.index] as number) >= optimalPerNode) return undefined;
  return node;
}

function isRunning(instance: ResourceInstance): boolean {
  return instance.runningOn.length > 0;
}

/** Returns whether an active part of an instance is pinned or unmanaged, which includes one that failed to stop. */
function isStuck(instance: ResourceInstance): boolean {
  if (!instance.isPrimitive) return instance.children.some(isStuck);
  return isRunning(instance) && (!instance.managed || instance.pin !== undefined);
}

function instanceNode(instance: ResourceInstance): NodeInstance | undefined {
  return currentNode(instance);
}

/**
 * Tries to keep an instance on its current node. If another node scores better, one slot there is reserved and the
 * attempt is repeated, until the current node wins or no instances are left to reserve for.
 */
function keepOnCurrentNode(
  state: ClusterState,
  placement: Placement,
  instance: ResourceInstance,
  current: NodeInstance,
  available: number,
): boolean {
  const { collective } = placement;
  const { allowed } = instance;
  if (!allowed.has(current.index) || allowed.score(current.index) < 0) return false;
  const counts = collective.allowed.counts.slice();
  const tables = copyTables(instance);
  let kept = false;
  for (let reserved = 0; reserved < available; reserved++) {
    const chosen = tryAssign(state, placement, instance, current);
    if (chosen === current) {
      kept = true;
      break;
    }
    unassign(instance);
    restoreTables(tables);
    if (chosen === undefined) break;
    addCount(collective, chosen);
  }
  collective.allowed.counts.set(counts);
  if (kept) addCount(collective, current);
  return kept;
}

function addCount(collective: ResourceInstance, node: NodeInstance): void {
  const { counts } = collective.allowed;
  counts[node.index] = (counts[node.index] as number) + 1;
}

function copyTables(resource: ResourceInstance): Map<ResourceInstance, NodeTable> {
  const tables = new Map([[resource, resource.allowed.copy()]]);
  for (const child of resource.children) for (const [r, t] of copyTables(child)) tables.set(r, t);
  return tables;
}

function restoreTables(tables: ReadonlyMap<ResourceInstance, NodeTable>): void {
  for (const [resource, table] of tables) resource.allowed.assign(table);
}

function assignInstance(state: ClusterState, placement: Placement, instance: ResourceInstance): boolean {
  const chosen = tryAssign(state, placement, instance, undefined);
  if (chosen === undefined) return false;
  addCount(placement.collective, chosen);
  return true;
}

/** Assigns an instance. An attempt with `prefer` is tentative, so its failure does not stop the instance. */
function tryAssign(
  state: ClusterState,
  placement: Placement,
  instance: ResourceInstance,
  prefer: NodeInstance | undefined,
): NodeInstance | undefined {
  if (instance.assigning) return undefined;
  banUnavailable(state, placement, instance);
  return placement.assign(state, instance, prefer, prefer === undefined);
}

/** Bans an instance from nodes that are full, banned for the clone, or unavailable. */
function banUnavailable(state: ClusterState, placement: Placement, instance: ResourceInstance): void {
  for (const node of state.nodes) {
    const { index } = node;
    if (!instance.allowed.has(index) || canTake(placement, instance, node)) continue;
    instance.allowed.set(index, -INFINITY_SCORE, '#instances');
    for (const child of instance.children)
      if (child.allowed.has(index)) child.allowed.set(index, -INFINITY_SCORE, '#instances');
  }
}

function canTake(
  { collective, maxPerNode, stuck }: Placement,
  instance: ResourceInstance,
  node: NodeInstance,
): boolean {
  const { allowed } = collective;
  if (instance.removed || !isAvailable(node)) return false;
  if (!allowed.has(node.index) || allowed.score(node.index) < 0) return false;
  // The stopped members of a group would take this node's slot, and could not start apart from the others.
  if (instance.isCollocated && stuck.includes(instance) && !instance.runningOn.includes(node)) return false;
  const staying = stuck.filter(
    (other) => other !== instance && !other.assigned && other.runningOn.includes(node),
  );
  return (allowed.counts[node.index] as number) + staying.length < maxPerNode;
}
