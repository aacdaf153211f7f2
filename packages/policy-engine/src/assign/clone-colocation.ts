import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { assignTo } from './assign-state.ts';
import { applyColocation, intersectNodes } from './colocation.ts';
import { compatibleInstance } from './compatible-instance.ts';
import { placeWithPromoted, promoteWithPromoted } from './promoted-colocation.ts';

/*
 * Colocation with a clone.
 *
 * - With a role of a promotable clone: see promoted-colocation.
 * - If both are clones with interleave, each instance goes with the instance that would be on its node; a
 *   mandatory one without partner cannot run.
 * - Otherwise a mandatory colocation allows the nodes where the clone will have an instance, and an optional
 *   one adds its score for each instance.
 */
export function applyWithClone(
  state: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): void {
  // In a loop of colocations the clone may be still without nodes; then it says nothing.
  if (!clone.assigned) return;
  if (clone.promotable) {
    if (colocation.primaryRole !== Role.unknown) {
      if (!dependent.assigned) {
        placeWithPromoted(state, dependent, clone, colocation);
        return;
      }
      if (colocation.dependentRole === Role.promoted) {
        promoteWithPromoted(state, dependent, clone, colocation);
        return;
      }
    }
  }
  if (interleaves(state, dependent, clone, colocation)) {
    const partner = compatibleInstance(state, dependent, clone, Role.unknown, false);
    if (partner !== undefined) applyColocation(state, dependent, partner, colocation);
    else if (colocation.score >= INFINITY_SCORE) {
      takeAway(state, dependent);
    }
    return;
  }
  if (colocation.score >= INFINITY_SCORE) {
    const nodes: { node: NodeInstance; score: number }[] = [];
    for (const instance of clone.children) {
      // A group whose members are apart is on no node.
      const node = homeOf(instance);
      if (node !== undefined && !isBlocked(instance))
        nodes.unshift({ node, score: instance.allowed.score(node.index) });
    }
    intersectNodes(state, dependent, colocation, nodes, false);
    return;
  }
  for (const instance of clone.children) applyColocation(state, dependent, instance, colocation);
}

/** Takes away the node of an instance that has no partner there and must. */
export function takeAway({ pacemakerCompatible }: ClusterState, instance: ResourceInstance): void {
  const [first] = instance.children;
  // Pacemaker unassigns only the first member of a group, so that unordered members keep running.
  const leaving = !pacemakerCompatible || first === undefined ? instance : first;
  assignTo(leaving, undefined, { force: true, stopIfFail: true });
}

/** Blocked, or a group with a blocked member: nothing should rely on it. */
export function isBlocked(instance: ResourceInstance): boolean {
  return instance.blocked || instance.children.some(isBlocked);
}

function interleaves(
  { pacemakerCompatible }: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): boolean {
  // Pacemaker interleaves anti-colocations too, so that an instance avoids one partner and moves to the next.
  if (!pacemakerCompatible && colocation.score < 0) return false;
  const top = colocation.dependent;
  if (!top.isCollective || top === dependent || !top.interleave) return false;
  return maxPerNode(top) === maxPerNode(clone);
}

function maxPerNode(collective: ResourceInstance): number {
  return collective.bundle?.replicasPerHost ?? collective.clone?.nodeMax ?? 1;
}

/** The part of an instance that tells where it is: of a group the first member that was given a node. */
export function placedPart(instance: ResourceInstance): ResourceInstance | undefined {
  if (instance.isPrimitive) return instance.assignedTo === undefined ? undefined : instance;
  for (const child of instance.children) {
    const part = placedPart(child);
    if (part !== undefined) return part;
  }
  return undefined;
}

/** The node an instance was given. */
export function locationOf(instance: ResourceInstance): NodeInstance | undefined {
  return placedPart(instance)?.assignedTo;
}

/** The one node an instance was given: none if a member is elsewhere, unless each has a place of its own. */
export function homeOf(instance: ResourceInstance): NodeInstance | undefined {
  const node = locationOf(instance);
  if (instance.hasPlace && !instance.isCollocated) return node;
  return instance.children.every(({ assignedTo }) => (assignedTo ?? node) === node) ? node : undefined;
}
