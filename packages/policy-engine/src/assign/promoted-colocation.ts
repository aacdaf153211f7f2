import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { intersectNodes, placeFor, samePlace } from './colocation-nodes.ts';
import { isBlocked, locationOf, nextRoleOf, placedPart } from './instance-placement.ts';

/*
 * Colocation with a role of a promotable clone.
 *
 * Placement of the dependent, whatever role it will have: every instance that will have the role counts as a primary; a
 * mandatory colocation then also restricts the dependent to those nodes (their scores merged in). Only that promoted
 * ones must be together is left to the promotion.
 * Promotion of the dependent: with a promoted instance on its node the score adds to its priority; without
 * one, +INFINITY makes promotion impossible.
 */
export function placeWithPromoted(
  state: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): void {
  const { dependentRole, primaryRole } = colocation;
  const isMandatory = colocation.score >= INFINITY_SCORE;
  if (isMandatory && dependentRole === Role.promoted && primaryRole === Role.promoted) return;
  const nodes: { node: NodeInstance; score: number }[] = [];
  for (const instance of clone.children) {
    const part = placedPart(instance);
    if (part?.assignedTo === undefined || nextRoleOf(instance) !== primaryRole) continue;
    const node = part.assignedTo;
    if (!isMandatory) addWhereMatching(state, dependent, colocation, placeFor(node, colocation, instance));
    // A node that leaves or is gone cannot be followed to.
    if (node.unattended || (node.online && !node.shutdown))
      nodes.unshift({ node, score: part.assignedScore });
  }
  if (isMandatory) intersectNodes(state, dependent, colocation, nodes, true);
}

/** Adds the score of each instance, even if that leaves no node: the caller takes back all of them then. */
function addWhereMatching(
  state: ClusterState,
  dependent: ResourceInstance,
  colocation: Colocation,
  place: string | undefined,
): void {
  const { allowed } = dependent;
  for (const node of state.nodes) {
    if (allowed.has(node.index) && samePlace(placeFor(node, colocation, dependent), place))
      allowed.add(node.index, colocation.score, colocation.id);
  }
}

/** Applies a colocation with a role of a clone to the promotion priority of the dependent. */
export function promoteWithPromoted(
  { pacemakerCompatible }: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): void {
  const own = locationOf(dependent);
  const isSamePlace = (instance: ResourceInstance, node: NodeInstance): boolean => {
    const at = locationOf(instance);
    if (at === undefined) return false;
    // Pacemaker looks for the partner inside the bundle replica and never finds it; Holdfast looks on the host.
    if (node.bundleNode && pacemakerCompatible) return at === node;
    return placeFor(at, colocation, instance) === placeFor(node, colocation, dependent);
  };
  const partner =
    own === undefined
      ? undefined
      : clone.children.find(
          (instance) =>
            nextRoleOf(instance) === colocation.primaryRole &&
            isSamePlace(instance, own) &&
            !isBlocked(instance),
        );
  if (partner !== undefined) {
    dependent.priority = addScores(dependent.priority, colocation.score);
  } else if (colocation.score >= INFINITY_SCORE) {
    dependent.priority = -INFINITY_SCORE;
  }
}
