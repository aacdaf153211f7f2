import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { colocationKeyFor, intersectNodes, sameColocationKey } from './colocation-nodes.ts';
import { firstAssignedPrimitive, isBlocked, locationOf, nextRoleOf } from './instance-placement.ts';

/*
 * Applies a colocation whose primary is a role of a promotable clone.
 *
 * For placement, every instance that will have the role acts as a primary, whatever the dependent's next role. A
 * mandatory colocation also restricts the dependent to the nodes of those instances and adds their scores. A mandatory
 * colocation of promoted with promoted affects only promotion, which `promoteWithPromoted` handles: if a promoted
 * instance is on the dependent's node, the score is added to the dependent's priority. Otherwise +INFINITY prevents the
 * dependent's promotion.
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
    const part = firstAssignedPrimitive(instance);
    if (part?.assignedTo === undefined || nextRoleOf(instance) !== primaryRole) continue;
    const node = part.assignedTo;
    if (!isMandatory)
      addWhereMatching(state, dependent, colocation, colocationKeyFor(node, colocation, instance));
    // The dependent cannot follow the primary to a node that is offline or shutting down.
    if (node.unattended || (node.online && !node.shutdown))
      nodes.unshift({ node, score: part.assignedScore });
  }
  if (isMandatory) intersectNodes(state, dependent, colocation, nodes, true);
}

/** Adds the colocation score on matching nodes. If that leaves no node, the caller reverts all additions. */
function addWhereMatching(
  state: ClusterState,
  dependent: ResourceInstance,
  colocation: Colocation,
  primaryKey: string | undefined,
): void {
  const { allowed } = dependent;
  for (const node of state.nodes) {
    if (
      allowed.has(node.index) &&
      sameColocationKey(colocationKeyFor(node, colocation, dependent), primaryKey)
    )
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
  const isOnMatchingNode = (instance: ResourceInstance, node: NodeInstance): boolean => {
    const at = locationOf(instance);
    if (at === undefined) return false;
    // Pacemaker looks for the partner inside the bundle replica and never finds it; Holdfast looks on the host.
    if (node.bundleNode && pacemakerCompatible) return at === node;
    return colocationKeyFor(at, colocation, instance) === colocationKeyFor(node, colocation, dependent);
  };
  const partner =
    own === undefined
      ? undefined
      : clone.children.find(
          (instance) =>
            nextRoleOf(instance) === colocation.primaryRole &&
            isOnMatchingNode(instance, own) &&
            !isBlocked(instance),
        );
  if (partner !== undefined) {
    dependent.priority = addScores(dependent.priority, colocation.score);
  } else if (colocation.score >= INFINITY_SCORE) {
    dependent.priority = -INFINITY_SCORE;
  }
}
