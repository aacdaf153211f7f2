import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { isAvailable } from '../steps/node-available.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { consumeCapacity, releaseCapacity } from './utilization.ts';

/**
 * Assigns a resource of any kind and returns its node. Colocations make the kinds mutually recursive, so `assign.ts`
 * passes its dispatcher to each of them.
 */
export type Assign = (
  state: ClusterState,
  resource: ResourceInstance,
  prefer: NodeInstance | undefined,
  stopIfFail: boolean,
) => NodeInstance | undefined;

/**
 * Assigns a resource and its children to a node, or to none, and returns whether that changed anything. Without
 * `force`, an unavailable or banned node counts as none. With `stopIfFail`, a resource without a node is stopped.
 * A pinned instance accepts only its own node.
 */
export function assignTo(
  resource: ResourceInstance,
  wanted: NodeInstance | undefined,
  options: { force: boolean; stopIfFail: boolean },
): boolean {
  if (resource.children.length > 0) {
    let changed = false;
    for (const child of resource.children) changed = assignTo(child, wanted, options) || changed;
    return changed;
  }
  if (resource.pin !== undefined && wanted !== resource.pin.node) return false;
  let node = wanted;
  if (!options.force && node !== undefined) {
    // A guest node is assumed to come up. If it does not, starts there show as blocked instead of being dropped.
    const usable = resource.allowed.score(node.index) >= 0 && (isAvailable(node) || node.isGuest);
    if (!usable) {
      if (options.stopIfFail) setNextRole(resource, Role.stopped, 'node availability');
      node = undefined;
    }
  }
  const changed = resource.assignedTo !== node;
  unassign(resource);
  resource.assigned = true;
  if (node === undefined) {
    if (options.stopIfFail) stopUnassigned(resource);
    return changed;
  }
  resource.assignedTo = node;
  resource.assignedScore = options.force ? 0 : resource.allowed.score(node.index);
  node.assigned.unshift(resource);
  node.assignedCount++;
  consumeCapacity(node, resource);
  return changed;
}

function stopUnassigned(resource: ResourceInstance): void {
  setNextRole(resource, Role.stopped, 'unable to assign');
  for (const action of resource.actions) {
    if (action.task === 'stop') action.flags &= ~ActionFlag.optional;
    else if (action.task === 'start') action.flags &= ~ActionFlag.runnable;
    else if (action.intervalMs > 0 && action.meta.get('op_target_rc') !== '7') {
      action.flags &= ~ActionFlag.runnable;
    }
  }
}

/**
 * Undoes the assignment of a resource and its members. The members are left marked as assigned if none of them has a
 * node, or if the group may span several nodes.
 */
export function unassign(resource: ResourceInstance): void {
  if (isPlaced(resource)) for (const child of resource.children) unassign(child);
  resource.assigned = false;
  const node = resource.assignedTo;
  if (node === undefined) return;
  resource.assignedTo = undefined;
  node.assigned = node.assigned.filter((other) => other !== resource);
  node.assignedCount--;
  releaseCapacity(node, resource);
}

function isPlaced({ assignedTo, hasSingleNode, children }: ResourceInstance): boolean {
  return assignedTo !== undefined || (hasSingleNode && children.some(isPlaced));
}

const NO_SCORES = { scores: [], present: [] };

/** Records the capacity that a resource consumes on its node, for the score output. */
export function recordUtilization(state: ClusterState, resource: ResourceInstance): void {
  const node = resource.assignedTo;
  if (!state.recordScores || resource.removed || node === undefined) return;
  const taken = { resource: resource.id, node: node.name, amounts: resource.utilization };
  state.scoreTables.push({ phase: 'utilization', resource: resource.id, ...NO_SCORES, taken });
}

/** Records the scores of a resource and its children, for the score output. */
export function recordScores(state: ClusterState, resource: ResourceInstance, phase: string): void {
  if (!state.recordScores || resource.removed) return;
  state.scoreTables.push({
    phase,
    resource: resource.id,
    scores: resource.allowed.scores.slice(),
    present: resource.allowed.present.slice(),
  });
  if (phase !== 'pcmk__primitive_assign') {
    for (const child of resource.children) recordScores(state, child, phase);
  }
}
