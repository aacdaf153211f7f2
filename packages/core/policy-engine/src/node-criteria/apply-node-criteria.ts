import { INFINITY_SCORE, integerOr } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { Discovery } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { clearHistory } from '../steps/clear-history.ts';
import { findAction } from '../steps/create-action.ts';
import { delayedInstances } from '../steps/delayed-start.ts';
import { failCount, hasFailures } from '../steps/fail-counts.ts';
import { adjustScore, applyLocation } from '../steps/locations.ts';

/** Applies scores that depend on no other resource: locations, shutdown locks, failures, discovery, stickiness. */
export function applyNodeCriteria(state: ClusterState): void {
  for (const location of state.locations) applyLocation(location.resource, location);
  if (state.options.shutdownLock) for (const resource of state.resources) lockToNode(state, resource);
  const failing = state.nodes.filter(hasFailures);
  for (const resource of state.resources) banAfterFailures(state, resource, failing);
  for (const resource of state.resources) {
    if (resource.exclusiveDiscovery) for (const node of state.nodes) restrictDiscovery(resource, node);
  }
  // The load is balanced only once it is known what becomes of a lost node, so that nothing moves twice.
  const least = state.nodes.some(({ lost }) => lost) ? 1 : 0;
  for (const resource of state.resources) applyStickiness(state, resource, least);
}

export function banDelayedInstances(state: ClusterState): void {
  for (const { banned, node } of delayedInstances(state))
    adjustScore(banned, node, -INFINITY_SCORE, 'repeated failures');
}

/** Adds stickiness if a resource is managed and active on exactly one node where it is still allowed. */
function applyStickiness(state: ClusterState, resource: ResourceInstance, least: number): void {
  for (const child of resource.children) applyStickiness(state, child, least);
  if (resource.children.length > 0) return;
  const stickiness = Math.max(least, resource.stickiness);
  if (!resource.managed || stickiness < 1 || resource.runningOn.length !== 1) return;
  const node = resource.runningOn[0] as NodeInstance;
  // In an opt-in cluster the resource may no longer be allowed on its current node.
  if (!state.options.symmetric && !resource.allowed.has(node.index)) return;
  adjustScore(resource, node, stickiness, 'stickiness');
}

/** Bans a resource, or its whole anonymous clone, from nodes where it reached `migration-threshold`. */
function banAfterFailures(
  state: ClusterState,
  resource: ResourceInstance,
  nodes: readonly NodeInstance[],
): void {
  for (const child of resource.children) banAfterFailures(state, child, nodes);
  if (resource.children.length > 0) return;
  for (const node of nodes) {
    // A fail count that is about to be cleared does not ban the resource.
    if (findAction(resource, { task: 'clear_failcount' }, node) !== undefined) continue;
    if (!isBeyondThreshold(state, resource, node)) continue;
    const target = resource.unique ? resource : resource.top();
    adjustScore(target, node, -INFINITY_SCORE, 'migration threshold');
  }
}

/** Returns whether a resource's fail count on a node has reached its `migration-threshold`. */
export function isBeyondThreshold(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
): boolean {
  if (resource.migrationThreshold === 0 || resource.ignoreFailure || node.attributes.size === 0) return false;
  const { count } = failCount(state, resource, node, { effective: true, fillers: true });
  return count > 0 && count >= resource.migrationThreshold;
}

function restrictDiscovery(resource: ResourceInstance, node: NodeInstance): void {
  if (!resource.exclusiveDiscovery && !resource.top().exclusiveDiscovery) return;
  for (const child of resource.children) restrictDiscovery(child, node);
  const { allowed } = resource;
  if (allowed.has(node.index) && allowed.discovery[node.index] !== Discovery.exclusive) {
    allowed.set(node.index, -INFINITY_SCORE, 'resource-discovery=exclusive');
  }
}

/** Applies `shutdown-lock`: a resource whose node shuts down cleanly stays locked to that node. */
function lockToNode(state: ClusterState, resource: ResourceInstance): void {
  if (resource.isGroup) {
    for (const child of resource.children) lockToNode(state, child);
    return;
  }
  if (!resource.isPrimitive || resource.fenceDevice || resource.isRemoteConnection) return;
  if (resource.lockNode !== undefined) {
    if (resource.runningOn.length > 0) {
      clearHistory(state, resource, resource.lockNode);
      resource.lockNode = undefined;
      resource.lockTimeSeconds = 0;
    }
  } else if (resource.runningOn.length === 1) {
    const node = resource.runningOn[0] as NodeInstance;
    if (node.shutdown && !node.unclean) {
      resource.lockNode = node;
      resource.lockTimeSeconds = integerOr(node.attributes.get('shutdown'), state.nowSeconds);
    }
  }
  const { lockNode } = resource;
  if (lockNode === undefined) return;
  const limit = Math.trunc(state.options.shutdownLockLimitMs / 1000);
  if (limit > 0) state.recheckBy(resource.lockTimeSeconds + limit + 1);
  for (const node of state.nodes) {
    if (node !== lockNode) adjustScore(resource, node, -INFINITY_SCORE, 'shutdown-lock');
  }
}
