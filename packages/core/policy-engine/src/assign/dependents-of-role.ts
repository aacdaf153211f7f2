import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { colocationsWith, hasInfluence } from './colocation-lists.ts';
import { mergeScores } from './colocation-scores.ts';
import { homeOf } from './instance-placement.ts';
import { hasRoomFor, mandatorySet, protectsProviders } from './utilization.ts';

/**
 * Moves those eligible instances to the front beside which the dependents of the promoted role can run. Pacemaker only
 * lowers the score of the others to 1, so the mere preference of one dependent can keep another down. It also ignores
 * the capacity that they need. The instances must be sorted for promotion.
 */
export function preferNodesOfDependents(state: ClusterState, clone: ResourceInstance): void {
  // Such a score belongs to an unmanaged primary, or to a node that the operator has chosen.
  if (clone.children.some(({ sortIndex }) => sortIndex >= INFINITY_SCORE)) return;
  const colocations = colocationsWith(clone).filter(isOfWantedDependent);
  const eligible = clone.children.filter((each) => each.managed && each.sortIndex >= 0 && each.priority >= 0);
  let suitable = eligible;
  const narrow = (isSuitable: (node: NodeInstance) => boolean) => {
    const left = suitable.filter((each) => {
      const node = homeOf(each);
      return node !== undefined && isSuitable(node);
    });
    if (left.length > 0) suitable = left;
  };
  for (const colocation of colocations) {
    const scores = scoresOfDependent(state, clone, colocation);
    narrow(({ index }) => scores.score(index) > -INFINITY_SCORE);
  }
  // As for a primitive, the capacity decides only among the nodes that the bans leave.
  for (const { dependent } of protectsProviders(state) ? colocations : []) {
    const first = dependent.primitives().slice(0, 1);
    const together = first.flatMap((each) => [...mandatorySet(state, each)]);
    narrow((node) => hasRoomFor(state, node, first));
    narrow((node) => hasRoomFor(state, node, together));
  }
  if (suitable.length < eligible.length)
    clone.children = [...suitable, ...clone.children.filter((each) => !suitable.includes(each))];
}

function isOfWantedDependent(colocation: Colocation): boolean {
  const { primaryRole, score, dependent } = colocation;
  if (primaryRole !== Role.promoted || score < INFINITY_SCORE || !hasInfluence(colocation)) return false;
  return (
    !dependent.top(true).isCollective &&
    dependent.primitives().every(({ nextRole }) => nextRole !== Role.stopped)
  );
}

/** Returns the scores of a dependent, with those of its own dependents. They are -INFINITY where it cannot run. */
function scoresOfDependent(state: ClusterState, clone: ResourceInstance, colocation: Colocation): NodeTable {
  const table = clone.allowed.draft();
  table.scores.fill(0);
  const merge = { source: colocation.dependent, target: clone, table, colocation };
  return mergeScores(state, { ...merge, factor: 1, options: { active: true } }) ?? table;
}
